// Attestations and certificates: each member signs the hash that it computed, and the signatures of
// a quorum are the block's certificate. A node that finds a certificate for another hash stops.
#pragma once

#include <functional>
#include <map>

#include "node/shared/backup_reach.h"
#include "node/shared/context.h"

namespace holdfast::node {

class Attestor {
  public:
    struct Hooks {
        /// More blocks have their certificates, written to the store.
        std::function<void()> certified;
        /// A certificate contradicts what this node computed.
        std::function<void(std::string why)> diverged;
    };

    /// Continues from the store: blocks that are executed but not certified are attested again.
    Attestor(const Context& context, Hooks hooks);

    /// From now on, it may call the hooks.
    void start();

    /// A block was executed, and has this hash. `attesting` is the set in the state before it.
    void on_executed(Height height, const Hash32& block, const chain::MemberSet& attesting);
    /// A fetched block was executed, and the certificate is known to be valid for its hash. No
    /// member needs this node's attestation: one that waits for it gets the certificate.
    void on_executed_certified(const chain::Certificate& certificate,
                               const chain::MemberSet& attesting);
    void on_attestations(NodeId from, const Attestations& message);
    void on_attestation_retry(NodeId from, const chain::Attestation& attestation);
    void on_certificate(const chain::Certificate& certificate);
    void on_certificates_request(NodeId from, const CertificatesRequest& request);
    void on_certificates(NodeId from, const Certificates& message);
    /// A snapshot has replaced the ledger: all blocks up to here are certified.
    void on_snapshot(Height height);
    /// Signs the attestations that have waited for the backup.
    void on_backed_up(const BackupReach& reach);
    void on_tick();
    [[nodiscard]] std::optional<Instant> deadline() const;

    /// All blocks up to here have certificates.
    [[nodiscard]] Height certified() const { return certified_; }
    /// This block has one, whether those before it do or not.
    [[nodiscard]] bool has_certificate(Height height) const;
    /// A block without a certificate whose attestations differ so much that no quorum is left.
    /// The dispute ends when the block gets a certificate after all, from repaired members.
    [[nodiscard]] std::optional<Height> disputed() const;
    /// This node would attest the oldest block without a certificate, but its backup lacks it.
    [[nodiscard]] bool waits_for_backup() const;
    [[nodiscard]] size_t pending() const { return slots_.size(); }

  private:
    /// What is known about one height that has no certificate yet.
    struct Slot {
        std::optional<chain::Attestation> own;
        chain::MemberSet attesting;
        std::map<NodeId, chain::Attestation> claimed;  ///< not yet verified
        std::map<NodeId, chain::Attestation> verified;
        bool verifying = false;
        bool certified = false;
        unsigned repeats = 0;  ///< of the own attestation
    };

    /// Claims of one height whose signatures are worth checking.
    struct VerifyBatch {
        Height height;
        std::vector<chain::Attestation> claims;
        chain::MemberSet members;
        std::vector<bool> valid;
    };

    [[nodiscard]] bool may_sign(Height height) const;
    /// Without a signature if a device has the key, or if the block waits for the backup.
    [[nodiscard]] chain::Attestation attest(const chain::MemberSet& set, Height height,
                                            const Hash32& block) const;
    void sign_upto(Height backed_up);
    void claim(NodeId from, const chain::Attestation& attestation);
    /// Blocks that may still get a certificate, by ascending height.
    [[nodiscard]] std::vector<Height> open_heights(const ledger::LedgerView& reader) const;
    void limit_slots();
    void try_certify(Height height, Slot& slot);
    /// Follows `try_certify`: writes the certificates that it made, and verifies what it chose.
    void finish_batch();
    void on_verified(const VerifyBatch& checked);
    void broadcast_own(const chain::Attestation& own);
    void sign_next();
    void send_own();
    void repeat_own();
    void request_certificates();
    void note_conflict(Height height, Slot& slot);
    void store(Slot& slot, chain::Certificate certificate);
    void write_certificates();
    void advance();
    void pass_over();

    const Context& context_;
    Hooks hooks_;
    Height certified_;
    Height backed_up_;          ///< the backup has this node's blocks up to here
    BlockId newest_in_backup_;  ///< after a crash, it can be above the head
    std::map<Height, Slot> slots_;
    std::vector<VerifyBatch> due_;               ///< to be checked by the next job on the workers
    std::vector<chain::Certificate> unwritten_;  ///< empty between two events
    std::vector<chain::Attestation> unsent_;
    std::optional<Instant> send_at_;
    bool is_signing_ = false;         ///< a device
    std::optional<Height> disputed_;  ///< the newest such block; it may be certified by now
    Instant next_repeat_;
    NodeId last_queried_;    ///< for certificates
    Height head_at_repeat_;  ///< blocks up to here have waited for a full interval
};

}  // namespace holdfast::node
