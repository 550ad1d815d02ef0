// Creates Paxos engines for scripts and random tests.
#include "consensus/paxos/testing/family_test.h"

#include "consensus/paxos/inspect.h"

namespace holdfast::paxos {

consensus::Family family() {
    const auto restore_engine = [](const consensus::Family::Start& start, consensus::Effects& out) {
        Config config;
        config.self = start.self;
        // Without incarnations, slots contain only what a script is about.
        config.incarnation = start.option("nameless", 0) != 0 ? 0 : start.incarnation;
        config.seed = start.option("seed", 0);
        config.alpha = start.option("alpha", 4);
        config.messages_in_flight_max = start.option("window", config.messages_in_flight_max);
        config.message_values_bytes_max =
            start.option("message_bytes", config.message_values_bytes_max);
        config.retained_bytes_max = start.option("retained", config.retained_bytes_max);
        config.payload_bytes_max = start.option("payload", config.payload_bytes_max);
        config.record_values_bytes_max =
            start.option("record_bytes", config.record_values_bytes_max);
        config.unsynced_bytes_max = start.option("unsynced", config.unsynced_bytes_max);
        return paxos::restore(config, start.base, start.records, start.health, start.now, out);
    };
    return {.restore = restore_engine,
            .describe_message = describe_message,
            .describe_record = describe_record,
            .broken_invariants = broken_invariants,
            .view_label = "round",
            .views_are_shared = true};
}

}  // namespace holdfast::paxos
