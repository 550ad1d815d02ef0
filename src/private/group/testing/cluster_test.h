// For tests: a private ledger and all its members.
#pragma once

#include "private/group/testing/member_test.h"

namespace holdfast::group {

class TestGroup {
  public:
    TestGroup(std::initializer_list<uint64_t> ids) : genesis(private_genesis(ids, shared)) {
        const uint64_t first = *ids.begin();
        auto draft = sealing::draft_first_key_post(genesis, {.signer = NodeId(first),
                                                             .sealing_key = sealing_key_of(first),
                                                             .random = filled_with<Hash32>(5)});
        const auto signature = voting_key_of(first).sign(draft->message);
        shared.send(filled_with<Address>(500), 0,
                    sealing::finish_key_post(std::move(*draft), signature));
        for (const uint64_t id : ids) join(id);
    }
    void join(uint64_t id) {
        members.emplace(id, std::make_unique<TestMember>(shared, genesis, id));
    }
    TestMember& operator[](uint64_t id) { return *members.at(id); }
    /// `seconds`, with a block in each.
    void run(int seconds, const std::set<uint64_t>& away = {}) {
        for (int second = 0; second < seconds; ++second) {
            shared.add_block();
            for (int rounds = 0; rounds < 3; ++rounds)
                for (auto& [id, member] : members)
                    if (!away.contains(id)) member->work();
        }
    }

    SharedLedger shared;
    chain::Genesis genesis;
    std::map<uint64_t, std::unique_ptr<TestMember>> members;
};

}  // namespace holdfast::group
