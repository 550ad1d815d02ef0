// One ledger as a relayer reaches it from outside: through any of its nodes, by JSON-RPC.
#pragma once

#include <memory>

#include "app/client/contract_client.h"
#include "crypto/secp256k1.h"
#include "ledger/queries/link_proof.h"
#include "links/linked_ledger.h"

namespace holdfast::app {

namespace errc {
inline constexpr Errc links_unknown{"links.unknown"};   ///< the ledger's rules know no others yet
inline constexpr Errc ledger_unnamed{"links.unnamed"};  ///< no option says where it is
inline constexpr Errc no_bundle{"links.no_bundle"};     ///< unknown, or forgotten
inline constexpr Errc old_rules{"links.old_rules"};     ///< too old to link a private ledger
}  // namespace errc

/// What names the ledgers if no option does: "NAME=HOST:PORT", with commas between them.
inline constexpr const char* ledgers_variable = "HOLDFAST_LEDGERS";
/// The entries of that variable. Store them in the field of --ledger before the command line is
/// parsed, so that typed values replace them. CLI11's `envname` does not work for a field that
/// verbs share: it also applies the variable for the verbs that were not typed.
std::vector<std::string> ledgers_in_environment();

/// "NAME=HOST:PORT"; null: it is not.
struct LedgerEndpoint {
    std::string name, endpoint;
    std::optional<crypto::AccountKey> key = {};  ///< reads there if only readers may, and pays
    std::optional<Hash32> own_ledger = {};       ///< of the caller: others get no pass for it
    std::string reader = {};  ///< reads there if there is no `key`: see RpcClient
};
std::optional<LedgerEndpoint> parse_ledger_place(std::string_view text);

/// Errors: errc::links_unknown.
Status check_links_rules(std::string_view where, chain::RuleSet rules);

/// Whether the node ran an eth_call, and the called code failed. A node that refuses the call
/// itself gives its error a name, and a failed execution has none.
bool is_failed_execution(const CallError& error);

class LinkedNode final : public links::LinkedLedger {
  public:
    /// holdfast_home: the state of an account on this ledger.
    struct Home {
        Hash32 ledger;
        std::optional<Hash32> belongs;  ///< a gateway does not report it
        bool is_here = false;
        U256 balance;
        void read(Fields& json) {
            json("ledger", ledger)("belongs", belongs)("isHere", is_here)("balance", balance);
        }
    };
    /// holdfast_parts, which answers null unless accounts are spread over several ledgers.
    struct Parts {
        struct Part {
            Hash32 ledger;
            uint64_t weight = 0;
            void read(Fields& json) { json("ledger", ledger).quantity("weight", weight); }
        };
        uint64_t decision = 0;
        std::vector<Part> all;
        void read(Fields& json) { json.quantity("decision", decision)("parts", all); }
    };
    /// An entry of holdfast_openBundles.
    struct ListedBundle {
        Hash32 name;
        std::optional<Bytes> encoded;  ///< null in a brief list, or if the node lacks its block
        void read(Fields& json) { json("name", name)("bundle", encoded); }
    };

    /// Errors: rpc.*, errc::links_unknown.
    static Result<std::unique_ptr<LinkedNode>> connect(const LedgerEndpoint& place);

    [[nodiscard]] RpcClient& client() { return client_; }
    [[nodiscard]] const std::string& reader() const { return place_.reader; }
    CallResult<Home> home(const Address& account);
    /// Whether another ledger keeps its blocks.
    Result<bool> is_private();
    /// A node that is behind lacks payments in the same way as a ledger that has lost them. This
    /// makes one linearizable read. Proof of work has none, so there it asks nothing.
    Status confirm_newest();
    Result<chain::Recoveries> recoveries();
    /// The name of its newest restart, or else its genesis hash.
    Result<Hash32> instance();
    /// Of all open bundles. Unlike their moves, these need no old block.
    Result<std::vector<Hash32>> open_names();
    /// Null: it was not told of that ledger.
    Result<std::optional<ledger::Link>> link(const Hash32& ledger);
    /// Of another ledger's money, or a third one's.
    Result<U256> balance(const Hash32& asset, const Address& owner);
    /// See app::check_evm.
    Status check_evm(chain::Revision needed, std::string_view what);
    /// Sends `call` to the links contract, and waits for its receipt.
    Result<Executed> transact(const crypto::AccountKey& payer, Bytes call, uint64_t wait_ms);

    [[nodiscard]] const std::string& name() const override { return place_.name; }
    [[nodiscard]] const Hash32& ledger() const override { return ledger_; }
    [[nodiscard]] bool is_final_by_work() const override { return is_final_by_work_; }
    Result<std::map<Hash32, chain::Bundle>> open_bundles(
        const std::function<bool(const Hash32&)>& is_known = {}) override {
        return fetch_open_bundles(is_known);
    }
    CallResult<std::map<Hash32, chain::Bundle>> fetch_open_bundles(
        const std::function<bool(const Hash32&)>& is_known = {});
    Result<links::NewBundles> new_bundles(std::optional<Height> from) override;
    Result<std::vector<links::Report>> reports(const std::vector<Hash32>& bundles,
                                               std::optional<Height> height = {}) override;
    Result<std::map<Hash32, links::FollowStatus>> followed() override;
    Result<chain::MemberSet> members() override;
    Result<std::vector<chain::MemberStep>> member_steps(const ledger::Link& known) override;
    Result<Bytes> encoded_genesis() override;
    Result<bool> is_gas_free() override;
    Result<links::ConfirmingWork> confirming_work(Height height, uint64_t headers_max) override;
    Result<uint64_t> time() override { return time_at("latest"); }
    /// Of the newest block, or of "finalized".
    Result<uint64_t> time_at(std::string_view block);
    Result<chain::RuleSet> rules() override;
    Result<bool> has_gone_back() override;
    Result<uint64_t> decision() override;
    Result<ledger::MisplacedPage> misplaced(Height from) override;
    Result<std::vector<links::PlacedAccount>> accounts(
        const std::vector<Address>& accounts) override;
    Result<bool> has_code(const Address& account) override;
    Result<std::vector<bool>> are_sending(const std::vector<Address>& accounts) override;
    Result<std::vector<U256>> slots(std::span<const Hash32> keys) override;
    [[nodiscard]] std::optional<Address> sender() const override;
    Result<std::vector<bool>> would_succeed(const std::vector<Bytes>& calls) override;
    Result<std::vector<Status>> send(const std::vector<Bytes>& calls) override;
    /// Its changes of members and its recoveries after that block, as many as fit one answer.
    Result<std::vector<ledger::MemberStepAt>> steps_after(Height after);

  private:
    explicit LinkedNode(const LedgerEndpoint& place);

    /// As many as one answer has, from that place on. Returns how many those are, with those that
    /// cannot be read any more.
    CallResult<size_t> read_bundles(uint64_t from, std::map<Hash32, chain::Bundle>& into);

    LedgerEndpoint place_;
    RpcClient client_;
    Hash32 ledger_;
    uint64_t chain_id_ = 0;
    bool is_final_by_work_ = false;
};

}  // namespace holdfast::app
