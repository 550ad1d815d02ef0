// Users who pay between the ledgers. They are dishonest: they keep every proof and every call that
// they see, and send them again at any time.
#pragma once

#include <deque>

#include "chain/bundle.h"
#include "chain/proofs/storage_proof.h"
#include "sim/combined/site.h"

namespace holdfast::sim {

/// With these calls of the links contract, money arrives.
bool can_pay(ByteView data);

class Users {
  public:
    struct Offer {
        chain::Bundle bundle;
        std::map<Hash32, std::vector<chain::StorageProof>> proofs;  ///< by ledger, the oldest first
    };

    /// All must outlive it.
    Users(std::vector<LedgerSite*> sites, Script& script);
    Users(const Users&) = delete;
    Users& operator=(const Users&) = delete;

    /// No new payments, and no more replays.
    void stop_faults() { is_healed_ = true; }
    /// Sends each call again with which money can arrive. It lets the script wait.
    void replay_all();
    /// Some senders' transactions, in their order. The first can be left out, so the others wait.
    void resend_lost(LedgerSite& site, const std::vector<ledger::TransactionPtr>& discarded);

    [[nodiscard]] uint64_t any_user();
    /// Each payer agrees, and the first one begins.
    Offer& begin(std::vector<chain::Move> moves);
    /// Of so much that other payments cannot hide its loss.
    Offer& offer_exchange(LedgerSite& coordinator, LedgerSite& other,
                          const std::optional<chain::Move>& token);
    void keep_proofs(Offer& offer);
    void cancel(const Offer& offer);
    /// With the proof that `other` holds it.
    void vote_with_old_proof(const Offer& offer, const LedgerSite& other);

  private:
    [[nodiscard]] LedgerSite& site_named(const Hash32& id) const;
    [[nodiscard]] chain::Move drawn_move(const LedgerSite& from, const LedgerSite& to);
    void pay();
    void pay_within();
    void replay();
    void replay_steps(Offer& offer);
    void remember(const LedgerSite& site, const ledger::Executed& executed);

    std::vector<LedgerSite*> sites_;
    std::vector<LedgerSite*> homes_;  ///< with their own money
    Script& script_;
    std::deque<Offer> offers_;
    std::map<Hash32, std::set<Bytes>> calls_;  ///< of the links contract with a proof, by ledger
    bool is_healed_ = false;
};

}  // namespace holdfast::sim
