// Creates these engines for scripts and random tests.
#include "consensus/bft/testing/family_test.h"

#include "consensus/bft/inspect.h"

namespace holdfast::bft {
namespace {

/// Machine 104 has the id and key of node 4.
constexpr uint64_t twins_from = 100;

crypto::NodeSeed seed_of(NodeId id) {
    crypto::NodeSeed seed;
    seed.bytes.fill(static_cast<uint8_t>(id.value));
    return seed;
}

/// The host answers for it: consensus/testing/cluster.h.
class SlowDevice final : public crypto::VotingDevice {
  public:
    explicit SlowDevice(NodeId id) : key_(seed_of(id)) {}
    [[nodiscard]] const crypto::NodePublicKey& public_key() const override {
        return key_.public_key();
    }
    [[nodiscard]] Result<crypto::NodeSignature> sign(ByteView message) const override {
        return key_.sign(message);
    }

  private:
    crypto::NodeKey key_;
};

}  // namespace

crypto::NodeKey key_of(NodeId id) {
    return crypto::NodeKey(seed_of(id));
}

consensus::Family family() {
    const auto restore_engine = [](const consensus::Family::Start& start, consensus::Effects& out) {
        Config config;
        config.self = NodeId(start.self.value % twins_from);
        const bool has_device = (start.option("devices", 0) >> config.self.value & 1) != 0;
        config.voting_key = has_device
                                ? crypto::VotingKey(std::make_shared<SlowDevice>(config.self))
                                : crypto::VotingKey(seed_of(config.self));
        if (start.boot == start.option("keyless_life", UINT64_MAX))
            config.voting_key = crypto::VotingKey(crypto::NodeSeed{});
        config.proposes_early = start.option("early", 1) != 0;
        config.skips_slow_leaders = (start.option("cautious", 0) >> config.self.value & 1) == 0;
        // Another one for each start, as in a node: it numbers inquiries.
        config.seed = start.option("seed", 0) ^ (start.boot << 48);
        config.incarnation = start.incarnation;
        config.epoch_blocks = start.option("epoch", 1'000'000);
        config.payload_bytes_max = start.option("payload", config.payload_bytes_max);
        config.unfinal_blocks_max = start.option("unfinal", config.unfinal_blocks_max);
        config.journal_bytes_max = start.option("journal", config.journal_bytes_max);
        config.candidates_bytes_max = start.option("kept", config.candidates_bytes_max);
        return bft::restore(config, start.base, start.records, start.health, start.now, out);
    };
    return {.restore = restore_engine,
            .describe_message = describe_message,
            .describe_record = describe_record,
            .broken_invariants = broken_invariants,
            .voting_key = [](NodeId id) { return key_of(id).public_key(); },
            .sign = [](NodeId id, ByteView message) { return key_of(id).sign(message); },
            .describe_evidence = describe_evidence,
            .view_label = "view",
            .checkpoints_differ = true};
}

}  // namespace holdfast::bft
