// The thread waits for one request after another, so each makes its round longer.
#include "sim/private/group_client_thread.h"

#include <algorithm>

#include "chain/members/recovery.h"
#include "ledger/recovery/recoveries.h"
#include "ledger/senders.h"
#include "mempool/mempool.h"
#include "node/shared/messages.h"
#include "private/group/errors.h"

namespace holdfast::sim {
namespace {

constexpr Duration request_timeout = 5s;
/// The group client asks for a confirmation if the newest block is older than a minute. Then it has
/// one.
constexpr uint64_t may_be_old_s = 50;

}  // namespace

GroupClientThread::GroupClientThread(Schedule& schedule, Machine& machine,
                                     group::GroupClient::Setup client, SharedView::Setup shared)
    : schedule_(schedule),
      machine_(machine),
      boot_(machine.boots()),
      shared_(std::move(shared)),
      client_(std::move(client), shared_) {}

Duration GroupClientThread::now() const {
    return schedule_.now();
}

void GroupClientThread::at(Duration when, std::function<void(GroupClientThread&)> action) {
    machine_.handle_at(when, [self = weak_from_this(), action = std::move(action)] {
        if (const auto it = self.lock()) action(*it);
    });
}

void GroupClientThread::take(NodeId to, const Buffer& message) {
    if (to != private_engine::shared_ledger) {
        if (node::is_worth_a_post(*message)) outgoing_.push_back(message);
        return wake(50ms);
    }
    const auto wrapped = node::decode_message(*message);
    auto outgoing =
        private_engine::decode_to_shared(std::get<node::EngineMessage>(wrapped.value()).bytes);
    from_engine_.push_back(std::move(outgoing.value()));
    wake(10us);
}

void GroupClientThread::wake(Duration after) {
    if (is_waiting_) return;
    const Duration when = std::max(busy_until_, now() + after);
    if (next_ && *next_ <= when) return;
    next_ = when;
    at(when, [when](GroupClientThread& it) {
        if (it.next_ == when) it.begin();
    });
}

void GroupClientThread::begin() {
    next_.reset();
    for (private_engine::ToShared& message : std::exchange(from_engine_, {})) {
        has_reads_ = has_reads_ || std::holds_alternative<private_engine::ReadBarrier>(message);
        client_.on_engine(std::move(message));
    }
    for (Buffer& message : std::exchange(outgoing_, {}))
        client_.queue_message(machine_.clock().now(), std::move(message));
    const uint64_t clock_s = machine_.clock().wall_millis() / 1000;
    if (has_reads_ || clock_s > shared_.newest_s() + may_be_old_s) return confirm();
    work();
}

void GroupClientThread::confirm() {
    is_waiting_ = true;
    const uint64_t query = ++query_;
    const auto proceed = [self = weak_from_this(), query](bool is_confirmed, Duration when) {
        const auto it = self.lock();
        if (!it || it->query_ != query || !it->is_waiting_) return;
        it->at(when, [query, is_confirmed](GroupClientThread& thread) {
            if (thread.query_ != query || !thread.is_waiting_) return;
            thread.is_waiting_ = false;
            thread.shared_.set_confirmed(is_confirmed);
            thread.work();
            thread.shared_.set_confirmed(false);
        });
    };
    proceed(false, now() + request_timeout);
    shared_.confirm(proceed);
}

void GroupClientThread::work() {
    const uint64_t clock_s = machine_.clock().wall_millis() / 1000;
    group::GroupClient::Round round = client_.work(machine_.clock().now(), clock_s);
    const Duration took = shared_.take_duration();
    busy_until_ = now() + took;
    for (const private_engine::FromShared& message : round.to_engine) {
        if (std::holds_alternative<private_engine::Reached>(message)) has_reads_ = false;
        const Buffer bytes = private_engine::encode(message);
        hand_over(busy_until_, private_engine::shared_ledger,
                  node::encode_message(node::EngineMessage{*bytes}));
    }
    for (const auto& [from, message] : round.messages) hand_over(busy_until_, from, message);
    if (round.restarts && on_restart) on_restart(*round.restarts);
    if (round.stop && on_stop)
        on_stop(*round.stop);
    else if (round.stop)
        at(busy_until_,
           [why = *round.stop](GroupClientThread& it) { it.machine_.node()->stop(why); });
    wake(from_engine_.empty() ? took + round.pause : took);
}

void GroupClientThread::hand_over(Duration when, NodeId from, const Buffer& message) {
    schedule_.at(when, 0, [&machine = machine_, boot = boot_, from, message] {
        if (machine.up() && machine.boots() == boot) machine.on_message(from, message);
    });
}

// What app/private/shared_node.cpp does by JSON-RPC.

namespace {

constexpr Errc unreachable{"shared.unreachable"}, refused{"shared.refused"};
constexpr uint64_t request_mean_us = 400, late_max_us = 9'000'000;
constexpr size_t posts_at_once = 5;
constexpr uint64_t post_gas = 40'000, post_byte_gas = 40;

}  // namespace

SharedWorld world_of(Run& shared) {
    return {.machine = [&shared](NodeId id) -> Machine& { return *shared.machines().at(id); },
            .schedule = shared.schedule(),
            .is_healed = [&shared] { return shared.is_healed(); },
            .visit = [&shared](Duration now, const auto& action) { shared.visit(now, action); },
            .sign =
                [&shared](uint64_t payer, uint64_t nonce, const ContractCall& call) {
                    auto post = contract_call(payer, nonce, call);
                    shared.made(post->hash);
                    return post;
                },
            .has_block =
                [](const Machine& node, uint64_t block, bool /*for_keys*/) {
                    return ledger::reader_at_head(node.store_disk()).lowest_block().value <= block;
                }};
}

Result<Machine*> SharedView::reach() {
    took_ += from_us(1 + exponential(setup_.random, request_mean_us));
    constexpr uint64_t lost_of = 150;  // one request of so many gets no answer
    if (is_faulty_now() && setup_.random.chance(1, lost_of))
        return fail(unreachable, "no answer in time");
    const std::vector<NodeId>& nodes = setup_.nodes;
    for (size_t tries = 0; tries < nodes.size() && !setup_.is_cut_off(); ++tries) {
        Machine& node = setup_.shared.machine(nodes[used_ % nodes.size()]);
        if (node.up() && !node.paused()) return &node;
        ++used_;
    }
    return fail(unreachable, "no node of the shared ledger answers");
}

void SharedView::confirm(const Confirmed& done) {
    const auto node = reach();
    if (!node) return done(false, setup_.now());
    setup_.shared.visit(setup_.now(), [&] {
        (*node)->handle([&it = **node, done, &shared = setup_.shared.schedule] {
            it.node()->read([done, &shared](const Result<Height>& point) {
                done(point.has_value(), shared.now());
            });
        });
    });
}

Result<group::SharedBlock> SharedView::newest(bool surely) {
    const Machine& node = *TRY(reach());
    if (surely && !is_confirmed_) return fail(unreachable, "the shared ledger confirms nothing");
    setup_.history.advance();
    uint64_t number = ledger::reader_at_head(node.store_disk()).finalized().value;
    // Some blocks may be in snapshots only.
    while (!setup_.history.block(number)) --number;
    newest_ = *setup_.history.block(number);
    recoveries_.clear();
    for (const chain::Recovery& one : ledger::recoveries(node.store_disk()))
        recoveries_.push_back(
            {.name = one.name(), .height = one.height.value, .is_restart = chain::is_restart(one)});
    return newest_;
}

// No request of its own: that would change the runs of saved plans.
Result<std::vector<group::SharedRecovery>> SharedView::recoveries() {
    return recoveries_;
}

Result<std::optional<group::SharedBlock>> SharedView::block(uint64_t number) {
    const Machine& node = *TRY(reach());
    if (number > ledger::reader_at_head(node.store_disk()).finalized().value) return std::nullopt;
    return setup_.history.block(number);
}

// A block without a post needs no body: its header shows that.
Status SharedView::check_has(const Machine& node, uint64_t block, bool for_keys) const {
    const ledger::LedgerView reader = ledger::reader_at_head(node.store_disk());
    if (reader.finalized().value < block) return fail(unreachable, "its node is behind");
    if (!setup_.shared.has_block(node, block, for_keys))
        return fail(group::errc::pruned, fmt::format("its node has no block {}", block));
    return {};
}

Result<std::vector<group::Post>> SharedView::posts(const group::TxPosition& after, uint64_t upto) {
    const Machine& node = *TRY(reach());
    const auto& all = setup_.history.all();
    std::vector<group::Post> found;
    auto next = std::ranges::upper_bound(
        all, after, {}, [](const InboxHistory::Entry& it) { return it.post.place(); });
    for (; next != all.end() && next->post.block.number <= upto && found.size() < posts_at_once;
         ++next) {
        if (next->inbox != setup_.inbox) continue;
        TRY(check_has(node, next->post.block.number, false));
        found.push_back(next->post);
    }
    return found;
}

Result<uint64_t> SharedView::latest_time_s() {
    const Machine& node = *TRY(reach());
    const ledger::LedgerView reader = ledger::reader_at_head(node.store_disk());
    return reader.header(reader.head())->timestamp;
}

Result<std::vector<group::Post>> SharedView::key_posts(const group::TxPosition& after,
                                                       uint64_t upto) {
    const Machine& node = *TRY(reach());
    std::vector<group::Post> found;
    for (const auto& [post, inbox] : setup_.history.all()) {
        const bool is_key = post.data.size() > 1 && post.data[0] == 1 && post.data[1] == 1;
        if (!is_key || inbox != setup_.inbox || post.place() <= after || post.block.number > upto)
            continue;
        TRY(check_has(node, post.block.number, true));
        found.push_back(post);
    }
    return found;
}

Result<uint64_t> SharedView::next_nonce() {
    const Machine& node = *TRY(reach());
    return node.node()->pool().next_nonce(payer());
}

Result<uint64_t> SharedView::final_nonce() {
    const Machine& node = *TRY(reach());
    const ledger::LedgerView reader = ledger::reader_at_head(node.store_disk());
    if (!reader.is_final_by_work()) return reader.account_at_head(payer()).nonce;
    return TRY(reader.account(payer(), reader.final())).nonce;
}

// Whatever may have been accepted counts as sent: the inbox will show it.
Status SharedView::send(uint64_t nonce, const Bytes& honest_post) {
    const Bytes data = setup_.forges ? setup_.forges(honest_post) : honest_post;
    setup_.sends(data, newest_.number);
    const uint64_t gas = post_gas + post_byte_gas * data.size();
    const auto post = setup_.shared.sign(
        setup_.payer, nonce, {.to = setup_.inbox, .value = {}, .data = data, .gas = gas});
    const auto node = reach();
    if (!node) return {};
    if (is_faulty_now()) {
        if (setup_.random.chance(1, 12)) return {};
        if (setup_.random.chance(1, 12)) {
            const Duration late = from_us(setup_.random.below(late_max_us));
            setup_.shared.schedule.at(
                setup_.now() + late, setup_.random.next(), [&it = **node, post] {
                    it.handle([&it, post] { std::ignore = it.node()->submit(post); });
                });
            return {};
        }
    }
    return submit(**node, post);
}

// No request of its own, as `recoveries`.
Result<size_t> SharedView::post_bytes_max() {
    const Machine& node = setup_.shared.machine(setup_.nodes[used_ % setup_.nodes.size()]);
    const ledger::LedgerView reader = ledger::reader_at_head(node.store_disk());
    const uint64_t gas = ledger::read_rights_rules(ledger::rights_view(reader).rights).quota.gas;
    return gas < post_gas ? SIZE_MAX : (gas - post_gas) / post_byte_gas;
}

Status SharedView::submit(Machine& node, const ledger::TransactionPtr& post) {
    Status taken;
    setup_.shared.visit(setup_.now(),
                        [&] { node.handle([&] { taken = node.node()->submit(post); }); });
    if (taken || taken.error().code == mempool::errc::already_known) return {};
    if (taken.error().code == mempool::errc::nonce_too_low)
        return fail(group::errc::nonce_used, taken.error().detail);
    return fail(refused, describe(taken.error()));
}

}  // namespace holdfast::sim
