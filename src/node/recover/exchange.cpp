// The participant's peers, its report, and the end of the exchange. Each tick derives the progress
// again from the reports, so a lost or repeated message needs no care.
#include "node/recover/exchange.h"

#include "base/overload.h"
#include "ledger/queries/followers.h"
#include "ledger/recovery/recoveries.h"
#include "node/engines/engines.h"
#include "node/members/observing.h"
#include "node/members/peers.h"
#include "node/shared/engine_view.h"

namespace holdfast::node {
namespace {

constexpr Duration report_interval = 1s;
/// How long a participant with an outcome waits for the others to have theirs.
constexpr Duration leave_timeout = 5s;
constexpr size_t strangers_max = 16;
/// A request for blocks from here on gets none, but shows that a node runs, and its head.
constexpr Height beyond_all_blocks{uint64_t{1} << 62};

}  // namespace

RecoveryExchange::RecoveryExchange(ExchangeConfig config, ExchangePorts ports,
                                   chain::Genesis genesis)
    : config_(std::move(config)),
      ports_(std::move(ports)),
      genesis_(std::move(genesis)),
      attachments_(ports_.outside.transport, ports_.outside.clock),
      opened_at_(now()),
      plan_at_(opened_at_ + std::max(first_contact_time, config_.stranger_time)) {}

Result<std::unique_ptr<RecoveryExchange>> RecoveryExchange::open(ExchangeConfig config,
                                                                 ExchangePorts ports,
                                                                 const chain::Genesis& genesis) {
    std::unique_ptr<RecoveryExchange> it(
        new RecoveryExchange(std::move(config), std::move(ports), genesis));
    RecoveryExchange& self = *it;
    const auto may_take_snapshot = [&self] {
        if (self.config_.may_take_snapshot || self.reader().head() == self.reader().first())
            return true;
        self.end(NeedsSnapshot{});
        return false;
    };
    const auto recovered = [&self](const chain::Recoveries& all) { self.follow(all); };
    self.fetch_ =
        TRY(CertifiedFetch::open(self.config_.self, self.ports_.outside, genesis,
                                 {.may_take_snapshot = may_take_snapshot,
                                  .keeps_votes = [&self] { return self.own_.keeps_votes; },
                                  .recovered = recovered,
                                  .stop = [&self](const Error& why) { self.end(why); }}));
    Report& own = self.own_;
    own.run = self.config_.run;
    own.number = self.config_.record.number;
    own.journals = self.attachments_.add(encode_journals(self.config_.journals));
    own.has_unread_journal = self.config_.has_unread_journal;
    own.has_damaged_copy = self.config_.has_damaged_copy;
    for (const crypto::VotingKey& key : self.config_.voting_keys)
        own.voting_keys.push_back(key.public_key());
    own.address = self.config_.address;
    own.lost = self.config_.lost;
    own.without = self.config_.without;
    if (self.config_.record.plan) self.attachments_.add(encode_blocks(self.config_.record.blocks));
    self.describe_own_copy();
    self.update_peers();
    return it;
}

ledger::LedgerView RecoveryExchange::reader() const {
    return ledger::reader_at_head(ports_.outside.store);
}

// ---------------------------------------------------------------------------------------- input

void RecoveryExchange::on_message(NodeId from, const Buffer& bytes) {
    const auto known = sources_.find(from);
    auto message = decode_message(*bytes);
    if (known == sources_.end() || !message) return;
    Source& source = known->second;
    if (const auto* wrapped = std::get_if<RecoveryMessage>(&*message)) {
        auto content = decode_exchange_message(wrapped->bytes);
        if (!content || source.is_observer) return;
        return std::visit(
            Overload{[&](Report& it) { on_report(from, source, std::move(it)); },
                     [&](AttachmentRequest& it) { attachments_.on_request(from, it); },
                     [&](AttachmentPart& it) { attachments_.on_part(from, it); }},
            *content);
    }
    if (source.is_stranger && Peers::is_request(*message)) return;
    if (const auto* reply = std::get_if<BlocksReply>(&*message); reply && !report_of(from)) {
        if (!source.replied_at && source.is_member)
            first_running_head_ = std::max(first_running_head_, reply->head);
        source.replied_at = now();
        source.head = reply->head;
        fetch_->on_claim(from, reply->head, false);
    }
    fetch_->on_message(from, *message);
}

void RecoveryExchange::on_report(NodeId from, Source& source, Report report) {
    if (source.report && source.report->run == report.run && source.report->serial >= report.serial)
        return;
    if (!report_of(from)) report_again_at_ = now();
    if (source.report && source.report->run != report.run && source.is_obstructing &&
        std::exchange(source.has_another_chance, false)) {
        source.is_obstructing = false;
        source.differs_since.reset();
    }
    fetch_->on_claim(from, report.certified, true);
    source.report = std::move(report);
    source.reported_at = now();
    source.replied_at.reset();
}

// A node that has started with the plan brings its approvals in its greeting.
void RecoveryExchange::on_recovery_notice(NodeId from, ByteView recoveries) {
    if (outcome_) return;
    const auto all = chain::decode_recoveries(recoveries);
    const size_t known = ledger::recoveries(ports_.outside.store).size();
    if (all && all->size() > known && (*all)[known].name() == plan_name() &&
        is_approved((*all)[known]))
        return follow_approved((*all)[known]);
    const auto source = sources_.find(from);
    fetch_->on_recovery_notice(from, recoveries,
                               source != sources_.end() && !source->second.is_observer);
}

// The plan waits until it has connected again, now as a peer.
void RecoveryExchange::on_stranger(NodeId id, const crypto::NodePublicKey& transport_key) {
    const chain::Member stranger{.id = id, .transport_key = transport_key};
    if (strangers_.size() == strangers_max || chain::shares_id_or_key(strangers_, stranger) ||
        chain::shares_id_or_key(peers_, stranger))
        return;
    strangers_.push_back(stranger);
    if (!draft_) plan_at_ = std::max(plan_at_, now() + silence_time);
}

void RecoveryExchange::on_tick() {
    // Members have the checkpoints that an observer's blocks lack, so they get time to connect.
    const bool is_early = now() < opened_at_ + first_contact_time;
    // A stored plan no longer changes, whatever a late source has.
    const auto& stored = config_.record.plan;
    const bool is_fixed = stored && own_.certified >= stored->recovery.certified;
    fetch_->on_tick([&](NodeId id) {
        const auto source = sources_.find(id);
        return !outcome_ && !is_fixed && source != sources_.end() &&
               (report_of(id) != nullptr || is_running(source->second)) &&
               (source->second.is_member || !is_early);
    });
    if (!outcome_) {
        describe_own_copy();
        update_peers();
        progress_ = {.certified = own_.certified, .awaited = fetch_->awaited()};
        if (config_.record.plan)
            approve();
        else if (const Status planned = plan(); !planned)
            end(planned.error());
        free_attachments();
    }
    send_reports();
}

// ---------------------------------------------------------------------------------------- peers

const Report* RecoveryExchange::report_of(NodeId id) const {
    if (id == config_.self) return &own_;
    const auto found = sources_.find(id);
    if (found == sources_.end() || !found->second.reported_at) return nullptr;
    return now() < *found->second.reported_at + silence_time ? &*found->second.report : nullptr;
}

bool RecoveryExchange::is_running(const Source& source) const {
    return source.replied_at && now() < *source.replied_at + silence_time;
}

bool RecoveryExchange::is_quorum(const chain::MemberSet& members,
                                 const std::function<bool(const chain::Member&)>& counts) const {
    uint64_t weight = 0;
    for (const chain::Member& member : members.members)
        if (counts(member)) weight += member.weight;
    return chain::is_quorum(weight, members.total_weight(), genesis_.quorum_rule());
}

// The newest knowledge of a node comes first: that of the plan, then that of the store.
void RecoveryExchange::update_peers() {
    const ledger::LedgerView store = reader();
    std::map<NodeId, Source> found;
    const auto add = [&](std::span<const chain::Member> all, bool is_member, bool is_observer) {
        for (const chain::Member& one : all)
            found.try_emplace(one.id, Source{one, is_member, is_observer});
    };
    const auto add_members = [&](const std::optional<chain::MemberSet>& set) {
        if (set) add(set->members, true, false);
    };
    if (config_.record.plan) add_members(config_.record.plan->recovery.members);
    if (merge_) {
        const ledger::LedgerView history = ledger::reader_at_head(*merge_->merged.store);
        add_members(history.members(history.head()));
    }
    if (store.members(store.head()).value_or(chain::MemberSet{}).epoch < config_.bootstrap.epoch)
        add_members(config_.bootstrap);
    if (fetch_->is_before_recovery()) add_members(ledger::recoveries(store.view()).back().members);
    add_members(store.members(store.certified()));
    add(ledger::followers(store, genesis_), false, false);
    add(ledger::observers(store), false, true);
    if (merge_) add(ledger::observers(ledger::reader_at_head(*merge_->merged.store)), false, true);
    for (const chain::Member& one : strangers_)
        found.try_emplace(one.id, Source{.member = one, .is_observer = true, .is_stranger = true});
    found.erase(config_.self);
    std::erase_if(sources_, [&](const auto& one) { return !found.contains(one.first); });

    std::map<NodeId, std::string> addresses;
    own_.addresses.clear();
    for (const auto& [id, source] : sources_) {
        if (!source.report) continue;
        addresses.insert(source.report->addresses.begin(), source.report->addresses.end());
        if (!source.report->address.empty())
            own_.addresses.emplace_back(id, source.report->address);
    }
    for (const auto& [id, address] : own_.addresses) addresses[id] = address;
    std::vector<chain::Member> peers;
    for (auto& [id, one] : found) {
        Source& source = sources_.try_emplace(id, one).first->second;
        std::tie(source.member, source.is_member, source.is_observer, source.is_stranger) =
            std::tie(one.member, one.is_member, one.is_observer, one.is_stranger);
        if (addresses.contains(id)) one.member.endpoint = addresses[id];
        if (!chain::shares_id_or_key(peers, one.member)) peers.push_back(one.member);
    }
    if (std::exchange(peers_, peers) != peers) ports_.on_peers(peers_);
}

// --------------------------------------------------------------------------------------- reports

// A founder's first journal without any vote looks the same after `init --found` on a new disk.
// Whether a journal that once rejoined has made up for its lost votes, only the engine knows.
bool RecoveryExchange::find_keeps_votes() const {
    const std::optional<OwnJournal>& own = config_.own_journal;
    if (!own) return false;
    const ledger::LedgerView store = reader();
    const Hash32 instance = ledger::newest_instance(store.view(), store.genesis());
    if (own->join_mode == journal::JoinMode::newborn)
        return !own->records.empty() || instance != store.genesis();
    const auto resume = newest_resume_point(store.view(), genesis_);
    if (own->records.empty() || !resume || fetch_->is_before_recovery()) return false;
    const auto members = store.members(resume->height).value_or(chain::MemberSet{});
    const consensus::Base base{.applied = resume->height,
                               .checkpoint = resume->checkpoint,
                               .members = engine_members(members),
                               .origin = engine_origin(store, resume->height)};
    // The engine's effects are dropped, and it has no real key: it signs and sends nothing.
    consensus::Effects effects;
    const auto engine = restore_engine(genesis_, {.self = config_.self},
                                       {.base = base,
                                        .records = own->records,
                                        .health = consensus::JournalHealth::lost,
                                        .incarnation = own->incarnation,
                                        .now = now(),
                                        .effects = effects,
                                        .instance = instance});
    const std::string role = engine->status().role;
    return role != "abstaining" && role != "learner";
}

void RecoveryExchange::describe_own_copy() {
    const ledger::LedgerView store = reader();
    own_.resume_by_observer = fetch_->resume_by_observer();
    if (own_.certified != store.certified() || own_.head != store.head()) {
        own_.is_complete = false;
        own_.certified = store.certified();
        own_.head = store.head();
        merge_.reset();
        draft_.reset();
    }
    if (own_.is_complete || fetch_->is_busy()) return;
    std::vector<SyncBlock> executed;
    for (Height height = own_.certified.next(); height <= own_.head; ++height)
        if (auto block = read_sync_block(store, height)) executed.push_back(std::move(*block));
    own_.blocks = attachments_.add(encode_blocks(executed));
    own_.resume = newest_resume_point(store.view(), genesis_);
    own_.keeps_votes = find_keeps_votes();
    own_.is_complete = true;
}

std::optional<Hash32> RecoveryExchange::plan_name() const {
    if (config_.record.plan) return config_.record.plan->recovery.name();
    if (draft_ && draft_->refusal.empty()) return draft_->plan.recovery.name();
    return std::nullopt;
}

void RecoveryExchange::send_reports() {
    const std::optional<SharedPlan>& stored = config_.record.plan;
    own_.stored = stored;
    own_.plan = plan_name();
    own_.will_vote = stored && will_vote(*stored);
    const bool is_due = now() >= report_again_at_;
    if (!is_due && (own_ == last_sent_ || !own_.is_complete)) return;
    if (is_due) report_again_at_ = now() + report_interval;
    ++own_.serial;
    last_sent_ = own_;
    const Buffer report = encode_exchange_message(own_);
    const Buffer probe = encode_message(BlocksRequest{beyond_all_blocks});
    for (const auto& [id, source] : sources_) {
        env::Transport& transport = ports_.outside.transport;
        if (!source.is_observer) transport.send(id, env::Priority::gossip, report);
        if (is_due && !report_of(id)) transport.send(id, env::Priority::gossip, probe);
    }
}

void RecoveryExchange::free_attachments() {
    std::set<AttachmentName> named;
    const auto add = [&named](const Report& report) {
        named.insert({report.blocks, report.journals});
        if (report.stored) named.insert(report.stored->blocks);
    };
    add(own_);
    for (const auto& [id, source] : sources_)
        if (source.report) add(*source.report);
    if (config_.record.plan) named.insert(config_.record.plan->blocks);
    if (draft_) named.insert(draft_->plan.blocks);
    attachments_.keep_only(named);
}

// ------------------------------------------------------------------------------------------ end

void RecoveryExchange::follow(chain::Recoveries all) {
    end(ApplyPlan{.plan = {.recoveries = std::move(all), .tail_from = {}, .tail = {}},
                  .join_mode = join_mode_after(find_keeps_votes())});
}

bool RecoveryExchange::save(RecoveryRecord record) {
    const Status saved = ports_.save(record);
    if (saved)
        config_.record = std::move(record);
    else
        end(saved.error());
    return saved.has_value();
}

void RecoveryExchange::end(RecoveryOutcome outcome) {
    if (outcome_) return;
    const auto* apply = std::get_if<ApplyPlan>(&outcome);
    own_.is_done = std::holds_alternative<ResumeLedger>(outcome) || (apply && apply->is_own);
    leave_at_ = now() + (own_.is_done ? leave_timeout : Duration{});
    outcome_ = std::move(outcome);
    progress_.stage = RecoveryStage::ending;
    ports_.outside.store.flush();
}

// The others have to learn of this member's end first, or they would wait for it in turn.
std::optional<RecoveryOutcome> RecoveryExchange::outcome() const {
    const auto is_done = [this](const auto& source) {
        const Report* report = report_of(source.first);
        return report == nullptr || report->is_done;
    };
    const bool may_leave =
        now() >= leave_at_ || (last_sent_.is_done && std::ranges::all_of(sources_, is_done));
    return may_leave ? outcome_ : std::nullopt;
}

}  // namespace holdfast::node
