// The books of a ledger after one block, from a server that needs no trust. The hash of genesis
// proves the block, the block each slot, and a bundle's name its moves.
#pragma once

#include <memory>

#include "app/client/rpc_client.h"
#include "chain/proofs/proof.h"
#include "links/books.h"

namespace holdfast::app {

class ProvenBooks final : public links::Books {
  public:
    /// `client` outlives the result. Errors, also of all other calls: rpc.*, chain::errc::proof_*,
    /// and those of certificates.
    static Result<std::unique_ptr<ProvenBooks>> open(std::string name, RpcClient& client,
                                                     const Hash32& genesis, Height height);

    [[nodiscard]] const chain::Proven& block() const { return block_; }
    [[nodiscard]] const chain::Genesis& genesis() const { return proof_.genesis; }
    [[nodiscard]] chain::RuleSet rules() const { return extra_.next_rules; }
    /// Whether the members and the restart that `other` has followed are in this block's history.
    /// If not, the block is outdated, discarded or forged, or the link is closed.
    Result<bool> has_history_known_to(Books& other) const;

    [[nodiscard]] const std::string& name() const override { return name_; }
    [[nodiscard]] const Hash32& ledger() const override { return ledger_; }
    Result<Bytes> encoded_genesis() override;
    Result<bool> has_gone_back() override { return !block_.recoveries.empty(); }
    Result<std::vector<U256>> slots(std::span<const Hash32> keys) override;
    Result<U256> contract_balance() override { return balance_; }
    /// Without those whose moves the server does not show.
    Result<std::map<Hash32, chain::Bundle>> open_bundles(
        const std::function<bool(const Hash32&)>& is_known) override;
    Result<std::vector<ledger::BundlePart>> parts(const std::vector<Hash32>& bundles) override;

  private:
    ProvenBooks(std::string name, RpcClient& client, const Hash32& genesis)
        : name_(std::move(name)), client_(client), ledger_(genesis) {}

    Status prove_slots(std::span<const Hash32> keys);
    Result<std::map<Hash32, chain::Bundle>> fetch_open_bundles();
    Result<std::optional<chain::Bundle>> logged_bundle(const Hash32& bundle);

    std::string name_;
    RpcClient& client_;
    Hash32 ledger_;
    chain::Proof proof_;  ///< of the contract's account
    chain::Proven block_;
    chain::Extra extra_;
    U256 balance_;
    std::map<Hash32, U256> slots_;
    std::optional<std::map<Hash32, chain::Bundle>> open_;
};

}  // namespace holdfast::app
