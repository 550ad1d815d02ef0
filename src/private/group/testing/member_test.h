// For tests: members with the real engine and group client, and a ledger that is only a list.
#pragma once

#include <memory>
#include <set>

#include "base/codec.h"
#include "base/random.h"
#include "chain/genesis/genesis.h"
#include "private/engine/private_engine.h"
#include "private/group/group_client.h"
#include "private/group/testing/founding_test.h"
#include "private/sealing/key_post.h"

namespace holdfast::group {

/// One member's node. It executes each transaction once.
class TestMember {
  public:
    TestMember(SharedLedger& shared, const chain::Genesis& genesis, uint64_t id)
        : shared_(shared),
          genesis_(genesis),
          id_(id),
          host(shared, filled_with<Address>(id)),
          sets_{{Height{}, genesis.members}} {
        start();
    }

    /// As after a crash: all but the ledger is gone.
    void start() {
        consensus::Base base{.applied = Height(blocks_.size()),
                             .checkpoint = checkpoints_.empty() ? Bytes{} : checkpoints_.back(),
                             .members = voters()};
        const auto group_after = [this](Height height) -> std::optional<sealing::Group> {
            if (height.value > blocks_.size()) return std::nullopt;
            const auto& [since, set] = *std::prev(sets_.upper_bound(height));
            return sealing::Group{
                .members = sealing::group_members(set), .changed = since, .head = height};
        };
        client_ = std::make_unique<GroupClient>(
            GroupClient::Setup{
                .shared_ledger = genesis_.hosted.ledger,
                .post_validator = {.genesis = chain::genesis_hash(genesis_),
                                   .self = NodeId(id_),
                                   .sealing_keys = {sealing_key_of(id_)},
                                   .group_after = group_after,
                                   .rules_after =
                                       [this](Height height) {
                                           return height < old_rules_until ? chain::RuleSet{7}
                                                                           : host.rules;
                                       }},
                .voting_keys = {crypto::VotingKey(voting_key_of(id_).seed())},
                .executed = [this] { return Height(blocks_.size()); },
                .is_confirmed = [this](Height) { return !lacks_confirmation; },
                .random = [this] { return filled_with<Hash32>(++random_ * 1000 + id_); },
                .records = host.records(),
                .sync_blocks = [this] { ++host.syncs; }},
            host);
        payload_request_.reset();
        stopped.reset();
        consensus::Effects effects;
        engine_ = private_engine::restore({.self = NodeId(id_)}, base, now(), effects);
        carry_out(effects);
    }
    void lose_disk() {
        blocks_.clear();
        checkpoints_.clear();
        host.disk.clear();
        sets_ = {{Height{}, genesis_.members}};
        start();
    }

    void submit(const std::string& label) {
        waiting_.push_back(label);
        submitted_.insert(label);
        respond();
    }
    [[nodiscard]] bool was_submitted(const std::string& label) const {
        return submitted_.contains(label);
    }
    void broadcast(const std::string& label) {
        client_->queue_message(now(), make_buffer(to_bytes(label)));
    }
    void read(uint64_t id) { step(consensus::Read{consensus::ReadId(id)}); }

    void work() {
        step(consensus::Tick{});
        GroupClient::Round round = client_->work(now(), shared_.time_s);
        for (const private_engine::FromShared& message : round.to_engine) {
            if (std::exchange(messages_lost, std::max(messages_lost - 1, 0)) > 0) continue;
            step(consensus::Received{.from = private_engine::shared_ledger,
                                     .bytes = encode(message)});
        }
        for (const auto& [from, label] : round.messages)
            received.insert(fmt::format("{}: {}", from, text_of(*label)));
        if (round.stop) stopped = round.stop;
    }

    [[nodiscard]] const std::vector<Executed>& blocks() const { return blocks_; }
    [[nodiscard]] std::vector<std::string> transactions() const {
        std::vector<std::string> all;
        for (const Executed& block : blocks_)
            all.insert(all.end(), block.transactions.begin(), block.transactions.end());
        return all;
    }
    [[nodiscard]] consensus::EngineStatus status() const { return engine_->status(); }
    [[nodiscard]] const chain::MemberSet& members() const { return sets_.rbegin()->second; }

  private:
    SharedLedger& shared_;
    chain::Genesis genesis_;
    uint64_t id_;

  public:
    MemoryHost host;
    std::set<std::string> received;
    std::map<uint64_t, Height> reads;
    std::optional<Error> stopped;
    Height old_rules_until;
    int messages_lost = 0;            ///< from the group client to the engine
    bool lacks_confirmation = false;  ///< no other member has signed its blocks

  private:
    [[nodiscard]] Instant now() const { return Instant(shared_.time_s * 1s); }
    [[nodiscard]] consensus::Members voters() const {
        consensus::Members result{.epoch = sets_.size(), .voters = {}};
        for (const chain::Member& member : members().members)
            result.voters.push_back(
                {.id = member.id, .weight = member.weight, .voting_key = member.voting_key});
        return result;
    }
    void step(consensus::Input input) {
        consensus::Effects effects;
        engine_->step(now(), std::move(input), effects);
        carry_out(effects);
    }
    void carry_out(consensus::Effects& effects) {
        for (consensus::Effect& effect : effects) {
            if (const auto* it = std::get_if<consensus::Send>(&effect))
                client_->on_engine(*private_engine::decode_to_shared(*it->bytes));
            if (const auto* it = std::get_if<consensus::NeedPayload>(&effect)) {
                payload_request_ = it->request_id;
                std::erase_if(waiting_,
                              [&](const auto& one) { return one.size() > it->bytes_max; });
            }
            if (const auto* it = std::get_if<consensus::Deliver>(&effect)) execute(*it);
            if (const auto* it = std::get_if<consensus::ReadAt>(&effect))
                reads.emplace(it->id.value, it->height);
        }
        respond();
    }
    void respond() {
        if (!payload_request_ || waiting_.empty()) return;
        ByteWriter out;
        out.u64(0);  // its time
        out.raw(Bytes(24, 0));
        out.list(waiting_, SIZE_MAX, [&](const std::string& label) { out.text(label); });
        const auto request_id = *std::exchange(payload_request_, std::nullopt);
        step(consensus::PayloadReady{.request_id = request_id, .payload = make_buffer(out.take())});
    }
    void execute(const consensus::Deliver& it) {
        ASSERT_EQ(it.position.value, blocks_.size() + 1);
        ByteReader in(*it.payload);
        Executed block{.proposer = it.origin.proposer, .time_ms = in.u64()};
        in.raw(24);
        const size_t count = in.left() == 0 ? 0 : in.count(1000);
        const auto before = transactions();
        std::set<std::string> known(before.begin(), before.end());
        chain::MemberSet set = members();
        for (size_t i = 0; i < count; ++i) {
            const std::string label = in.text(1000);
            if (!known.insert(label).second) continue;  // as a used nonce
            block.transactions.push_back(label);
            change_members(set, label);
        }
        std::erase_if(waiting_, [&](const std::string& label) { return known.contains(label); });
        blocks_.push_back(block);
        checkpoints_.push_back(it.checkpoint);
        if (set.members != members().members) {
            std::ranges::sort(set.members, {}, &chain::Member::id);
            ++set.epoch;
            sets_[it.position] = set;
            step(consensus::MembersChanged{.boundary = it.position, .members = voters()});
        }
    }

    std::map<Height, chain::MemberSet> sets_;
    std::vector<Executed> blocks_;
    std::vector<Bytes> checkpoints_;
    std::vector<std::string> waiting_;
    std::set<std::string> submitted_;
    std::optional<consensus::RequestId> payload_request_;
    std::unique_ptr<GroupClient> client_;
    std::unique_ptr<consensus::Engine> engine_;
    uint64_t random_ = 0;
};

}  // namespace holdfast::group
