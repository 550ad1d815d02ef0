// Most copies are whole, because others are refused at once.
#include "sim/private/inbox_spammer.h"

namespace holdfast::sim {
namespace {

constexpr uint64_t posts_every_us = 1'500'000;
constexpr size_t calls_at_once_max = 4;

}  // namespace

InboxSpammer::InboxSpammer(Run& shared, const InboxHistory& history)
    : shared_(shared), history_(history), random_(draw(shared.plan().seed, "strangers")) {}

void InboxSpammer::start(std::function<bool()> is_on) {
    is_on_ = std::move(is_on);
    post();
}

void InboxSpammer::post() {
    if (!is_on_()) return;
    const uint64_t caller = mover_number(random_.below(movers));
    Bytes data = made_up();
    const uint64_t gas = 40'000 + 40 * data.size(), inbox = random_.between(1, 2);
    if (shared_.takes_calls() && shared_.clients().waiting_of(caller) < calls_at_once_max)
        shared_.clients().call(
            caller, {.to = inbox_address(inbox), .value = {}, .data = std::move(data), .gas = gas});
    const Duration after = from_us(1 + exponential(random_, posts_every_us));
    shared_.schedule().at(shared_.now() + after, random_.next(), [this] { post(); });
}

Bytes InboxSpammer::made_up() {
    if (!history_.all().empty() && random_.chance(3, 4)) {
        const auto& all = history_.all();
        Bytes copy =
            all[random_.chance(1, 2) ? all.size() - 1 : random_.below(all.size())].post.data;
        if (random_.chance(1, 3))
            copy[random_.below(copy.size())] ^= static_cast<uint8_t>(1U << random_.below(8));
        if (random_.chance(1, 6)) copy.resize(random_.between(1, copy.size()));
        return copy;
    }
    Bytes garbage(random_.between(1, 300));
    for (uint8_t& byte : garbage) byte = static_cast<uint8_t>(random_.next());
    if (garbage.size() > 2 && random_.chance(2, 3)) {  // as a post begins
        garbage[0] = 1;
        garbage[1] = static_cast<uint8_t>(random_.below(3));
    }
    return garbage;
}

}  // namespace holdfast::sim
