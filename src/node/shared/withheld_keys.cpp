// A node signs for no member set that names another key.
#include "node/shared/withheld_keys.h"

namespace holdfast::node {

void withhold_voting_keys(Config& config, const crypto::NodeSeed& unknown) {
    config.voting_key = crypto::VotingKey(unknown);
    config.other_voting_keys.clear();
}

}  // namespace holdfast::node
