// A member has all keys that its machine ever created.
#include "sim/private/member_setup.h"

#include "private/group/member_state.h"
#include "private/sealing/key_post.h"
#include "sim/plan/fixture.h"

namespace holdfast::sim {
namespace {

Hash32 random_hash(Random random) {
    Hash32 hash;
    for (uint8_t& byte : hash.bytes) byte = static_cast<uint8_t>(random.next());
    return hash;
}

}  // namespace

group::GroupClient::Setup client_setup_of(Machine& machine, const chain::Genesis& genesis,
                                          Random& random) {
    const NodeId self = machine.id();
    const StoreDisk& store = machine.store_disk();
    std::vector<crypto::VotingKey> voting_keys;
    std::vector<sealing::SealingKey> sealing_keys;
    for (uint64_t number = 0; number < machine.keys(); ++number) {
        voting_keys.emplace_back(voting_seed(self, number));
        sealing_keys.emplace_back(transport_seed(self, number));
    }
    const auto group_after = [&store](Height height) {
        return group::group_after(ledger::reader_at_head(store), height);
    };
    const auto rules_after = [&store](Height height) {
        return group::rules_after(ledger::reader_at_head(store), height);
    };
    return {.shared_ledger = genesis.hosted.ledger,
            .post_validator = {.genesis = chain::genesis_hash(genesis),
                               .self = self,
                               .sealing_keys = std::move(sealing_keys),
                               .group_after = group_after,
                               .rules_after = rules_after},
            .voting_keys = std::move(voting_keys),
            .executed = [&store] { return ledger::reader_at_head(store).head(); },
            .is_confirmed =
                [&store](Height height) {
                    return group::is_confirmed(ledger::reader_at_head(store), height);
                },
            .random = [&random] { return random_hash(Random(random.next())); }};
}

group::Records records_in(std::map<std::string, Bytes>& files) {
    return {[&files](const std::string& name) -> std::optional<Bytes> {
                const auto found = files.find(name);
                return found == files.end() ? std::nullopt : std::optional(found->second);
            },
            [&files](const std::string& name, ByteView record) {
                files[name] = to_bytes(record);
                return Status{};
            }};
}

Bytes first_key_post(const chain::Genesis& genesis, Random& random) {
    constexpr NodeId first(1);
    auto draft = sealing::draft_first_key_post(
        genesis, {.signer = first,
                  .sealing_key = sealing::SealingKey(transport_seed(first)),
                  .random = random_hash(Random(random.next()))});
    const auto signature = crypto::NodeKey(voting_seed(first)).sign(draft.value().message);
    return sealing::finish_key_post(std::move(*draft), signature);
}

}  // namespace holdfast::sim
