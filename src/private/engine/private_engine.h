// An engine that takes its order from another ledger, the shared ledger: members post their
// payloads there, and each delivers what it finds, in the order in which it stands there. So no
// member can show two histories, none has to be up for the others, and no journal is needed.
// README.md says why that is enough.
#pragma once

#include <memory>

#include "consensus/engine.h"

namespace holdfast::private_engine {

struct Config {
    NodeId self;
    /// An idle ledger gets an empty payload this often, as a sign of life, and for the first time
    /// after its last use more often.
    Duration empty_interval{60'000'000};
};

/// The only constructor, also after a crash. The engine continues at the checkpoint in `base`.
std::unique_ptr<consensus::Engine> restore(const Config& config, const consensus::Base& base,
                                           Instant now, consensus::Effects& out);

}  // namespace holdfast::private_engine
