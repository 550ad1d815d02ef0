// Checks a whole store: its blocks, the index of their hashes, and its state.
#include "ledger/verify/verify.h"

#include <fmt/format.h>

#include "base/codec.h"
#include "base/u256.h"
#include "chain/hidden_logs.h"
#include "chain/members/recovery.h"
#include "crypto/batch.h"
#include "crypto/hash.h"
#include "env/overlay_store.h"
#include "ledger/history/block_records.h"
#include "ledger/ledger.h"
#include "ledger/recovery/recoveries.h"
#include "ledger/snapshot/snapshot.h"
#include "ledger/state/meta.h"
#include "ledger/state/store_layout.h"
#include "ledger/verify/column_cursor.h"

namespace holdfast::ledger {
namespace {

using env::Column;
using keys::BlockPart;

/// No more problems are reported: one lost file can cause millions.
constexpr size_t problems_max = 100;

bool is_full(const VerifyReport& report) {
    return report.problems.size() >= problems_max;
}

template <class... Args>
void add_problem(VerifyReport& report, fmt::format_string<Args...> format, Args&&... args) {
    if (!is_full(report))
        report.problems.push_back(fmt::format(format, std::forward<Args>(args)...));
}

/// Sums up the entries that find blocks and transactions, in any order. Equal sums mean equal
/// entries.
class HashSum {
  public:
    /// In place of a transaction's index.
    static constexpr uint32_t block_itself = UINT32_MAX;

    /// For the hashes in `view`. Reads them all.
    explicit HashSum(const env::StateView& view);
    /// An empty sum that can be compared with this one.
    [[nodiscard]] HashSum another() const { return HashSum(key_); }

    void add(const Hash32& hash, Height height, uint32_t index);
    U256 take();

  private:
    explicit HashSum(const Hash32& key) : key_(key) {}
    void hash_pending();

    Hash32 key_;
    ByteWriter messages_;  ///< hashed in one batch
    size_t waiting_ = 0;
    U256 sum_;
};

/// What is the same for all blocks.
struct StoreFacts {
    Height first, head, lowest, certified;
    Hash32 genesis_hash;
    chain::QuorumRule quorum_rule;
    chain::Recoveries recoveries;
    /// Of the newest members. Ranges share them: most are too short to be worth their own.
    std::shared_ptr<const crypto::KnownKeys> voting_keys;
};

// Checks a range of blocks. Ranges share nothing, so they can be checked at the same time.

/// In batches, each signature takes less time.
constexpr size_t signatures_at_once = 512;

struct ClaimedSender {
    TxLocation place;
    Address sender;
};

class RangeVerifier {
  public:
    RangeVerifier(const LedgerView& reader, const StoreFacts& facts, HashSum& hashes,
                  VerifyReport& report)
        : reader_(reader), facts_(facts), hashes_(hashes), report_(report) {}

    void run(Height from, Height upto);

  private:
    template <class... Args>
    void problem(fmt::format_string<Args...> format, Args&&... args) {
        add_problem(report_, format, std::forward<Args>(args)...);
    }
    void check_header(Height height);
    void check_body(Height height, const chain::Header& header);
    void check_signatures();
    void check_certificate(Height height, const Hash32& hash);

    const LedgerView& reader_;
    const StoreFacts& facts_;
    HashSum& hashes_;
    VerifyReport& report_;
    std::optional<Hash32> previous_hash_;  ///< of the header below, if it is here
    /// After the present block, and before it.
    std::optional<chain::MemberSet> members_, attesting_;
    /// Signatures to recover in one batch, and the sender that each must have.
    std::vector<crypto::SignedDigest> signatures_;
    std::vector<ClaimedSender> senders_;
};

void RangeVerifier::run(Height from, Height upto) {
    if (from.value > 0) {
        members_ = reader_.members(from.previous());
        if (reader_.header(from.previous())) previous_hash_ = reader_.block_hash(from.previous());
    }
    // To search the members of each block would take longer than to check an empty one.
    const Height last_change = reader_.members_since(upto);
    for (Height height = from; height <= upto; ++height) {
        attesting_ = members_;
        if (height <= last_change) members_ = reader_.members(height);
        check_header(height);
    }
    check_signatures();
}

void RangeVerifier::check_header(Height height) {
    const auto header = reader_.header(height);
    const auto hash = reader_.block_hash(height);
    const bool must_exist = height == facts_.head || height >= facts_.lowest;
    if (!header || !hash) {
        if (must_exist) problem("block {}: the header is missing or unreadable", height);
        previous_hash_.reset();
        return;
    }
    ++report_.blocks;
    if (chain::header_hash(*header) != *hash)
        problem("block {}: the header does not hash to the name it is kept under", height);
    if (header->number != height) problem("block {}: the header says {}", height, header->number);
    if (previous_hash_ && header->parent_hash != *previous_hash_)
        problem("block {}: does not name its parent", height);
    const auto extra = chain::extra_of(*header);
    if (height == facts_.first && (!extra || extra->payload_hash != facts_.genesis_hash))
        problem("block {}: was not made from this genesis", height);
    const bool is_recovery_next = chain::last_before(facts_.recoveries, height.next()) != nullptr;
    if (members_ && !is_recovery_next && (!extra || extra->next_members_hash != members_->hash()))
        problem("block {}: the members kept here are not those that the header names", height);
    hashes_.add(*hash, height, HashSum::block_itself);
    check_body(height, *header);
    check_certificate(height, *hash);
    previous_hash_ = hash;
}

void RangeVerifier::check_body(Height height, const chain::Header& header) {
    if (height < facts_.lowest) return;
    const auto block = reader_.block(height);
    const auto receipts = reader_.receipts(height);
    if (!block || !receipts) {
        problem("block {}: the body or the receipts are missing or unreadable", height);
        return;
    }
    report_.transactions += block->transactions.size();
    if (chain::transactions_root(block->transactions) != header.transactions_root)
        problem("block {}: the transactions do not hash to their root", height);
    if (!chain::has_receipts(header, block->transactions, *receipts))
        problem("block {}: the receipts do not hash to their root", height);
    for (uint32_t index = 0; index < block->transactions.size(); ++index) {
        const auto& item = *block->transactions[index];
        hashes_.add(item.hash, height, index);
        signatures_.push_back({chain::signing_hash(item.transaction), item.transaction.signature});
        senders_.push_back({.place = {height, index}, .sender = item.sender});
    }
    if (signatures_.size() >= signatures_at_once) check_signatures();
}

void RangeVerifier::check_signatures() {
    const auto signers = crypto::recover_addresses(signatures_);
    for (size_t i = 0; i < signers.size(); ++i) {
        const auto& [place, sender] = senders_[i];
        if (signers[i] != sender)
            problem("block {}: transaction {} was not signed by its sender", place.height,
                    place.index);
    }
    signatures_.clear();
    senders_.clear();
}

void RangeVerifier::check_certificate(Height height, const Hash32& hash) {
    const auto certificate = reader_.certificate(height);
    if (!certificate) {
        if (height > facts_.first && height <= facts_.certified && height >= facts_.lowest &&
            !reader_.vouched_for(height))
            problem("block {}: counted as certified, but the certificate is missing", height);
        return;
    }
    ++report_.certificates;
    if (certificate->height != height || certificate->block_hash != hash) {
        problem("block {}: its certificate is for another block", height);
        return;
    }
    if (!attesting_) return;
    const auto good = chain::verify_certificate(
        *certificate, *attesting_,
        chain::instance_at(facts_.recoveries, height, facts_.genesis_hash), facts_.quorum_rule,
        *facts_.voting_keys);
    if (!good) problem("block {}: {}", height, describe(good.error()));
}

/// Checks headers, bodies, receipts, senders and certificates. Adds their hashes to `hashes`.
void verify_blocks(const LedgerView& reader, const StoreFacts& facts, Height from, Height upto,
                   HashSum& hashes, VerifyReport& report) {
    RangeVerifier(reader, facts, hashes, report).run(from, upto);
}

// Checks that each block and transaction is found by its hash, and nothing else is. Hashes are not
// in the order of blocks, and looking up each one takes longer than all other checks together. So
// both sides are summed up, each in its own order. Only if the sums differ is everything looked up,
// to name the problem.

constexpr size_t hashed_at_once_bytes = 64 << 10;

/// Hashes all records of the column. A forged store must be complete before its key is known, so
/// its records cannot be chosen to give the same sum as others.
Hash32 key_of_hashes(const env::StateView& view) {
    Hash32 key;
    ByteWriter records;
    const auto add = [&] {
        records.fixed(key);
        key = crypto::sha256(records.take());
        records = ByteWriter();
    };
    view.scan(Column::hashes, {}, [&](ByteView hash, ByteView value) {
        records.bytes(hash);
        records.bytes(value);
        if (records.size() >= hashed_at_once_bytes) add();
        return true;
    });
    add();
    return key;
}

/// Null: the value is neither a height nor a place.
std::optional<Height> decode_height(ByteView value) {
    ByteReader in(value);
    const auto height = in.ordinal<Height>();
    return in.finish() ? std::optional(height) : std::nullopt;
}

void look_up_block(const LedgerView& reader, Height height, VerifyReport& report) {
    const auto hash = reader.block_hash(height);
    if (hash && reader.height_of(*hash) != height)
        add_problem(report, "block {}: not found by its hash", height);
    const auto block = reader.block(height);
    if (!block) return;
    for (uint32_t index = 0; index < block->transactions.size(); ++index) {
        const auto place = reader.place_of(block->transactions[index]->hash);
        if (!place || place->height != height || place->index != index)
            add_problem(report, "block {}: transaction {} is not found by its hash", height, index);
    }
}

/// Entries of existing transactions have been checked, so comparing the count is enough.
void look_for_others(const LedgerView& reader, VerifyReport& report) {
    const Height lowest = reader.lowest_block();
    uint64_t places = 0;
    reader.view().scan(Column::hashes, {}, [&](ByteView key, ByteView value) {
        if (const auto place = decode_place(value)) {
            if (place->height >= lowest) ++places;
            return true;
        }
        const auto hash = Hash32::from(key);
        const auto height = decode_height(value);
        if (!hash || !height || reader.block_hash(*height) != hash)
            add_problem(report, "the hash {} is of no block that is here", to_hex0x(key));
        return true;
    });
    if (places != report.transactions)
        add_problem(report, "{} transactions are found by their hash where {} belong", places,
                    report.transactions);
}

void HashSum::add(const Hash32& hash, Height height, uint32_t index) {
    constexpr size_t at_once = 64;
    messages_.fixed(key_);
    messages_.fixed(hash);
    messages_.ordinal(height);
    messages_.u32(index);
    if (++waiting_ == at_once) hash_pending();
}

void HashSum::hash_pending() {
    const size_t count = std::exchange(waiting_, 0);
    if (count == 0) return;
    const Bytes all = std::exchange(messages_, ByteWriter(messages_.size())).take();
    const size_t bytes = all.size() / count;
    std::vector<ByteView> messages;
    messages.reserve(count);
    for (size_t i = 0; i < count; ++i) messages.push_back(ByteView(all).subspan(i * bytes, bytes));
    std::vector<Hash32> hashes(count);
    crypto::keccak256_each(messages, hashes);
    for (const Hash32& hash : hashes) sum_ += *U256::from_big_endian(hash.view());
}

U256 HashSum::take() {
    hash_pending();
    return sum_;
}

HashSum::HashSum(const env::StateView& view) : key_(key_of_hashes(view)) {}

/// Adds the stored hashes to an empty sum. Null: one of them cannot be read.
std::optional<U256> sum_stored_hashes(const LedgerView& reader, HashSum found) {
    const Height lowest = reader.lowest_block();
    bool is_readable = true;
    reader.view().scan(Column::hashes, {}, [&](ByteView key, ByteView value) {
        const auto hash = Hash32::from(key);
        const auto place = decode_place(value);
        const auto height = place ? place->height : decode_height(value);
        is_readable = hash && height && (!place || place->index != HashSum::block_itself);
        if (is_readable && (!place || place->height >= lowest))
            found.add(*hash, *height, place ? place->index : HashSum::block_itself);
        return is_readable;
    });
    return is_readable ? std::optional(found.take()) : std::nullopt;
}

/// Looks up each hash. For a store whose sum differs from that of the blocks.
void name_wrong_hashes(const LedgerView& reader, VerifyReport& report) {
    for (Height height = reader.first(); height <= report.head && !is_full(report); ++height)
        look_up_block(reader, height, report);
    look_for_others(reader, report);
}

// Rebuilds the state of a store from its accounts. Each column is read in order, so that the time
// depends on the size of the store, and not on the part that fits a cache.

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

/// Rebuilds the tries from the flat state, and compares them with the stored ones and with the root
/// of `head`. Checks the sum of the balances.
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

// Checks a whole store, and trusts only the genesis object. The work is divided into jobs, whose
// reports are joined in a fixed order.

/// Many ranges keep all threads busy to the end, even if a few blocks have most transactions.
constexpr uint64_t ranges_max = 1024, range_blocks_min = 4;

// Blocks above the head, or their member sets, are leftovers of blocks that were rolled back.
void check_above_head(const LedgerView& reader, VerifyReport& report) {
    const Height next = report.head.next();
    for (const BlockPart part :
         {BlockPart::header, BlockPart::body, BlockPart::receipts, BlockPart::checkpoint}) {
        reader.view().scan(Column::blocks, keys::block_part(part, next),
                           [&](ByteView key, ByteView) {
                               if (key[0] == static_cast<uint8_t>(part))
                                   add_problem(report, "block {}: kept, though the head is {}",
                                               keys::read_big_endian(key.subspan(1)), report.head);
                               return false;
                           });
    }
    reader.view().scan(Column::undo, keys::of_height(next), [&](ByteView key, ByteView) {
        const bool is_by_block = key[0] == 0;
        if (is_by_block)
            add_problem(report, "block {}: undo records are kept, though the head is {}",
                        keys::read_big_endian(key), report.head);
        return false;
    });
    // Heights descend in these keys.
    reader.view().scan(Column::meta, view_of(keys::members_prefix), [&](ByteView key, ByteView) {
        const bool is_set = text_of(key).starts_with(keys::members_prefix);
        const Height from(is_set ? ~keys::read_big_endian(key.subspan(keys::members_prefix.size()))
                                 : 0);
        if (from > report.head)
            add_problem(report, "block {}: its members are kept, though the head is {}", from,
                        report.head);
        return false;
    });
}

// Here operators approved, in place of a quorum's certificate.
void check_recoveries(const LedgerView& reader, const StoreFacts& facts, VerifyReport& report) {
    const size_t held = recoveries_reached(reader.view());
    for (size_t i = 0; i < std::min(held, facts.recoveries.size()); ++i) {
        const chain::Recovery& one = facts.recoveries[i];
        ++report.recoveries;
        const auto deciding = deciding_members(reader.view(), facts.recoveries, i);
        const Hash32 before = i == 0 ? facts.genesis_hash : facts.recoveries[i - 1].name();
        // For recoveries before a snapshot, the store lacks the deciding members. Its source had
        // them.
        if (deciding)
            if (auto good = chain::check_recovery(one, before, *deciding, facts.quorum_rule); !good)
                add_problem(report, "block {}: {}", one.height, describe(good.error()));
        if (const auto hash = reader.block_hash(one.height); hash && *hash != one.block)
            add_problem(report, "block {}: the operators let the ledger go on after another one",
                        one.height);
    }
}

void add_problems(const VerifyReport& part, VerifyReport& report) {
    for (const std::string& problem : part.problems) add_problem(report, "{}", problem);
}

void one_by_one(size_t count, const std::function<void(size_t)>& job) {
    for (size_t number = 0; number < count; ++number) job(number);
}

/// The last step of a snapshot applies the recoveries that it has passed.
bool has_interrupted_snapshot(const LedgerView& reader) {
    const chain::Recoveries all = recoveries(reader.view());
    const size_t reached = recoveries_reached(reader.view());
    return is_installing(reader.view()) ||
           (reached < all.size() && all[reached].height < reader.head());
}

VerifyReport verify_as_it_is(const LedgerView& reader, const chain::Genesis& genesis,
                             const RunJobs& run_jobs) {
    const StoreFacts facts{.first = genesis.first(),
                           .head = reader.head(),
                           .lowest = reader.lowest_block(),
                           .certified = reader.certified(),
                           .genesis_hash = chain::genesis_hash(genesis),
                           .quorum_rule = genesis.quorum_rule(),
                           .recoveries = recoveries(reader.view()),
                           .voting_keys = chain::voting_keys_of(
                               reader.members(reader.head()).value_or(chain::MemberSet{}))};
    const HashSum empty_sum(reader.view());
    const uint64_t later_blocks = facts.head - std::min(facts.first, facts.head);
    const uint64_t range_blocks = std::max(range_blocks_min, later_blocks / ranges_max + 1);
    struct Range {
        VerifyReport report;
        U256 hashes;
    };
    std::vector<Range> ranges(later_blocks / range_blocks + 1);
    VerifyReport state;
    std::optional<U256> stored_hashes;
    // These two cannot be divided, so they start first.
    const std::array<std::function<void()>, 2> long_jobs{
        [&] {
            if (const auto head = reader.header(facts.head))
                verify_state(reader, genesis, *head, state);
        },
        [&] { stored_hashes = sum_stored_hashes(reader, empty_sum.another()); }};
    const auto job = [&](size_t number) {
        if (number < long_jobs.size()) return long_jobs[number]();
        const size_t index = number - long_jobs.size();
        const Height from = facts.head - later_blocks + index * range_blocks;
        const Height upto = from + std::min(range_blocks - 1, facts.head - from);
        HashSum hashes = empty_sum.another();
        verify_blocks(reader, facts, from, upto, hashes, ranges[index].report);
        ranges[index].hashes = hashes.take();
    };
    (run_jobs ? run_jobs : one_by_one)(long_jobs.size() + ranges.size(), job);

    VerifyReport report{.accounts = state.accounts,
                        .head = facts.head,
                        .head_hash = reader.block_hash(facts.head).value_or(Hash32{}),
                        .total_balance = state.total_balance};
    U256 hashes;
    for (const Range& range : ranges) {
        report.blocks += range.report.blocks;
        report.transactions += range.report.transactions;
        report.certificates += range.report.certificates;
        add_problems(range.report, report);
        hashes += range.hashes;
    }
    check_above_head(reader, report);
    check_recoveries(reader, facts, report);
    if (stored_hashes != hashes) name_wrong_hashes(reader, report);
    add_problems(state, report);
    return report;
}

}  // namespace

VerifyReport verify(const LedgerView& reader, const chain::Genesis& genesis,
                    const RunJobs& run_jobs) {
    if (has_interrupted_snapshot(reader)) {
        // No damage: the next start finishes it. That result is checked, in memory.
        env::OverlayStore finished(reader.view());
        if (Ledger::open(finished, genesis))
            return verify_as_it_is(reader_at_head(finished), genesis, {});
    }
    return verify_as_it_is(reader, genesis, run_jobs);
}

}  // namespace holdfast::ledger
