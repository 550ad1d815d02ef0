// Reads the ledger: blocks, receipts, accounts and proofs, from one consistent view of the store.
#pragma once

#include <algorithm>
#include <functional>
#include <map>
#include <memory>
#include <optional>
#include <string_view>
#include <utility>
#include <vector>

#include "chain/account.h"
#include "chain/block.h"
#include "chain/genesis/genesis.h"
#include "chain/members/certificate.h"
#include "chain/receipt.h"
#include "env/state_store.h"

namespace holdfast::ledger {

/// For how many blocks back each node has the whole state, with its proofs.
inline constexpr uint64_t history_blocks = 256;

/// What the reverted transactions of a block have returned, by their hashes. No hash of the block
/// covers it, so only a node that has executed the block has it.
using RevertData = std::map<Hash32, Bytes>;
/// Longer data is left out, because a part of it could not be decoded.
inline constexpr size_t revert_data_bytes_max = 2048;

struct TxLocation {
    Height height;
    uint32_t index = 0;
};

/// The content of EIP-1186's answer, for the state root in the header of the same height.
struct AccountProof {
    chain::Account account;
    std::vector<Bytes> account_proof;
    struct Slot {
        Hash32 key;
        U256 value;
        std::vector<Bytes> proof;
    };
    std::vector<Slot> slots;
};

/// Whether a proof may rebuild a trie of any size. A running node must not.
enum class ProofEffort : uint8_t { limited, unlimited };

struct History;

/// Thread-safe, cheap to create. Null means unknown here: never existed, or pruned.
class LedgerView {
  public:
    /// With `history`, blocks, receipts and states before the founding block are read from there.
    /// Only views for clients have one.
    explicit LedgerView(std::shared_ptr<const env::StateView> view,
                        std::shared_ptr<const History> history = {})
        : view_(std::move(view)), history_(std::move(history)) {}

    /// The hash of the genesis object.
    [[nodiscard]] Hash32 genesis() const;
    [[nodiscard]] Height head() const;
    /// The founding block: 0, unless the ledger continues another network.
    [[nodiscard]] Height first() const;
    /// From here on, all blocks have their bodies. Above `first` after pruning or a snapshot.
    [[nodiscard]] Height lowest_block() const;
    [[nodiscard]] std::optional<chain::Header> header(Height height) const;
    [[nodiscard]] std::optional<Hash32> block_hash(Height height) const;
    [[nodiscard]] std::optional<chain::Block> block(Height height) const;
    [[nodiscard]] std::optional<std::vector<chain::Receipt>> receipts(Height height) const;
    [[nodiscard]] RevertData revert_data(Height height) const;
    [[nodiscard]] std::optional<Bytes> checkpoint(Height height) const;
    [[nodiscard]] std::optional<Height> height_of(const Hash32& block_hash) const;
    [[nodiscard]] std::optional<TxLocation> place_of(const Hash32& transaction_hash) const;
    [[nodiscard]] std::optional<chain::Certificate> certificate(Height height) const;
    /// The block has no certificate of its own. A later one covers it, because it includes its hash
    /// through the parents.
    [[nodiscard]] bool vouched_for(Height height) const;
    /// The highest block up to which all are certified: each has a certificate, is covered by a
    /// later one, or came with a snapshot.
    [[nodiscard]] Height certified() const;
    /// Blocks up to here are final: see `put_final`. 0 if the engine never reported any.
    [[nodiscard]] Height final() const;
    /// Blocks above `final` can be rolled back, and none has a certificate.
    [[nodiscard]] bool is_final_by_work() const;
    /// The highest block that cannot be rolled back, with any engine: with most, it is the head.
    [[nodiscard]] Height finalized() const;
    /// The higher of the two. State before it is not needed.
    [[nodiscard]] Height settled() const { return std::max(certified(), final()); }
    /// Up to the head: the sum of what was burnt (base fees, slashed stakes), and of what was
    /// issued in addition to the balances of genesis (stakes of its members, block rewards).
    [[nodiscard]] U256 burnt() const;
    [[nodiscard]] U256 issued() const;
    /// In force in the state after `height`. A snapshot includes the earlier sets.
    [[nodiscard]] std::optional<chain::MemberSet> members(Height height) const;
    /// The block that put those members in force. 0: they are those of genesis.
    [[nodiscard]] Height members_since(Height height) const;

    /// The newest set, and those of `also` that were only in older ones, each from its last set. No
    /// id and no key occurs twice.
    [[nodiscard]] chain::MemberSet members_and(std::span<const NodeId> also) const;

    /// Undo records lead back to the state after this height. That is `history_blocks` back, and
    /// at least back to the newest certified or final block, whose state is sent to nodes that are
    /// far behind. It is less after blocks were rolled back, because older data was deleted before.
    [[nodiscard]] Height oldest_recent_state() const;
    /// State after this height and all later ones can be read. That includes the values of the last
    /// minutes, which have no proofs, or all kept states.
    [[nodiscard]] Height oldest_state() const;
    /// From here on, states are kept with their tries. A proof of an older one rebuilds them.
    [[nodiscard]] Height oldest_proof() const;
    /// State after `height`. Errors: errc::unknown_height below `oldest_state`.
    [[nodiscard]] Result<chain::Account> account(const Address& address, Height height) const;
    /// The same at this view's head, which always exists: a single read.
    [[nodiscard]] chain::Account account_at_head(const Address& address) const;
    [[nodiscard]] Result<U256> slot(const Address& address, const Hash32& key, Height height) const;
    [[nodiscard]] Result<Bytes> code(const Address& address, Height height) const;
    /// Errors: errc::unknown_height if the whole state is not kept, and those of
    /// state/past_proof.h.
    [[nodiscard]] Result<AccountProof> proof(const Address& address,
                                             const std::vector<Hash32>& slots, Height height,
                                             ProofEffort effort = ProofEffort::limited) const;
    /// The same ledger, with the flat state as of `height`, for `export_chunk`. Null below
    /// `oldest_recent_state`.
    [[nodiscard]] std::shared_ptr<const LedgerView> back_at(Height height) const;
    [[nodiscard]] const env::StateView& view() const { return *view_; }
    [[nodiscard]] const std::shared_ptr<const History>& history() const { return history_; }
    /// The history, if this block belongs to it.
    [[nodiscard]] const History* history_at(Height height) const;

  private:
    std::shared_ptr<const env::StateView> view_;
    std::shared_ptr<const History> history_;
};

/// The chain of the network that a ledger continues. It never changes.
struct History {
    LedgerView reader;
    chain::Genesis genesis;  ///< by which its blocks are executed again
    Height last;
};

/// Reads the store itself, not a snapshot. Only for the one thread that writes it. The store must
/// outlive the result.
LedgerView reader_at_head(const env::StateView& store);

}  // namespace holdfast::ledger
