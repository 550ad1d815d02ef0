// Clients see one ledger: an answer is never below an answer that was given before its call, and a
// read returns the balance that its account had at that height.
#include "sim/check/linearizability.h"

#include <fmt/format.h>

#include "sim/check/checkers.h"
#include "sim/plan/fixture.h"

namespace holdfast::sim {
namespace {

class Linearizability final : public Checker {
  public:
    explicit Linearizability(const Models& models)
        : interpreter_(models.interpreter), reads_may_lag_(models.stage.plan().is_pow()) {}
    [[nodiscard]] std::string_view name() const override { return "linearizability"; }

    void on_call(const Call& call) override { witness_.on_call(call.id); }
    void on_response(const Call& call, const CallResponse& response) override {
        const bool read = call.kind == OperationKind::read;
        const auto floor =
            read && reads_may_lag_ ? std::nullopt : witness_.on_response(call.id, response.height);
        if (floor)
            violated(fmt::format(
                "{} {} is answered as of block {}, and {} was answered before it was asked",
                read ? "read" : "transfer", call.id, response.height, *floor));
        if (!read) return;
        open_.emplace(response.height, Open{call.id, call.account, response.balance});
        check_open();
    }
    // A block may be reported after the answer that depends on it.
    void on_block(NodeId /*node*/, const ledger::Executed& /*executed*/) override {
        if (!open_.empty()) check_open();
    }
    void at_end() override {
        check_open();
        for (const auto& [height, read] : open_)
            violated(fmt::format("read {} is answered as of block {}, which no node executed",
                                 read.id, height));
        open_.clear();
    }

  private:
    struct Open {
        uint64_t id = 0, account = 0;
        U256 balance;
    };
    void check_open() {
        interpreter_->advance();
        while (!open_.empty()) {
            const auto [height, read] = *open_.begin();
            const auto expected = interpreter_->balance(account(read.account), height);
            if (!expected) return;
            open_.erase(open_.begin());
            if (*expected != read.balance)
                violated(fmt::format("read {} of account {} gives {}, after block {} it was {}",
                                     read.id, read.account, read.balance.to_decimal(), height,
                                     expected->to_decimal()));
        }
    }

    std::shared_ptr<Interpreter> interpreter_;
    bool reads_may_lag_;  ///< a node's final height may be behind that of others
    Witness witness_;
    std::multimap<Height, Open> open_;
};

}  // namespace

CheckerPtr make_linearizability(const Models& models) {
    return std::make_unique<Linearizability>(models);
}

}  // namespace holdfast::sim
