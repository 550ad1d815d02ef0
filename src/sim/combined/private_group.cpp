// The nodes and their group clients. What their operators do is in private_operators.cpp.
#include "sim/combined/private_group.h"

#include <algorithm>

#include <fmt/format.h>

#include "chain/members/recovery_restart.h"
#include "ledger/recovery/recoveries.h"
#include "private/group/errors.h"
#include "private/group/member_state.h"
#include "sim/private/member_setup.h"

namespace holdfast::sim {

PrivateGroup::PrivateGroup(const Setup& setup)
    : site_(setup.site),
      operator_actions_(setup.operator_actions),
      promises_(setup.promises),
      shared_(setup.shared),
      shared_promises_(setup.shared_promises),
      script_(setup.script),
      auditor_(shared_, script_) {
    for (const auto& [id, machine] : site_.cluster().machines()) {
        choose_host(id, members_[id]);
        machine->store_disk().flush_after(group::needs_sync);
    }
    RunContext& context = site_.cluster().context();
    context.elsewhere = [this](Machine& from, NodeId to, const Buffer& message) {
        take_message(from, to, message);
    };
    context.may_sign = [this](const Machine& machine) { return !needs_restart(machine.id()); };
    site_.may_start = [this](NodeId id) { return !members_.at(id).stopped_until; };
    site_.serves = [this](NodeId id) { return !are_clients_paused_ && !members_.at(id).unsent; };
    site_.on_block.emplace_back(
        [this](NodeId node, const ledger::Executed& executed) { take_block(node, executed); });
    inbox_.read(shared_.newest());
    shared_.on_block.emplace_back([this](NodeId node, const ledger::Executed&) {
        inbox_.read(ledger::reader_at_head(shared_.machine(node).store_disk()));
    });
    shared_.on_going_back.emplace_back([this](Height last) { discard_posts(last); });
    script_.every(200ms, [this] { operate(); });
}

// A backup can be of blocks that an earlier restart had discarded. Their posts are back then.
void PrivateGroup::discard_posts(Height last) {
    const ledger::LedgerView reader = shared_.newest();
    rolled_back_to_ = last;
    while (!inbox_.block(last.value) || inbox_.block(last.value)->hash != reader.block_hash(last))
        last = last.previous();
    auto discarded = inbox_.forget_after(last);
    for (InboxHistory::Entry& one : discarded) discarded_posts_.insert(std::move(one.post.data));
    const bool is_restart = chain::is_restart(ledger::recoveries(reader.view()).back());
    for (auto& [id, member] : members_) {
        member.must_stop |= is_restart && records_in(member.records).recoveries().has_value();
        member.may_stop |= is_restart || !discarded.empty() ||
                           (member.approvals && member.approvals->has_just_restarted());
    }
    const size_t kept = inbox_.all().size();
    inbox_.read(reader);
    for (const InboxHistory::Entry& one : std::span(inbox_.all()).subspan(kept))
        discarded_posts_.erase(one.post.data);
    rolled_back_at_ = script_.now();
}

bool PrivateGroup::needs_restart(NodeId id) const {
    const auto& loss = members_.at(id).loss;
    return loss && !loss->is_settled_by(ledger::recoveries(site_.machine(id).store_disk()));
}

void PrivateGroup::take_message(Machine& from, NodeId to, const Buffer& message) {
    Member& member = members_.at(from.id());
    if (std::exchange(member.boot, from.boots()) != from.boots()) start_client(from, member);
    member.thread->take(to, message);
}

// A process cannot be ended within its own event.
void PrivateGroup::start_client(Machine& machine, Member& member) {
    const NodeId id = machine.id();
    StoreDisk& store = machine.store_disk();
    member.approved = {};
    member.approvals =
        std::make_shared<group::Approvals>([&store] { return ledger::reader_at_head(store); });
    group::GroupClient::Setup client = client_setup_of(machine, site_.genesis(), script_.random());
    client.records = records_in(member.records);
    client.sync_blocks = [&store] { store.flush(); };
    client.approvals = member.approvals;
    client.awaits_operator = needs_restart(id) && member.unsent;
    member.thread = std::make_shared<GroupClientThread>(
        script_.schedule(), machine, std::move(client), view_through(id, member.hosts));
    const auto end_process = [this, &machine, boot = member.boot](std::function<void()> then) {
        script_.after({}, [this, &machine, boot, then = std::move(then)] {
            if (!machine.up() || machine.boots() != boot) return;
            site_.stop(machine.id(), CrashCause::killed, {});
            then();
        });
    };
    member.thread->on_stop = [this, id, &member, end_process](const Error& why) {
        if (why.code != group::errc::rolled_back)
            script_.violate("stopped", fmt::format("private node {}: {}", id, describe(why)));
        if (!member.may_stop)
            script_.violate("went-back", fmt::format("private node {} stops for nothing", id));
        end_process(
            [this, &member] { member.stopped_until = script_.now() + script_.a_while(100ms, 2s); });
    };
    member.thread->on_restart = [this, &machine, end_process](const chain::Recoveries& all) {
        end_process([this, &machine, all] {
            script_.note(fmt::format("private node {} restarts after block {}", machine.id(),
                                     all.back().height));
            const Status done =
                machine.apply_recovery({.recoveries = all}, journal::JoinMode::newborn);
            if (!done) script_.violate("restart", "private: " + describe(done.error()));
        });
    };
}

SharedView::Setup PrivateGroup::view_through(NodeId id, const std::vector<NodeId>& hosts) {
    return {.shared = {.machine = [this](NodeId node) -> Machine& { return shared_.machine(node); },
                       .schedule = script_.schedule(),
                       .is_healed = [] { return true; },
                       .visit = [](Duration, const auto& action) { action(); },
                       .sign =
                           [this](uint64_t payer, uint64_t nonce, const ContractCall& call) {
                               return shared_.sign(payer, nonce, call, shared_.newest());
                           },
                       .has_block =
                           [this, id](const Machine& host, uint64_t block, bool for_keys) {
                               return has_block(id, host, block, for_keys);
                           }},
            .history = inbox_,
            .inbox = site_.genesis().hosted.inbox,
            .payer = reporter_number(id),
            .nodes = hosts,
            .random = Random(script_.random().next()),
            .now = [this] { return script_.now(); },
            .is_cut_off = [] { return false; },
            .sends = [](const Bytes&, uint64_t) {}};
}

// A node fetches blocks from the archive when a client asks for them.
bool PrivateGroup::has_block(NodeId id, const Machine& host, uint64_t block, bool for_keys) {
    const bool is_archived = shared_.uses(Aspect::archive) &&
                             (!shared_.uses(Aspect::pruning) || host.keeps_all_blocks());
    if (is_archived || ledger::reader_at_head(host.store_disk()).lowest_block().value <= block)
        return true;
    members_.at(id).needs_old_blocks = true;
    const ledger::LedgerView own = ledger::reader_at_head(site_.machine(id).store_disk());
    const auto checkpoint = group::stored_checkpoint(own, own.head());
    if (!for_keys && checkpoint && block < checkpoint->place.block)
        script_.violate(
            "old-blocks",
            fmt::format("private node {} has read up to block {}, and asks for block {}", id,
                        checkpoint->place.block, block));
    return false;
}

void PrivateGroup::take_block(NodeId node, const ledger::Executed& executed) {
    for (const auto& transaction : executed.block.transactions)
        acknowledged_[transaction->hash].insert(node);
    const Height height = executed.block.header.number;
    const ledger::LedgerView reader = ledger::reader_at_head(site_.machine(node).store_disk());
    const auto checkpoint = group::stored_checkpoint(reader, height);
    const auto block = checkpoint ? inbox_.block(checkpoint->place.block) : std::nullopt;
    if (!block || block->hash != checkpoint->block_hash) return;
    if (members_.at(node).must_stop && block->number > rolled_back_to_.value)
        script_.violate("went-back", fmt::format("private node {} misses a restart", node));
    const auto rules = group::rules_after(reader, height.previous());
    if (!rules || !rules->binds_posts_to_restarts()) return;
    const auto& all = inbox_.all();
    const auto entry = std::ranges::lower_bound(
        all, checkpoint->place, {}, [](const InboxHistory::Entry& it) { return it.post.place(); });
    if (entry != all.end() && discarded_posts_.contains(entry->post.data))
        script_.violate("discarded-post",
                        fmt::format("private node {} takes one for block {}", node, height));
}

/// The newest of its blocks for which another node has its signature.
Height PrivateGroup::signed_by(NodeId id) const {
    const ledger::LedgerView own = ledger::reader_at_head(site_.machine(id).store_disk());
    Height newest;
    for (const auto& [other, machine] : site_.cluster().machines()) {
        const ledger::LedgerView reader = ledger::reader_at_head(machine->store_disk());
        const auto certificate = reader.certificate(reader.certified());
        if (other == id || !certificate ||
            own.block_hash(certificate->height) != certificate->block_hash)
            continue;
        if (std::ranges::any_of(certificate->signatures,
                                [id](const auto& one) { return one.first == id; }))
            newest = std::max(newest, certificate->height);
    }
    return newest;
}

// A new store can have blocks that were signed from the old one.
void PrivateGroup::cut_power() {
    auditor_.restart();
    for (const auto& [id, member] : members_) {
        const Height promised = member.has_first_store ? signed_by(id) : Height{};
        site_.stop(id, CrashCause::power_lost, script_.a_while(1ms, 1500ms));
        if (ledger::reader_at_head(site_.machine(id).store_disk()).head() < promised)
            script_.violate("signed-unsynced",
                            fmt::format("private node {} has lost block {}", id, promised));
    }
}

void PrivateGroup::lose_folder(NodeId id) {
    promises_.read_certificates();
    site_.lose_disk(id);
    Member& member = members_.at(id);
    member.records.clear();
    member.loss.reset();
    member.has_first_store = false;
    member.stopped_until = script_.now() + script_.a_while(100ms, 2s);
    for (auto& [hash, nodes] : acknowledged_) nodes.erase(id);
}

// A node notices within a round of its group client, once a node of the shared ledger answers.
bool PrivateGroup::is_settled() const {
    constexpr Duration to_notice = 3s;
    return script_.now() > rolled_back_at_ + to_notice &&
           std::ranges::none_of(site_.members(), [this](NodeId id) {
               const Member& member = members_.at(id);
               return member.stopped_until || member.unsent || needs_restart(id);
           });
}

std::string PrivateGroup::picture() const {
    std::string text;
    for (const auto& [id, member] : members_)
        text += fmt::format(" member {}{}{}{};", id, member.stopped_until ? " has stopped" : "",
                            needs_restart(id) ? " needs a restart" : "",
                            member.unsent ? " has not sent again" : "");
    return text;
}

void PrivateGroup::check_acknowledged() {
    const ledger::LedgerView reader = site_.newest();
    for (const auto& [hash, nodes] : acknowledged_)
        if (!nodes.empty() && !reader.place_of(hash))
            return script_.violate(
                "acknowledged", fmt::format("private node {} has executed {}, which is gone, and "
                                            "was not listed as lost",
                                            *nodes.begin(), to_hex0x(hash.view())));
}

}  // namespace holdfast::sim
