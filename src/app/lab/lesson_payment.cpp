// An exchange over two ledgers, whose coordinator dies at the worst moment: after the other ledger
// has reserved its part. No relayer runs until then, so that moment cannot be missed.
#include <fmt/format.h>

#include "app/client/contract_client.h"
#include "app/config/development.h"
#include "app/config/keys.h"
#include "app/lab/errors.h"
#include "app/lab/lesson.h"
#include "app/links/link_service.h"
#include "base/mutex.h"
#include "ledger/contracts/links/links.h"

namespace holdfast::app {
namespace {

constexpr uint64_t alice_pays_ether = 10, bob_pays_ether = 4;
constexpr uint64_t payment_within_s = 600;
constexpr uint64_t payment_timeout_ms = 1'000, step_timeout_ms = 15'000;
constexpr std::chrono::milliseconds payment_pause{250}, proof_pause{20};

Status call_links(LinkedNode& node, const crypto::AccountKey& key, Bytes data) {
    TRY(execute(node.client(), key,
                {.to = ledger::links_address(),
                 .value = {},
                 .data = std::move(data),
                 .wait_ms = step_timeout_ms}));
    return {};
}

/// Waits until a certified block has this status, so that other ledgers can check it.
Result<links::Report> proven(LinkedNode& node, const Hash32& bundle, chain::BundleStatus status) {
    const auto end = RunLog::Clock::now() + std::chrono::milliseconds(step_timeout_ms);
    for (; RunLog::Clock::now() < end; std::this_thread::sleep_for(proof_pause)) {
        auto reports = TRY(node.reports({bundle}));
        if (reports.at(0).part.record.status == status) return reports[0];
    }
    return fail(errc::lab_failed, fmt::format("ledger {} does not certify its step", node.name()));
}

class PaymentPlot final : public LessonScript {
  public:
    PaymentPlot(World& world, const LocalCluster& deciding, const LocalCluster& other)
        : world_(world), log_(*world.log()), nodes_{deciding.nodes(), other.nodes()} {}

    Status link() {
        const auto deciding = TRY(connect(0));
        const auto other = TRY(connect(1));
        const auto first = TRY(deciding->encoded_genesis());
        const auto second = TRY(other->encoded_genesis());
        TRY(call_links(*deciding, relayer_key_, ledger::encode_admit(second, {})));
        TRY(call_links(*other, relayer_key_, ledger::encode_admit(first, {})));
        observer_ = std::jthread([this] {
            for (auto pause = payment_pause * 0; log_.wait_turn(pause); pause = payment_pause)
                for (const size_t ledger : {size_t{0}, size_t{1}}) report_balances(ledger);
        });
        return {};
    }

    Status act(const LabCommand& command) override {
        if (command.verb != LabVerb::pay || is_begun_)
            return fail(errc::lab_bad_command, "this lesson has one payment: start it again");
        const auto deciding = TRY(connect(0));
        const auto other = TRY(connect(1));
        const auto bundle = TRY(exchange(*deciding, *other));
        const Status reserved = reserve(*deciding, *other, bundle);
        if (reserved)
            for (const ClusterNode& node : nodes_[0])
                TRY(world_.fault({.verb = LabVerb::fault, .member = node.id}));
        // After a failure too, so that no money stays held.
        if (is_begun_) relayer_ = std::jthread([this, bundle] { relay_bundle(bundle); });
        return reserved;
    }

  private:
    /// Through the first member that answers.
    [[nodiscard]] Result<std::unique_ptr<LinkedNode>> connect(size_t ledger) const {
        const std::string name = ledger == 0 ? "A" : "B";
        for (const ClusterNode& node : nodes_.at(ledger)) {
            RpcClient client(node.api, payment_timeout_ms);
            if (client.call("eth_chainId"))
                return LinkedNode::connect({name, node.api, relayer_key_});
        }
        return fail(errc::lab_not_running, fmt::format("no member of ledger {} answers", name));
    }

    Result<chain::Bundle> exchange(LinkedNode& deciding, LinkedNode& other) const {
        chain::Bundle bundle;
        bundle.deadline = TRY(deciding.time()) + payment_within_s;
        const auto add = [&](const Hash32& on, const auto& from, const auto& to, uint64_t amount) {
            bundle.moves.push_back({.from_ledger = on,
                                    .from = account_of(from),
                                    .to_ledger = on,
                                    .to = account_of(to),
                                    .asset = on,
                                    .amount = ether(amount)});
        };
        add(deciding.ledger(), alice_, bob_, alice_pays_ether);
        add(other.ledger(), bob_, alice_, bob_pays_ether);
        return bundle;
    }

    Status reserve(LinkedNode& deciding, LinkedNode& other, const chain::Bundle& bundle) {
        TRY(call_links(other, bob_, ledger::encode_agree(bundle.name())));
        TRY(call_links(deciding, alice_, ledger::encode_begin(bundle)));
        is_begun_ = true;
        const auto begun = TRY(proven(deciding, bundle.name(), chain::BundleStatus::preparing));
        report_state("sent", 0);
        TRY(call_links(other, relayer_key_, ledger::encode_prepare(bundle, begun.statement)));
        TRY(proven(other, bundle.name(), chain::BundleStatus::held));
        report_state("held", 1);
        return {};
    }

    /// What `holdfast link relay` does.
    void relay_bundle(const chain::Bundle& bundle) {
        using Linked = Result<std::unique_ptr<links::LinkedLedger>>;
        links::Ledgers ledgers(
            {{.name = "A", .connect = [this]() -> Linked { return connect(0); }},
             {.name = "B", .connect = [this]() -> Linked { return connect(1); }}});
        links::Relayer relayer(ledgers);
        relayer.relay_only(bundle);
        while (log_.wait_turn(payment_pause)) {
            relayer.relay(time_now());
            const chain::BundleStatus status = relayer.status_at(bundle.moves.back().from_ledger);
            if (!ledger::is_over(status)) continue;
            return report_state(status == chain::BundleStatus::committed ? "paid" : "returned", 1);
        }
    }

    /// The balances come first, so that a page shows them with the state.
    void report_state(std::string_view state, size_t ledger) {
        report_balances(0);
        report_balances(1);
        log_.add({{"type", "fact"}, {"name", "payment"}, {"state", state}, {"ledger", ledger}},
                 "payment");
    }

    void report_balances(size_t ledger) {
        const MutexLock lock(report_mutex_);
        for (const ClusterNode& node : nodes_.at(ledger))
            if (report_balances_at(ledger, node)) return;
    }

    /// The links contract has what is held, and only one account on each ledger pays.
    Status report_balances_at(size_t ledger, const ClusterNode& node) REQUIRES(report_mutex_) {
        RpcClient client(node.api, payment_timeout_ms);
        const uint64_t height = TRY(fetch_number(client, "eth_blockNumber"));
        if (height < heights_.at(ledger)) return fail(errc::lab_failed, "this member is behind");
        std::vector<std::string> coins;
        for (const Address& account :
             {account_of(alice_), account_of(bob_), ledger::links_address()}) {
            const auto wei =
                TRY(fetch_quantity(client, "eth_getBalance",
                                   {to_hex0x(account.view()), fmt::format("{:#x}", height)}));
            coins.push_back((wei / ether(1)).to_decimal());
        }
        heights_.at(ledger) = height;
        for (const size_t owner : {size_t{0}, size_t{1}})
            log_.add({{"type", "fact"},
                      {"name", "balance"},
                      {"ledger", ledger},
                      {"account", owner == 0 ? "alice" : "bob"},
                      {"amount", coins[owner]},
                      {"held", owner == ledger ? coins[2] : "0"}},
                     fmt::format("balance {} {}", ledger, owner));
        return {};
    }

    World& world_;
    RunLog& log_;
    std::array<std::vector<ClusterNode>, 2> nodes_;
    crypto::AccountKey alice_{lab_key("alice")}, bob_{lab_key("bob")};
    crypto::AccountKey relayer_key_{development_accounts().back().key};
    bool is_begun_ = false;
    Mutex report_mutex_;  ///< also guards the order of the events
    std::array<uint64_t, 2> heights_
        GUARDED_BY(report_mutex_){};  ///< of the balances that were reported last
    std::jthread observer_, relayer_;
};

}  // namespace

Result<std::unique_ptr<LessonScript>> payment_plot(World& world, const LocalCluster& deciding,
                                                   const LocalCluster& other) {
    auto plot = std::make_unique<PaymentPlot>(world, deciding, other);
    TRY(plot->link());
    return plot;
}

}  // namespace holdfast::app
