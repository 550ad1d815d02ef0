// The links contract of one ledger, beside three others that say what they like. After every call:
// no money has appeared, nobody has paid who had not agreed, no bundle ends in two ways, and no
// ledger is followed backwards.
#pragma once

#include <map>

#include "ledger/contracts/links/links_homes.h"
#include "ledger/contracts/links/links_work.h"
#include "linked_state.h"
#include "other_ledgers.h"

namespace holdfast::fuzz {

struct WorldKind {
    bool is_old = false;     ///< by the first rules that know links
    bool is_family = false;  ///< its money began on the first of the others
    bool is_spread = false;  ///< accounts are spread over it and that one
};

class LinkedWorld {
  public:
    static constexpr size_t people = 4, issued_assets = 4;

    /// Each of a kind begins alike, which takes longer than most of what follows.
    LinkedWorld(const LinkedWorld& other)
        : raft(other.raft),
          bft(other.bft),
          mined(other.mined),
          kind_(other.kind_),
          rules_(other.rules_),
          store_(other.store_),
          state_(std::make_unique<ledger::JournaledState>(store_, other.state_->block())),
          assets_(other.assets_),
          held_(other.held_) {}
    explicit LinkedWorld(const WorldKind& kind) : kind_(kind) {
        rules_.set = kind.is_old ? chain::RuleSet{5} : chain::newest_rules;
        rules_.ledger.bytes.fill(0x77);
        rules_.genesis = rules_.ledger;
        assets_ = {rules_.ledger, raft.id, bft.id};
        for (size_t i = 0; i < issued_assets; ++i) assets_[assets - 1 - i] = issued(i).name();
        for (size_t i = 0; i < people; ++i) state_->add_balance(person(i), 1000);
        state_->set_code(person(people - 1), {0x60});
        ledger::put_native_code(*state_, ledger::links_address());
        ledger::Storage storage(*state_, free_, ledger::links_address());
        if (kind.is_family) {
            storage.write(ledger::family_slot(), number_of(raft.id));
            state_->add_balance(ledger::links_address(), 4000);
        }
        storage.write(ledger::steward_slot(), number_of(ledger::abi::word_of(person(0))));
        if (kind.is_spread) {
            const std::array<uint64_t, 2> numbers{0, 1};
            ledger::HomesStore(storage).put_spread(
                {.number = 1, .parts = {{rules_.ledger, 1}, {raft.id, 1}}}, numbers, rules_.set);
        }
        pass(0);
        held_ = holdings();
        for (const Bytes* one : {&raft.genesis, &bft.genesis, &mined.genesis})
            call(0, ledger::encode_admit(*one, {}), ledger::unlimited_gas);
        pass(0);
    }

    /// Where accounts are spread, the first two belong to the other part.
    static Address person(size_t number) {
        Address address;
        address.bytes.fill(static_cast<uint8_t>(0xff - 0x44 * (number % people)));
        return address;
    }
    [[nodiscard]] const Hash32& here() const { return rules_.ledger; }
    [[nodiscard]] const Hash32& money() const { return kind_.is_family ? raft.id : rules_.ledger; }
    /// The first two have their home here. Those with odd numbers are unique.
    [[nodiscard]] ledger::IssuedAsset issued(size_t number) const {
        return {.home = number % issued_assets < 2 ? here() : raft.id,
                .issuer = person(0),
                .id = {},
                .is_unique = number % 2 == 1};
    }
    [[nodiscard]] uint64_t now() const { return state_->block().timestamp; }
    /// Another block begins.
    void pass(uint64_t seconds) {
        store_.keep(*state_);
        ledger::BlockContext block = state_->block();
        ++block.number;
        block.timestamp += seconds;
        state_ = std::make_unique<ledger::JournaledState>(store_, block);
    }

    /// `about`: the bundle that the call names, if that is known.
    void call(size_t by, Bytes data, uint64_t gas, const chain::Bundle* about = nullptr) {
        const Hash32 name = about == nullptr ? Hash32{} : about->name();
        std::array<bool, people> may_pay{};
        for (size_t i = 0; i < people; ++i)
            may_pay[i] = about == nullptr || kind_.is_spread || i == by ||
                         links().consent(name, person(i)) == ledger::Consent::given;
        const auto supplies = own_supplies();
        const ledger::RunResult result = ledger::call_links(
            *state_, {.caller = person(by), .value = {}, .data = data, .gas = gas}, rules_);
        state_->end_transaction();
        CHECK(result.gas_used <= gas, "a call takes no more gas than it was given");
        const Holdings before = std::exchange(held_, holdings());
        for (size_t i = 0; i < people; ++i)
            for (size_t asset = 0; asset < assets; ++asset)
                CHECK(may_pay[i] || held_[i][asset] >= before[i][asset],
                      "nobody pays who has not agreed");
        check_money();
        if (!kind_.is_old) {
            CHECK((by == 0 && about == nullptr) || own_supplies() == supplies,
                  "at home, only the issuer changes the supply");
            for (size_t i = assets - issued_assets; i < assets; ++i)
                check_issued(links(), here(), assets_[i],
                             {person(0), person(1), person(2), person(3)},
                             {raft.id, bft.id, mined.id});
        }
        check_links();
        if (about != nullptr) check_end(name);
    }

    SignedLedger raft{chain::EngineKind::raft}, bft{chain::EngineKind::bft};
    MinedLedger mined;

  private:
    static constexpr size_t assets = 3 + issued_assets;
    using Holdings = std::array<std::array<U256, assets>, people>;

    static U256 number_of(const Hash32& hash) { return *U256::from_big_endian(hash.view()); }
    ledger::LinksStore links() { return {*state_, free_}; }

    Holdings holdings() {
        Holdings found;
        for (size_t i = 0; i < people; ++i)
            for (size_t asset = 0; asset < assets; ++asset)
                found[i][asset] = assets_[asset] == money()
                                      ? state_->account(person(i)).balance
                                      : links().balance(assets_[asset], person(i));
        return found;
    }
    void check_money() {
        U256 made;
        for (const auto& [address, entry] : state_->accounts())
            made += entry.now.balance - entry.before.balance;
        CHECK(made.is_zero(), "no money appears, and none is lost");
        const std::array<Hash32, 4> others{raft.id, bft.id, mined.id, ledger::parts_account()};
        for (size_t asset = 0; asset < assets; ++asset) {
            const bool is_money = assets_[asset] == money();
            U256 claims;
            const auto add = [&](const U256& amount) {
                const auto sum = checked_add(claims, amount);
                CHECK(sum.has_value(), "claims can be counted");
                claims = *sum;
            };
            for (const Hash32& other : others) add(links().there(other, assets_[asset]));
            for (size_t i = 0; i < people && !is_money; ++i) add(held_[i][asset]);
            CHECK(claims <= (is_money ? links().owed() : links().supply(assets_[asset])),
                  "nobody has a claim to more than there is");
        }
        CHECK(links().owed() <= state_->account(ledger::links_address()).balance,
              "what is owed is there");
    }
    std::array<U256, 2> own_supplies() {
        return {links().supply(issued(0).name()), links().supply(issued(1).name())};
    }
    void check_links() {
        for (const Hash32& other : {raft.id, bft.id, mined.id}) {
            const auto link = links().link(other);
            if (!link) continue;
            CHECK(link->height >= heights_[other], "nothing that was followed is taken back");
            heights_[other] = link->height;
        }
    }
    void check_end(const Hash32& bundle) {
        const chain::BundleStatus status = links().status(bundle).status;
        if (status != chain::BundleStatus::committed && status != chain::BundleStatus::aborted)
            return;
        CHECK(ends_.try_emplace(bundle, status).first->second == status,
              "a bundle ends in one way");
    }

    WorldKind kind_;
    ledger::Rules rules_;
    Store store_;
    std::unique_ptr<ledger::JournaledState> state_ = std::make_unique<ledger::JournaledState>(
        store_, ledger::BlockContext{.number = Height(1), .timestamp = genesis_time_s + 10'000});
    ledger::Meter free_{ledger::unlimited_gas};
    std::array<Hash32, assets> assets_;
    Holdings held_{};
    std::map<Hash32, Height> heights_;
    std::map<Hash32, chain::BundleStatus> ends_;
};

}  // namespace holdfast::fuzz
