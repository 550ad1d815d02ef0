// Rebuilds the state of a store from its accounts. Each column is read in order, so that the time
// depends on the size of the store, and not on the part that fits a cache.
#include "crypto/hash.h"
#include "ledger/history/block_records.h"
#include "ledger/ledger.h"
#include "ledger/snapshot/snapshot.h"
#include "ledger/state/meta.h"
#include "ledger/state/store_layout.h"
#include "ledger/verify/column_cursor.h"
#include "ledger/verify/verify.h"
#include "ledger/verify/verify_parts.h"

namespace holdfast::ledger {
namespace {

using env::Column;

/// The stored nodes of a trie, taken in the order in which SortedTrie finishes them: ascending,
/// except for the ancestors of the newest node, which come later.
class Records {
  public:
    Records(const env::StateView& view, Column column) : ahead_(view, column) {}

    /// The stored node at `key`; null if there is none.
    std::optional<Bytes> take(ByteView key) {
        if (const auto* next = ahead_.here(); next != nullptr && !ByteOrder()(key, next->key))
            advance(key);
        const auto found = std::ranges::find_if(
            above_, [key](const Record& record) { return equal(record.key, key); });
        if (found == above_.end()) return std::nullopt;
        Bytes node = std::move(found->value);
        above_.erase(found);
        return node;
    }

    /// How many nodes were not taken. Call it last.
    uint64_t count_left() {
        for (; ahead_.here() != nullptr; ahead_.next()) ++left_;
        return left_ + above_.size();
    }

  private:
    using Record = ColumnCursor::Record;

    /// Moves past `key`. Of the nodes before it, only its ancestors can still be taken.
    void advance(ByteView key) {
        const auto is_above = [key](const Record& record) {
            return text_of(key).starts_with(text_of(record.key));
        };
        left_ += std::erase_if(above_, [&](const Record& record) { return !is_above(record); });
        for (auto* next = ahead_.here(); next != nullptr && !ByteOrder()(key, next->key);
             ahead_.next(), next = ahead_.here()) {
            if (is_above(*next))
                above_.push_back(std::move(*next));
            else
                ++left_;
        }
    }

    ColumnCursor ahead_;
    std::vector<Record> above_;
    uint64_t left_ = 0;
};

/// Compares the stored nodes of a column with those that its items give.
class NodeCheck {
  public:
    /// With `is_older`, an older version stored records of all nodes. Those of small nodes
    /// disappear as their items change, and the records above then end with numbers of keys.
    NodeCheck(const env::StateView& view, Column column, bool is_older)
        : records_(view, column),
          root_key_bytes_(column == Column::slot_trie ? Hash32::size_bytes : 0),
          is_older_(is_older) {}

    [[nodiscard]] KeptNodes expected() const {
        return is_older_ ? KeptNodes::all : KeptNodes::with_many_keys;
    }
    bool has(const Bytes& key, const Bytes& record) {
        const auto kept = records_.take(key);
        if (!is_older_) return kept == record;
        const bool is_root = key.size() == root_key_bytes_;
        if (!kept) return !is_root;
        const auto children = chain::children_with_records(*kept);
        if (!children) return false;
        for (const chain::Nibbles& path : *children)
            relied_on_ += number_of(keys::joined(key, path));
        if (!is_root) found_ += number_of(key);
        return text_of(*kept).starts_with(text_of(record));
    }
    /// Call these last.
    [[nodiscard]] bool are_all_there() const { return relied_on_ == found_; }
    uint64_t count_left() { return records_.count_left(); }

  private:
    static U256 number_of(ByteView key) {
        return U256::from_big_endian(crypto::sha256(key).view()).value();
    }

    Records records_;
    size_t root_key_bytes_;
    bool is_older_;
    U256 relied_on_, found_;  ///< sums over keys: two sets, compared in constant memory
};

Status feed(const LedgerView& reader, SnapshotStream& stream) {
    constexpr size_t chunk_bytes = 1 << 20;
    Bytes cursor;
    do {
        const Bytes piece = export_chunk(reader, cursor, chunk_bytes);
        TRY(stream.add(piece));
    } while (!cursor.empty());
    return {};
}

uint64_t count_slots(const env::StateView& view) {
    uint64_t count = 0;
    view.scan(Column::slots, {}, [&count](ByteView, ByteView) {
        ++count;
        return true;
    });
    return count;
}

/// Money is moved or burnt [EIP-1559], and all new money is counted.
void check_supply(const LedgerView& reader, const chain::Genesis& genesis, VerifyReport& report) {
    std::optional<U256> supply = genesis.supply();
    const auto burnt = meta_amount(reader.view(), keys::burnt);
    const U256 issued = reader.issued();
    supply = supply ? checked_add(*supply, issued) : supply;
    const auto total = checked_add(report.total_balance, burnt.value_or(U256{}));
    if (!supply || !burnt || total != supply) {
        add_problem(report,
                    "state: the balances ({}) and what was burnt ({}) do not add up to genesis and "
                    "what was issued ({})",
                    report.total_balance.to_decimal(), burnt.value_or(U256{}).to_decimal(),
                    issued.to_decimal());
    }
}

}  // namespace

void verify_state(const LedgerView& reader, const chain::Genesis& genesis,
                  const chain::Header& head, VerifyReport& report) {
    const uint64_t form = meta_number(reader.view(), keys::no_small_nodes).value_or(0);
    NodeCheck account_nodes(reader.view(), Column::account_trie, form < keys::of_accounts);
    NodeCheck slot_nodes(reader.view(), Column::slot_trie, form < keys::of_all_tries);
    uint64_t slots = 0;
    SnapshotStream stream(
        {.item =
             [&](const SnapshotItem& item, const Hash32&) {
                 if (item.kind == SnapshotItemKind::account) ++report.accounts;
                 if (item.kind == SnapshotItemKind::slot) ++slots;
             },
         .node =
             [&](Column column, const Bytes& key, const Bytes& record) {
                 auto& kept = column == Column::account_trie ? account_nodes : slot_nodes;
                 if (!kept.has(key, record))
                     add_problem(report, "state: the trie node at {} is not what the accounts give",
                                 to_hex(key));
             }},
        account_nodes.expected(), slot_nodes.expected());
    const auto fed = feed(reader, stream);
    const auto root = fed ? stream.finish() : Result<Hash32>(std::unexpected(fed.error()));
    report.total_balance = stream.total_balance();
    if (!root) {
        add_problem(report, "state: {}", root.error().detail);
        return;
    }
    if (*root != head.state_root)
        add_problem(report, "state: the accounts do not hash to the head's state root");
    if (const uint64_t left = account_nodes.count_left() + slot_nodes.count_left(); left > 0)
        add_problem(report, "state: {} trie nodes are kept that the accounts do not give", left);
    if (!account_nodes.are_all_there() || !slot_nodes.are_all_there())
        add_problem(report, "state: a trie node is missing");
    // A contract that is created at such an address would read them.
    if (const uint64_t stored = count_slots(reader.view()); stored > slots)
        add_problem(report, "state: {} slots belong to no account with storage", stored - slots);
    check_supply(reader, genesis, report);
}

}  // namespace holdfast::ledger
