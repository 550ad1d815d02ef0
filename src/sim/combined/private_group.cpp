// The nodes with their group clients, their operators, and an auditor without a seat.
#include "sim/combined/private_group.h"

#include <algorithm>

#include <fmt/format.h>

#include "chain/genesis/genesis_encoding.h"
#include "chain/members/recovery.h"
#include "ledger/contracts/abi.h"
#include "ledger/contracts/links/links.h"
#include "ledger/queries/link_proof.h"
#include "ledger/queries/prove.h"
#include "ledger/recovery/recoveries.h"
#include "ledger/validators_slots.h"
#include "private/auditor/errors.h"
#include "private/group/errors.h"
#include "private/group/member_state.h"
#include "private/sealing/key_layout.h"
#include "sim/combined/link_steps.h"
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

// A node fetches blocks from the archive when a client asks for them. If node 1 has skipped blocks
// by a snapshot, its operator restores them from a backup: docs/reference/private-details.md.
bool PrivateGroup::has_block(NodeId id, const Machine& host, uint64_t block, bool for_keys) {
    const bool is_archived = shared_.uses(Aspect::archive) &&
                             (!shared_.uses(Aspect::pruning) || host.keeps_all_blocks());
    if (is_archived || ledger::reader_at_head(host.store_disk()).lowest_block().value <= block)
        return true;
    if (host.id() == LedgerSite::keeper) {
        script_.count("old post taken from a backup");
        return true;
    }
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

// Node 1 has all blocks. Node 2 can prune, lose its disk, or be left behind.

namespace {

class MachineServer final : public auditor::Server {
  public:
    MachineServer(const LedgerSite& site, NodeId id) : site_(site), id_(id) {}

    [[nodiscard]] std::string name() const override { return fmt::format("node {}", id_); }
    Result<chain::Genesis> genesis() override { return site_.genesis(); }
    Result<chain::HeadProof> head(Height after, const Hash32& instance) override {
        return ledger::prove_head(TRY(reader()), after, instance);
    }
    Result<chain::BlockRun> run(const chain::RunQuery& query) override {
        return ledger::prove_run(TRY(reader()), query);
    }

  private:
    [[nodiscard]] Result<ledger::LedgerView> reader() const {
        if (!site_.machine(id_).up()) return fail(auditor::errc::stale, "it is down");
        return ledger::reader_at_head(site_.machine(id_).store_disk());
    }

    const LedgerSite& site_;
    NodeId id_;
};

bool is_same_post(const group::Post& one, const group::Post& other) {
    return one.place() == other.place() && one.block.hash == other.block.hash &&
           one.sender == other.sender && one.nonce == other.nonce && one.data == other.data;
}

}  // namespace

AuditorReader::AuditorReader(const LedgerSite& shared, Script& script)
    : shared_(shared), script_(script) {
    restart();
}

void AuditorReader::restart() {
    ledger_.emplace(auditor::ProvenLedger::Setup{
        .genesis = shared_.id(),
        .inbox = inbox_address(1),
        .post_topic = ledger::abi::topic("holdfast private post"),
        .servers = {std::make_shared<MachineServer>(shared_, NodeId(1)),
                    std::make_shared<MachineServer>(shared_, NodeId(2))},
        .records = records_in(records_),
        .now = [this] { return Instant(script_.now()); },
        .clock_s = [this] { return clock_s(shared_); },
        .warn = [](const Error&) {}});
}

// A restart can discard a recovery that it has followed. Then its operator joins again.
void AuditorReader::read() {
    const Status done = read_new_posts();
    problem_ = done ? "" : describe(done.error());
    if (done || done.error().code != auditor::errc::other_history) return;
    script_.count("auditor joined again");
    records_.clear();
    restart();
}

Status AuditorReader::read_new_posts() {
    const uint64_t newest = TRY(ledger_->newest(false)).number;
    const auto recoveries = TRY(ledger_->recoveries());
    const Hash32 recovery = recoveries.empty() ? Hash32{} : recoveries.back().name;
    if (std::exchange(recovery_, recovery) != recovery) {
        script_.count("auditor followed a recovery or restart");
        posts_.clear();
        read_upto_ = 0;
    }
    while (read_upto_ < newest) {
        const group::TxPosition after =
            posts_.empty() ? group::TxPosition{} : posts_.back().place();
        auto found = TRY(ledger_->posts(after, newest));
        if (found.empty()) read_upto_ = newest;
        std::ranges::move(found, std::back_inserter(posts_));
    }
    return {};
}

void AuditorReader::check(const InboxHistory& inbox) {
    const size_t count = inbox.all().size();
    const auto has_all = [&] { return posts_.size() >= count; };
    if (!script_.wait(2 * auditor::Servers::passed_over_for, has_all)) {
        const StoreDisk& kept = shared_.machine(LedgerSite::keeper).store_disk();
        if (ledger::reader_at_head(kept).lowest_block().value > read_upto_ + 1)
            return script_.count("auditor lacks blocks that node 1 has skipped");
        return script_.violate("audited", fmt::format("an auditor stays at block {}: {}; {}",
                                                      read_upto_, problem_, ledger_->note()));
    }
    for (size_t i = 0; i < count; ++i)
        if (!is_same_post(posts_[i], inbox.all()[i].post))
            return script_.violate("audited", fmt::format("an auditor has another post {}", i));
    script_.count("auditor ended with all posts");
}

// The steps of `holdfast private again`, and of `--send`. tests/functional/combinations.test.mjs
// runs the real commands.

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
        if (script_.now() < member.sends_from || !std::ranges::contains(present, id)) continue;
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
    member.hosts = {member.needs_old_blocks ? LedgerSite::keeper
                                            : all[(id.value - 1) % all.size()]};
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
