// A7: nodes that executed the same blocks have the same bytes: the whole state and its tries, and
// of the rest what both still keep. Compared now and then, and at the end; on ledgers that roll
// blocks back, after each block, because a node that was on another branch must not differ.
#include <fmt/format.h>

#include "ledger/ledger_view.h"
#include "ledger/state/store_layout.h"
#include "sim/check/checkers.h"
#include "sim/plan/draw.h"

namespace holdfast::sim {
namespace {

using env::Column;

constexpr uint64_t compare_every_blocks = 64;
constexpr std::array whole_columns{Column::accounts, Column::slots, Column::account_trie,
                                   Column::slot_trie};

using Prints = std::map<Bytes, uint64_t>;

Prints prints_of(const env::StateView& view, Column column) {
    Prints prints;
    view.scan(column, {}, [&](ByteView key, ByteView value) {
        prints.emplace(to_bytes(key), fingerprint(value));
        return true;
    });
    return prints;
}

bool is_the_same_everywhere(ByteView meta_key) {
    const std::string_view name = text_of(meta_key);
    return name == ledger::keys::head || name == ledger::keys::burnt ||
           name == ledger::keys::supply || name == ledger::keys::genesis ||
           name.starts_with(ledger::keys::members_prefix);
}

class StateEquality final : public Checker {
  public:
    explicit StateEquality(const Models& models) : stage_(models.stage) {}
    [[nodiscard]] std::string_view name() const override { return "state-equality"; }

    void on_block(NodeId node, const ledger::Executed& executed) override;
    void on_rolled_back(NodeId node, const ledger::RolledBack& /*taken*/) override {
        if (const NodeView view = stage_.view(node); view.store != nullptr) compare_state(view);
    }
    void at_end() override;

  private:
    struct First {
        NodeId node;
        std::array<uint64_t, whole_columns.size()> prints{};
    };
    struct Kept {
        NodeId node;
        Height head;
        Hash32 hash;
        Prints blocks, meta;
    };
    void compare_state(const NodeView& view);
    void compare_kept(const Kept& a, const Kept& b);

    const RunView& stage_;
    std::unordered_map<Hash32, First> first_;  ///< by the newest block
    /// By the payload that was executed, and the block before it.
    std::unordered_map<uint64_t, std::pair<NodeId, Hash32>> roots_;
};

void StateEquality::compare_state(const NodeView& view) {
    const NodeId node = view.id;
    const ledger::LedgerView reader = ledger::reader_at_head(*view.store);
    const Height height = reader.head();
    const auto hash = reader.block_hash(height);
    if (!hash) return violated(fmt::format("node {} lacks its head, block {}", node, height));
    First mine{.node = node, .prints = {}};
    for (size_t i = 0; i < whole_columns.size(); ++i)
        mine.prints[i] = view.fingerprint(whole_columns[i]);
    const auto [place, fresh] = first_.try_emplace(*hash, mine);
    if (fresh || place->second.prints == mine.prints) return;
    violated(fmt::format("nodes {} and {} hold different states after block {}", place->second.node,
                         node, height));
}

void StateEquality::on_block(NodeId node, const ledger::Executed& executed) {
    const chain::Header& header = executed.block.header;
    const auto extra = chain::extra_of(header).value_or(chain::Extra{});
    const uint64_t done = mix(mix(header.number.value, fingerprint(header.parent_hash.view())),
                              fingerprint(extra.payload_hash.view()));
    const auto [root, fresh] = roots_.try_emplace(done, std::pair(node, header.state_root));
    if (!fresh && root->second.second != header.state_root)
        violated(fmt::format("nodes {} and {} have different state roots after block {}",
                             root->second.first, node, header.number));
    if (header.number.value % compare_every_blocks != 0 && !stage_.plan().is_pow()) return;
    const NodeView view = stage_.view(node);
    if (view.store != nullptr && ledger::reader_at_head(*view.store).head() == header.number)
        compare_state(view);
}

void StateEquality::at_end() {
    std::vector<Kept> all;
    for (const NodeId node : stage_.nodes()) {
        const NodeView view = stage_.view(node);
        if (!view.up || view.store == nullptr) continue;
        compare_state(view);
        const ledger::LedgerView reader = ledger::reader_at_head(*view.store);
        Kept kept{.node = node,
                  .head = reader.head(),
                  .hash = reader.block_hash(reader.head()).value_or(Hash32{}),
                  .blocks = prints_of(*view.store, Column::blocks),
                  .meta = prints_of(*view.store, Column::meta)};
        // A checkpoint of Byzantine agreement may have the signatures of any quorum.
        if (stage_.plan().engine == "bft")
            std::erase_if(kept.blocks, [](const auto& item) {
                return item.first.front() ==
                       static_cast<uint8_t>(ledger::keys::BlockPart::checkpoint);
            });
        std::erase_if(kept.meta,
                      [&](const auto& item) { return !is_the_same_everywhere(item.first); });
        all.push_back(std::move(kept));
    }
    // Blocks that are not final may be of another branch. The state was compared above.
    if (stage_.plan().is_pow())
        for (Kept& kept : all) {
            const Height final = ledger::reader_at_head(*stage_.view(kept.node).store).final();
            std::erase_if(kept.blocks, [&](const auto& item) {
                return ledger::keys::read_big_endian(ByteView(item.first).subspan(1)) > final.value;
            });
        }
    for (size_t i = 1; i < all.size(); ++i) compare_kept(all[0], all[i]);
}

// It is no difference if a node has pruned something, or never had it because it took a snapshot.
void StateEquality::compare_kept(const Kept& a, const Kept& b) {
    const auto differ = [](const Prints& mine, const Prints& theirs) {
        return std::ranges::any_of(mine, [&](const auto& item) {
            const auto place = theirs.find(item.first);
            return place != theirs.end() && place->second != item.second;
        });
    };
    if (differ(a.blocks, b.blocks))
        violated(fmt::format("nodes {} and {} hold different bytes of a block", a.node, b.node));
    if (a.hash == b.hash && differ(a.meta, b.meta))
        violated(fmt::format("nodes {} and {} differ in what they say of the state after block {}",
                             a.node, b.node, a.head));
}

}  // namespace

CheckerPtr make_state_equality(const Models& models) {
    return std::make_unique<StateEquality>(models);
}

}  // namespace holdfast::sim
