// A ledger whose store is here: a node's own, and each one in the simulator.
#pragma once

#include "ledger/ledger_view.h"
#include "links/linked_ledger.h"

namespace holdfast::links {

/// The report of a bundle, also for the API. With proof of work and no `height`, it is about the
/// newest block that can be proven. The statement is empty for a block that is not final. Errors:
/// those of link_proof, pow_link_proof and LedgerView::slot.
Result<Report> report_on(const ledger::LedgerView& reader, const Hash32& bundle,
                         std::optional<Height> height = {});
/// The other ledgers that this one knows, as of its newest block.
std::map<Hash32, FollowStatus> followed_by(const ledger::LedgerView& reader);

struct PaidCall {
    Bytes data;  ///< for the links contract
    uint64_t gas = 0;
};

class LocalLedger : public LinkedLedger {
  public:
    struct Access {
        /// The newest state; null: it cannot be read now.
        std::function<std::optional<ledger::LedgerView>()> read;
        std::function<Result<chain::Genesis>()> whole_genesis;  ///< with its accounts
        Address payer;
        std::function<Result<std::vector<Status>>(std::vector<PaidCall>)> pay;
        std::function<Result<std::vector<bool>>(const std::vector<Address>&)> are_sending;
    };
    LocalLedger(std::string name, const chain::Genesis& genesis, Access access);

    [[nodiscard]] const std::string& name() const override { return name_; }
    [[nodiscard]] const Hash32& ledger() const override { return id_; }
    [[nodiscard]] bool is_final_by_work() const override { return !genesis_.traits().members_sign; }
    Result<std::map<Hash32, chain::Bundle>> open_bundles(
        const std::function<bool(const Hash32&)>& is_known) override;
    Result<NewBundles> new_bundles(std::optional<Height> from) override;
    Result<std::vector<Report>> reports(const std::vector<Hash32>& bundles,
                                        std::optional<Height> height) override;
    Result<std::map<Hash32, FollowStatus>> followed() override;
    Result<chain::MemberSet> members() override;
    Result<std::vector<chain::MemberStep>> member_steps(const ledger::Link& known) override;
    Result<Bytes> encoded_genesis() override;
    Result<bool> is_gas_free() override;
    Result<ConfirmingWork> confirming_work(Height height, uint64_t headers_max) override;
    Result<uint64_t> time() override;
    Result<chain::RuleSet> rules() override;
    Result<bool> has_gone_back() override;
    Result<uint64_t> decision() override;
    Result<ledger::MisplacedPage> misplaced(Height from) override;
    Result<std::vector<PlacedAccount>> accounts(const std::vector<Address>& accounts) override;
    Result<bool> has_code(const Address& account) override;
    Result<std::vector<bool>> are_sending(const std::vector<Address>& accounts) override {
        return access_.are_sending(accounts);
    }
    Result<std::vector<U256>> slots(std::span<const Hash32> keys) override;
    [[nodiscard]] std::optional<Address> sender() const override { return access_.payer; }
    Result<std::vector<bool>> would_succeed(const std::vector<Bytes>& calls) override;
    Result<std::vector<Status>> send(const std::vector<Bytes>& calls) override;

  private:
    /// Errors: errc::no_response.
    [[nodiscard]] Result<ledger::LedgerView> read() const;

    std::string name_;
    chain::Genesis genesis_;
    Hash32 id_;
    Access access_;
};

}  // namespace holdfast::links
