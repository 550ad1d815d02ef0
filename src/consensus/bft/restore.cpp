// Starts an engine from a journal: what it may still sign depends on how the journal was left.
#include "consensus/bft/core.h"

namespace holdfast::bft {

using consensus::JournalHealth;

Config config_for(const chain::Genesis& genesis) {
    const auto milliseconds = [](uint64_t count) {
        return Duration(std::chrono::milliseconds(static_cast<int64_t>(count)));
    };
    Config config;
    config.genesis = chain::genesis_hash(genesis);
    config.delta = milliseconds(genesis.bft.delta_ms);
    config.empty_interval = milliseconds(genesis.parameters.empty_interval_ms);
    config.epoch_blocks = genesis.bft.epoch_blocks;
    // A dishonest leader can spoil the next early proposal. With stakes, that would cost an honest
    // member its reward, and count towards an absence.
    config.proposes_early = !genesis.has_stakes();
    config.payload_bytes_max = genesis.parameters.payload_bytes_max;
    return config;
}

std::unique_ptr<consensus::Engine> restore(const Config& config, const consensus::Base& base,
                                           const std::vector<consensus::JournalRecord>& records,
                                           JournalHealth health, Instant now,
                                           consensus::Effects& out) {
    std::string note;
    RestoredState restored;
    for (const auto& record : records) restored.last = std::max(restored.last, record.token);
    if (health == JournalHealth::damaged) {
        // The journal has set it aside and begun another, which must remember that.
        restored.forgetful = true;
    } else if (auto read = restore_state(records); !read) {
        note = consensus::promises_lost_note;
    } else {
        restored = std::move(*read);
        // Records of another incarnation are not ours.
        if (restored.incarnation && *restored.incarnation != config.incarnation) {
            const consensus::Token last = restored.last;
            restored = {};
            restored.last = last;
            note = consensus::promises_lost_note;
        }
    }
    // A lost journal counts as lost until the others have answered.
    if (note.empty() && health == JournalHealth::lost && !restored.incarnation)
        restored.forgetful = true;
    if (note.empty() && restored.forgetful)
        note = "the journal was lost: asking the others how far this node may have voted";
    auto core = std::make_unique<Core>(config, base, std::move(restored), std::move(note), now);
    core->begin(out);
    return core;
}

}  // namespace holdfast::bft
