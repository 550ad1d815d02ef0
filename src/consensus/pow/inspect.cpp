// Looks into the engine for tests and the simulator: its messages as text, and its state.
#include "consensus/pow/inspect.h"

#include "base/overload.h"
#include "consensus/pow/core.h"
#include "consensus/pow/records.h"

namespace holdfast::pow {
namespace {

// Messages and records as text, one line each: for scripts, logs and the simulator. Never parsed.

constexpr size_t shown_bytes_max = 24;
constexpr size_t shown_headers_max = 4;

/// The end of the hash: its beginning is all zeros.
std::string short_name(const Hash32& hash) {
    return to_hex(ByteView(hash.bytes).last(2));
}

std::string name_of(const Header& header) {
    return fmt::format("{}.{}", header.height, short_name(hash_of(header)));
}

std::string quoted(ByteView payload) {
    std::string text(text_of(payload.first(std::min(payload.size(), shown_bytes_max))));
    const bool printable = std::ranges::all_of(text, [](char c) { return c >= ' ' && c < 127; });
    return printable ? fmt::format("\"{}\"", text) : fmt::format("{} bytes", payload.size());
}

std::string names(const std::vector<Hash32>& hashes) {
    std::string text;
    for (size_t i = 0; i < std::min(hashes.size(), shown_headers_max); ++i)
        text += " " + short_name(hashes[i]);
    return text + (hashes.size() > shown_headers_max ? " ..." : "");
}

}  // namespace

std::string describe(const Header& header) {
    return fmt::format("{} by {}", name_of(header), header.miner);
}

std::string describe_message(ByteView bytes) {
    const auto message = decode(bytes);
    if (!message) return "no message";
    return std::visit(
        Overload{
            [](const Announce& m) { return "Announce " + describe(m.tip); },
            [](const HeadersRequest& m) { return "AskHeaders after" + names(m.locator); },
            [](const Headers& m) {
                std::string text = "Headers";
                for (const Header& header : m.headers) text += " " + name_of(header);
                return text + (m.headers.empty() ? " none" : "") + (m.more ? " and more" : "");
            },
            [](const Gap& m) { return fmt::format("Gap first={} tip={}", m.first, m.tip); },
            [](const BodiesRequest& m) { return "AskBodies" + names(m.blocks); },
            [](const Body& m) {
                return fmt::format("Body {} {}", short_name(m.block), quoted(*m.payload));
            },
            [](const BodyNotFound& m) { return "NoBody " + short_name(m.block); },
        },
        *message);
}

std::string describe_record(ByteView bytes) {
    const auto record = decode_record(bytes);
    if (!record) return "no record";
    if (!record->header) return "final " + short_name(record->final);
    return fmt::format("block {} {}", describe(*record->header), quoted(*record->payload));
}

// What must hold after every step.

std::vector<std::string> broken_invariants(const consensus::Engine& engine) {
    return dynamic_cast<const Core&>(engine).broken_invariants();
}

std::vector<std::string> Core::broken_invariants() const {
    std::vector<std::string> broken;
    const auto expect = [&](bool holds, const char* rule) {
        if (!holds) broken.emplace_back(rule);
    };
    const Block* root = &tree_.root();
    expect(tree_.size() <= config_.headers_max, "no more headers than there is room for");
    expect(is_in_past(*root, tree_.final()), "the final block is in the tree");
    expect(delivered_->validity == Validity::good, "only good blocks are delivered");
    expect(delivered_->parted || is_in_past(tree_.final(), *delivered_) ||
               is_in_past(*delivered_, tree_.final()),
           "what is delivered and what is final is one chain");
    for (const auto& [hash, block] : tree_.blocks()) {
        expect(block.hash == hash, "a block is found under its name");
        expect((block.parent == nullptr) == (&block == root), "the root alone has no parent");
        if (block.parent == nullptr) continue;
        const Block& parent = *block.parent;
        expect(block.header.parent == parent.hash, "a header names its parent");
        expect(block.work > parent.work, "work only grows");
        expect(!block.whole || (parent.whole && block.seen != 0), "whole from the root on");
        expect(!parent.parted || block.parted, "what follows a parted block is parted");
        expect(parent.validity != Validity::bad || block.validity == Validity::bad,
               "what follows a bad block is bad");
        expect(block.validity != Validity::good || parent.validity == Validity::good,
               "only on a good block another can be found good");
        const bool on_chain = is_in_past(block, tree_.final());
        expect(block.height() > tree_.final().height() || on_chain || block.parted,
               "below what is final there is one chain");
    }
    // After choosing, a node is on the chain with the most work that it may follow.
    if (!checking_ && !changed_)
        for (const auto& [hash, block] : tree_.blocks())
            expect(!block.whole || block.work <= work_to_exceed() || !is_passable(block),
                   "the chain with the most work is the one");
    size_t bodies_requested = 0;
    for (const auto& [id, peer] : peers_) bodies_requested += peer.bodies_requested;
    expect(bodies_requested == fetches_.size(), "every body asked for is accounted for");
    expect(fetches_.size() <= config_.bodies_in_flight_max + config_.bodies_in_flight_per_peer_max,
           "no more bodies are asked for than agreed");
    expect(peers_.size() <= config_.neighbours_max, "no more peers than there is room for");
    expect(!work_ || work_->header.parent == delivered_->hash,
           "work is on top of what is delivered");
    expect(!need_ || need_->block == delivered_->hash,
           "a payload is asked for on top of what is delivered");
    return broken;
}

}  // namespace holdfast::pow
