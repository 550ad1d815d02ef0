// Destroys one member's sealing keys and data of a private ledger. It first tries all keys of the
// member on the shared ledger's key posts, so it knows whether one that stays opens the ledger. It
// keeps a key that it finds in another ledger too.
#pragma once

#include <filesystem>
#include <optional>
#include <string>
#include <vector>

#include "app/private/erased_files.h"
#include "app/private/membership.h"
#include "ledger/ledger_view.h"
#include "storage/files.h"

namespace holdfast::app {

namespace errc {
inline constexpr Errc private_at_risk{"private.at_risk"};      ///< an erasure could do harm
inline constexpr Errc private_ambiguous{"private.ambiguous"};  ///< the files to erase do not fit
}  // namespace errc

/// What was decided. It is stored, because a half-erased ledger cannot be examined again.
struct ErasureNote {
    Hash32 ledger;                            ///< the hash of its genesis
    std::string installed;                    ///< as in the options, but absolute
    std::vector<crypto::NodePublicKey> keys;  ///< those that are to be destroyed in the stock
    std::vector<NodeId> others;               ///< all other members that it is known to have had
    /// The member's common sealing key opens the ledger. That key stays, so the erasure cannot end
    /// the member's access.
    bool has_common_key = false;
    /// All key posts and nodes of the ledger were found, so no further key opens it. False means
    /// that this is unknown.
    bool is_checked = false;
    /// The member has not been removed, so the others still seal their posts for it.
    bool is_member = false;
    /// The name of another ledger that needs one of the keys, which therefore stays. It is empty if
    /// there is none.
    std::string shares_key_with;
};

class Erasure {
  public:
    struct Options {
        /// Of the member's node on the shared ledger, or of an auditor without a seat.
        std::filesystem::path config;
        std::string name;
        std::filesystem::path installed;  ///< the settings of its service; empty: none
        std::string history;              ///< see PrivateMember::find
    };
    /// Deletes nothing. The node cannot start while the result lives. Errors:
    /// storage::errc::in_use, errc::private_unknown, errc::private_ambiguous, errc::private_off,
    /// errc::private_strange, those of settings and keys.
    static Result<Erasure> prepare(Options options);

    [[nodiscard]] const ErasureNote& note() const { return note_; }
    /// What could be lost, or was not checked. There are none if an earlier run has begun to erase.
    [[nodiscard]] const std::vector<std::string>& risks() const { return risks_; }
    /// The folder with the keys. Copies of it still open the ledger after the erasure.
    [[nodiscard]] std::filesystem::path keys_folder() const;
    [[nodiscard]] std::vector<std::string> warnings() const;

    /// Returns the folders that stay: see ErasedFiles::remove. Errors: those of storage and keys,
    /// rpc.*.
    Result<std::vector<std::filesystem::path>> carry_out();

  private:
    Erasure(Options options, Config config);
    [[nodiscard]] std::filesystem::path folder() const;
    /// The file that marks a ledger as erased. Such a ledger needs no key, even if one opens it.
    [[nodiscard]] std::filesystem::path erased_mark(const Hash32& ledger) const;
    [[nodiscard]] ErasedFiles files() const;
    /// Reads the note of an earlier run. Returns false if there is none.
    Result<bool> read_note();
    Status find_nodes();
    /// Errors: errc::private_ambiguous, if another part has shown another ledger.
    Status expect_ledger(const Hash32& ledger, const std::filesystem::path& shown_by);
    Status examine();
    Status search_shared_ledger();
    Status choose_keys();
    Status examine_data();
    void examine_state(const ledger::LedgerView& reader, const Config& node);
    void examine_money(const ledger::LedgerView& reader);

    Options options_;
    Config config_;
    std::optional<PrivateKeys> keys_;  ///< null: an auditor, whose keys are in its node's folder
    std::vector<Config> nodes_;
    std::vector<storage::FolderLock> locks_;
    std::optional<chain::Genesis> genesis_;
    std::optional<PrivateMember> member_;  ///< null: the shared ledger is not asked
    std::vector<PrivateMember::Found> ledgers_;
    /// This member's key in the newest key post. Null: it has none there, or that is not known.
    std::optional<crypto::NodePublicKey> newest_key_;
    ErasureNote note_;
    std::vector<std::string> risks_;
};

}  // namespace holdfast::app
