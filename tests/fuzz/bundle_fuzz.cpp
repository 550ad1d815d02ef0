// Bundles of moves between ledgers, and what ledgers prove to each other about them: what decodes
// encodes to the same bytes, and takes no more memory than its length allows. Behind it, the
// contract that all of it is for: see linked_world.h.
#include "base/check.h"
#include "base/codec.h"
#include "consensus/pow/headers/difficulty.h"
#include "consensus/pow/headers/header_chain.h"
#include "crypto/hash.h"
#include "ledger/contracts/links/links_corrections.h"
#include "ledger/contracts/links/links_install.h"
#include "ledger/contracts/links/links_sources.h"
#include "ledger/contracts/links/release_lists.h"
#include "linked_world.h"
#include "links/token_link.h"
#include "memory_bound.h"

namespace {

using namespace holdfast;
using chain::Bundle;

template <class Decode>
void check_decoder(ByteView input, Decode decode) {
    const auto value = fuzz::bounded(input, decode);
    if (value) CHECK(equal(encode(*value), input), "one encoding per value");
}

void check_decoders(ByteView input) {
    check_decoder(input, chain::decode_storage_proof);
    check_decoder(input, chain::decode_member_step);
    check_decoder(input, pow::decode_run);
    check_decoder(input, ledger::decode_list_page);
    if (const auto page = ledger::decode_asset_page(input))
        CHECK(equal(encode_asset_page(*page), input), "one encoding per page");
    (void)fuzz::bounded(input, links::token_link::decode_token);
    (void)fuzz::bounded(input, links::token_link::decode_transfer);
    for (const Address& token : {Address{}, ledger::links_address()})
        (void)links::token_link::decode_next_approval(input, {.token = token}, {});
    const auto founding = fuzz::bounded(input, chain::decode_founding);
    if (founding && founding->engine == chain::EngineKind::pow)
        CHECK(pow::problem_of(
                  pow::rules_for(crypto::sha256(input), founding->timestamp, founding->pow))
                  .empty(),
              "work can be counted there");
    if (const auto slot = U256::from_big_endian(input)) {
        const ledger::StatusRecord record = ledger::decode_status(*slot);
        CHECK(ledger::decode_status(ledger::encode_status(record)) == record,
              "a slot holds all of it");
    }
    check_decoder(input, chain::decode_bundle);
    const auto bundle = chain::decode_bundle(input);
    if (!bundle) return;
    const auto others = bundle->participants();
    CHECK(others.size() < 2 * chain::bundle_moves_max, "a place for each ledger of a bundle");
    for (const Hash32& one : others) {
        CHECK(ledger::sources_of(*bundle, one, true) >> others.size() == 0,
              "whoever is waited for takes part");
        (void)ledger::is_source(*bundle, one);
    }
}

/// Calls of the contract by few bytes each: chance finds no proof, and no name of a bundle.
class Caller {
  public:
    Caller(fuzz::LinkedWorld& world, ByteReader& in) : world_(world), in_(in) {}

    void next() {
        const uint8_t what = in_.u8(), which = in_.u8();
        by_ = what >> 4 & 3;
        other_ = what >> 6;
        switch (what % 16) {
            case 0:
                return world_.call(by_, to_bytes(in_.raw(std::min<size_t>(in_.u16(), in_.left()))),
                                   ledger::unlimited_gas);
            case 1:
                return make_bundle(which);
            case 2:
                return world_.pass(which);
            case 3:
                others_ahead_s_ = which * 1000;
                return;
            case 4:
                return call(ledger::encode_follow(signer().id, signer().change_members()));
            case 5:
                return call(ledger::encode_follow_work(
                    world_.mined.id, encode(world_.mined.mine(which / 8, 1 + which % 8))));
            case 6:
                if (which >= 128)
                    return use_asset(which / 4 % 8, world_.issued(which), which >= 192);
                return call(
                    ledger::encode_send(signer().id, fuzz::LinkedWorld::person(other_), which));
            default:
                if (!bundles_.empty())
                    act(what % 16, bundles_[which % bundles_.size()], which / 32);
        }
    }

  private:
    fuzz::SignedLedger& signer() { return other_ % 2 == 0 ? world_.raft : world_.bft; }

    /// With little gas now and then, so that it ends anywhere.
    void call(Bytes data, const Bundle* about = nullptr) {
        constexpr uint64_t enough = 10'000'000;
        const uint64_t gas = in_.u16();
        world_.call(by_, std::move(data), gas == 0 ? enough : gas, about);
    }

    void use_asset(int kind, const ledger::IssuedAsset& asset, bool is_money) {
        const U256 digits = in_.u8(), amount = digits << in_.u8();
        const Address payee = fuzz::LinkedWorld::person(by_ + digits.low64()),
                      other = fuzz::LinkedWorld::person(other_);
        const Hash32 name = is_money ? world_.money() : asset.name();
        switch (kind) {
            case 0:
                return call(ledger::encode_issue(asset.id, asset.is_unique, other, amount));
            case 1:
                return call(ledger::encode_redeem(asset.id, asset.is_unique, other, amount));
            case 2:
                return call(ledger::encode_describe(asset));
            case 3:
                return call(ledger::encode_approve_asset(name, other, amount));
            case 4:
                return call(ledger::encode_send_from(name, other, payee, amount));
            case 5:
                return call(ledger::encode_repay(
                    {.ledger = signer().id, .asset = name, .number = 0, .amount = amount}));
            case 6:
                return call(ledger::encode_assets_of(other, asset.is_unique, amount.low64()));
            default:
                return call(ledger::encode_install(amount.to_minimal_bytes()));
        }
    }

    void act(uint8_t kind, const Bundle& bundle, uint8_t status) {
        const Hash32 name = bundle.name(), &other = signer().id;
        const auto proof = [&] {
            return signer().proof(name, {.status = chain::BundleStatus(status)},
                                  world_.now() + others_ahead_s_);
        };
        switch (kind) {
            case 7:
                return call(ledger::encode_agree(name), &bundle);
            case 8:
                return call(ledger::encode_begin(bundle), &bundle);
            case 9:
                return call(ledger::encode_prepare(bundle, proof()), &bundle);
            case 10:
                return call(ledger::encode_vote(other, bundle, proof()), &bundle);
            case 11:
                return call(ledger::encode_finish(bundle, proof()), &bundle);
            case 12:
                return call(ledger::encode_acknowledge(other, bundle, proof()), &bundle);
            case 13:
                return call(ledger::encode_forget(bundle), &bundle);
            case 14:
                return call(
                    status % 2 == 0 ? ledger::encode_cancel(bundle) : ledger::encode_refuse(bundle),
                    &bundle);
            default:
                return call(ledger::encode_claim(name), &bundle);
        }
    }

    /// Three bytes a move.
    void make_bundle(uint8_t seconds) {
        const std::array ledgers{world_.here(), world_.raft.id, world_.bft.id, world_.mined.id};
        Bundle bundle{.deadline = world_.now() + seconds, .salt = bundles_.size(), .moves = {}};
        for (size_t i = 0; i <= other_; ++i) {
            const uint8_t where = in_.u8(), who = in_.u8(), amount = in_.u8();
            chain::Move move{.from_ledger = ledgers[where & 3],
                             .from = fuzz::LinkedWorld::person(who & 3),
                             .to_ledger = ledgers[where >> 2 & 3],
                             .to = fuzz::LinkedWorld::person(who >> 2 & 3),
                             .asset = ledgers[where >> 4 & 3],
                             .amount = U256(amount) << ((who >> 4) * 8)};
            if ((where >> 6) == 1) move.asset = world_.issued(where >> 4).name();
            if ((where >> 4) == 15) move = ledger::code_query(move.to_ledger, move.from);
            bundle.moves.push_back(move);
        }
        bundles_.push_back(std::move(bundle));
    }

    fuzz::LinkedWorld& world_;
    ByteReader& in_;
    std::vector<Bundle> bundles_;
    size_t by_ = 0, other_ = 0;
    uint64_t others_ahead_s_ = 0;
};

}  // namespace

extern "C" int LLVMFuzzerTestOneInput(const uint8_t* data, size_t size);

extern "C" int LLVMFuzzerTestOneInput(const uint8_t* data, size_t size) {
    const ByteView input(data, size);
    check_decoders(input);
    ByteReader in(input);
    const uint8_t kind = in.u8();
    if (kind / 8 != 0xf0 / 8) return 0;  // it was for the decoders alone
    static std::array<std::optional<fuzz::LinkedWorld>, 8> begun;
    auto& first = begun.at(kind % 8);
    if (!first)
        first.emplace(fuzz::WorldKind{
            .is_old = (kind & 1) != 0, .is_family = (kind & 2) != 0, .is_spread = (kind & 4) != 0});
    fuzz::LinkedWorld world(*first);
    Caller caller(world, in);
    constexpr int calls_max = 200;
    for (int i = 0; i < calls_max && in.left() > 0; ++i) caller.next();
    return 0;
}
