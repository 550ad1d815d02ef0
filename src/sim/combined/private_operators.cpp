// The steps of `holdfast private again`, and of `--send`. tests/functional/combinations.test.mjs
// runs the real commands.
#include <algorithm>

#include <fmt/format.h>

#include "chain/genesis/genesis_encoding.h"
#include "ledger/contracts/links/links.h"
#include "ledger/queries/link_proof.h"
#include "ledger/recovery/recoveries.h"
#include "ledger/validators_slots.h"
#include "private/sealing/key_layout.h"
#include "sim/combined/link_steps.h"
#include "sim/combined/private_group.h"
#include "sim/private/member_setup.h"

namespace holdfast::sim {

void PrivateGroup::operate() {
    found();
    auditor_.read();
    const std::vector<NodeId> present = site_.members();
    are_clients_paused_ = false;
    for (auto& [id, member] : members_) {
        choose_host(id, member);
        if (member.stopped_until && script_.now() >= *member.stopped_until)
            restart_private(id, member);
        const Machine& node = site_.machine(id);
        if (!node.up() || member.boot != node.boots()) continue;
        keep_payer_here(id);
        if (script_.now() < member.sends_from || std::ranges::count(present, id) == 0) continue;
        // A new block voids the approvals.
        are_clients_paused_ = are_clients_paused_ || needs_restart(id);
        if (!member.thread->client().is_all_read()) continue;
        approve_restart(id, member);
        if (member.unsent && !needs_restart(id)) resend_lost(id, member);
    }
}

// Its own node there, until it needs blocks that only node 1 still has.
void PrivateGroup::choose_host(NodeId id, Member& member) {
    const std::vector<NodeId> all = shared_.members();
    if (all.empty()) return;
    member.hosts = {member.needs_old_blocks ? NodeId(1) : all[(id.value - 1) % all.size()]};
}

// Among parts, only an account's home takes its posts.
void PrivateGroup::keep_payer_here(NodeId id) {
    if (script_.random().chance(1, 4)) choose_home(shared_, shared_, reporter_number(id));
}

// Also if the shared ledger has lost the first post.
void PrivateGroup::found() {
    constexpr NodeId founder(1);
    const bool has_post = std::ranges::any_of(inbox_.all(), [](const InboxHistory::Entry& it) {
        const auto layout = sealing::read_key_post(it.post.data);
        return layout && layout->facts.height == Height{};
    });
    if (has_post || script_.now() < found_at_) return;
    found_at_ = script_.now() + 2s;
    keep_payer_here(founder);
    SharedView view(view_through(founder, members_.at(founder).hosts));
    if (const auto nonce = view.next_nonce())
        std::ignore = view.send(*nonce, first_key_post(site_.genesis(), script_.random()));
}

void PrivateGroup::restart_private(NodeId id, Member& member) {
    if (shared_.newest().head() < shared_promises_.height()) return;
    const std::vector<NodeId> hosts{shared_.newest_node()};
    SharedView view(view_through(id, hosts));
    if (!view.newest(false)) return;
    const auto recoveries = view.recoveries().value();
    StoreDisk& store = site_.machine(id).store_disk();
    const ledger::LedgerView old = ledger::reader_at_head(store);
    auto damage = group::find_damage(old, id, records_in(member.records), view, recoveries);
    if (!damage) return;
    script_.note(fmt::format("private member {} keeps {} of {} blocks{}", id, damage->kept,
                             old.head(), damage->loss ? ", and needs a restart" : ""));
    if (damage->loss) {
        damage->loss->was_linked =
            ledger::read_link(ledger::links_slots(old), shared_.id()).has_value();
        if (member.loss) damage->loss->include(*member.loss);
        member.loss = damage->loss;
        for (const auto& transaction : damage->transactions) acknowledged_.erase(transaction->hash);
        if (member.unsent) std::ranges::move(*member.unsent, back_inserter(damage->transactions));
        member.unsent = std::move(damage->transactions);
    }
    if (damage->needs_new_store) {
        promises_.read_certificates();
        auto next = std::make_shared<env::MemoryStore>();
        ledger::Ledger::create(*next, site_.genesis()).value();
        if (group::copy_kept_blocks(old, damage->kept, site_.genesis(), *next).value())
            return script_.violate("acknowledged", "a kept private block has another hash");
        const auto key_posts = group::kept_key_posts(old, damage->kept, records_in(member.records));
        member.records.clear();
        for (const group::Post& post : key_posts)
            records_in(member.records).keep_key_post(post).value();
        store.restore(std::move(next));
        member.has_first_store = false;
    }
    records_in(member.records).keep_recoveries(recoveries).value();
    member.stopped_until.reset();
    member.must_stop = member.may_stop = false;
    member.sends_from = script_.now() + script_.a_while({}, 2s);
}

// A member that has lost nothing approves if another one asks for it, or if `doctor` does.
void PrivateGroup::approve_restart(NodeId id, Member& member) {
    Machine& node = site_.machine(id);
    const Height head = node.node()->head();
    if (!member.approvals->has_unsigned_change()) member.all_signed_at = script_.now();
    const bool is_unsigned = script_.now() > member.all_signed_at + 30s;
    if (!needs_restart(id) && !member.approvals->are_open(head) && !is_unsigned) return;
    if (head == Height{}) return site_.call_links(ledger::encode_claim({}), &node);
    const auto plan = member.approvals->plan(member.thread->client().shared_restart());
    if (!plan || std::exchange(member.approved, plan->name()) == plan->name()) return;
    const auto signature =
        crypto::sign(chain::digest_of_text(plan->text()), secret_key(operator_number(id)));
    member.thread->client().on_approval(group::encode_restart_approval(*plan, signature.value()));
}

bool PrivateGroup::follows_shared_ledger(Machine& node, const group::Loss* loss) {
    const ledger::LedgerView own = ledger::reader_at_head(node.store_disk());
    const ledger::LedgerView shared = shared_.newest();
    const auto link = ledger::read_link(ledger::links_slots(own), shared_.id());
    if (!link && (loss == nullptr || !loss->was_linked)) return true;
    if (link && link->instance == ledger::newest_instance(shared.view(), shared_.id())) return true;
    if (!script_.random().chance(1, 3)) return false;
    if (!link) {
        site_.call_links(ledger::encode_admit(chain::encode_genesis(shared_.genesis()), {}), &node);
    } else if (reopen_link(site_, shared_, &node)) {
        operator_actions_.vote_for_rules(&node);
    } else if (const auto steps =
                   ledger::member_steps_from(ledger::steps_in(shared), link->height, link->members);
               steps && !steps->empty()) {
        site_.call_links(ledger::encode_follow(shared_.id(), steps->front().step), &node);
    }
    return false;
}

void PrivateGroup::resend_lost(NodeId id, Member& member) {
    Machine& node = site_.machine(id);
    if (!follows_shared_ledger(node, member.loss ? &*member.loss : nullptr)) return;
    script_.note(fmt::format("private member {} sends {} again", id, member.unsent->size()));
    for (const auto& transaction : *member.unsent) site_.submit(transaction, &node);
    member.unsent.reset();
    member.loss.reset();
}

}  // namespace holdfast::sim
