// The model counts the money.
#include "sim/check/links_issued.h"

#include "sim/check/checkers.h"

namespace holdfast::sim {
namespace {

using Books = std::shared_ptr<LinkedBooks>;

class LinksIssued final : public Checker {
  public:
    LinksIssued(const RunView& stage, Books books, size_t place)
        : stage_(stage), books_(std::move(books)), place_(place) {}
    [[nodiscard]] std::string_view name() const override { return "links-issued"; }

    void on_block(NodeId node, const ledger::Executed& executed) override {
        if (!books_->money.take(place_, executed, *stage_.view(node).store)) return;
        if (std::string what = books_->money.unissued(); !what.empty()) violated(std::move(what));
    }

  private:
    const RunView& stage_;
    Books books_;
    size_t place_;
};

class LinksRefused final : public Checker {
  public:
    LinksRefused(Books books, size_t place) : books_(std::move(books)), place_(place) {}
    [[nodiscard]] std::string_view name() const override { return "links-refused"; }

    void on_block(NodeId /*node*/, const ledger::Executed& executed) override {
        for (const auto& transaction : executed.block.transactions) {
            const auto refused = books_->refused.find(transaction->hash);
            if (refused == books_->refused.end() || refused->second != place_) continue;
            violated(
                fmt::format("block {} has payment {} of account {}, which was refused because "
                            "the account was on another part",
                            executed.block.header.number, to_hex(transaction->hash.view()),
                            to_hex(transaction->sender.view())));
        }
    }

  private:
    Books books_;
    size_t place_;
};

/// Runs once nothing is open.
class LinksStranded final : public Checker {
  public:
    explicit LinksStranded(Books books) : books_(std::move(books)) {}
    [[nodiscard]] std::string_view name() const override { return "links-stranded"; }

    void at_end() override {
        if (std::string what = books_->money.stranded(); !what.empty()) violated(std::move(what));
    }

  private:
    Books books_;
};

}  // namespace

std::vector<CheckerPtr> make_money_checkers(const Books& books, size_t place,
                                            const RunView& stage) {
    std::vector<CheckerPtr> all;
    all.push_back(std::make_unique<LinksIssued>(stage, books, place));
    all.push_back(std::make_unique<LinksRefused>(books, place));
    if (place == 0) all.push_back(std::make_unique<LinksStranded>(books));
    return all;
}

}  // namespace holdfast::sim
