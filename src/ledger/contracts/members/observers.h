// The part of the validators contract about observers: nodes that follow the ledger without a vote.
// From rules 8 on. They are no members, so no header or proof names them.
//
// Slots by area: 18 index 0: their number; from 1 on: their ids, in no order. 19 by id: the
// observer, as in member_slots.h. 20 by key: 1 while an observer has it.
#pragma once

#include "ledger/contracts/members/member_slots.h"

namespace holdfast::ledger {

inline constexpr size_t observers_max = 64;

///   observers() view returns (uint64 epoch, Member[])
///   event ObserverAdded(uint64 indexed id, address indexed account)
///   event ObserverRemoved(uint64 indexed id, address indexed account)
///   event ObserverPromoted(uint64 indexed id, address indexed account)
///   event ObserverMoved(uint64 indexed id, address indexed account)      by moveMember
inline constexpr std::string_view observers_signature = "observers()";
Bytes encode_observers_call();

/// Under older rules, there are none, and to look for one costs no gas.
class ObserverList {
  public:
    ObserverList(Host& host, Meter& meter, chain::RuleSet rules)
        : storage_(host, meter, validators_address()), exists_(rules.has_proposals()) {}

    uint64_t count();
    /// By ascending id, each with the weight 0.
    std::vector<chain::Member> all();
    std::optional<chain::Member> find(NodeId id);
    /// True also after its removal or promotion.
    bool was_listed(NodeId id);
    /// Whether an observer has one of this node's keys.
    bool has_key_of(const chain::Member& node);

    void add(const chain::Member& observer);
    /// Stores its new account.
    void update(const chain::Member& observer);
    /// Stores its new endpoint.
    void move(const chain::Member& observer);
    void remove(const chain::Member& observer);
    /// Only takes it off this list.
    void promote(const chain::Member& observer);

  private:
    void erase(const chain::Member& observer);
    void emit(std::string_view event, const chain::Member& observer);

    Storage storage_;
    bool exists_;
};

}  // namespace holdfast::ledger
