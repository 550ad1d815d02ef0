// The part of PrivateMember that gives each ledger sealing keys of its own: this member's come from
// its stock, and those of the others from their offers.
#include <algorithm>

#include <fmt/format.h>

#include "app/client/contract_client.h"
#include "app/private/inbox.h"
#include "app/private/membership.h"
#include "app/private/publish_card.h"
#include "storage/files.h"

namespace holdfast::app {
namespace {

constexpr size_t picked_keys_max = 4096;

/// Keys of other members that this one has put into ledgers, the newest first. They stay on offer
/// until their owners join.
struct PickedKeys {
    std::vector<crypto::NodePublicKey> all;
};
void fields(auto& codec, Like<PickedKeys> auto& it) {
    codec.list(it.all, picked_keys_max);
}

std::string common_key_warning(NodeId member, std::string_view repair) {
    return fmt::format(
        "member {} has no spare sealing key, so it gets its common one, and `private erase` cannot "
        "end its access to this ledger. For later ledgers, its operator should {}",
        member, repair);
}

}  // namespace

Result<std::vector<sealing::KeyOffer>> PrivateMember::own_offers() {
    const auto common = TRY(keys_.sealing_keys());
    const Cards* published = TRY(cards());
    std::vector<sealing::KeyOffer> all;
    for (const sealing::SealingKey& signer : common)
        for (sealing::KeyOffer& offer : published->offers(id_, signer.listed()))
            all.push_back(std::move(offer));
    if (!all.empty() && !keys_.has_stock())
        warnings_.push_back(
            fmt::format("this member has published keys from {}, which was not found. Ledgers "
                        "with these keys need a copy of the folder that has that file",
                        keys_.stock_file().string()));
    return all;
}

Result<std::vector<sealing::SealingKey>> PrivateMember::all_sealing_keys(
    const std::set<Hash32>& joined) {
    auto all = TRY(keys_.sealing_keys());
    const auto offers = TRY(own_offers());
    if (keys_.has_stock()) {
        auto stock = TRY(keys_.stock());
        stock.follow(offers);
        std::ranges::copy(stock.keys(), std::back_inserter(all));
    }
    for (const sealing::SealingKey& key : TRY(read_sealing_keys(keys_.ledger_files(joined))))
        if (!is_among(all, key.listed())) all.push_back(key);
    return all;
}

// Any account can make up a ledger, and must not use up the stock that way.
Status PrivateMember::take_keys(std::span<const Found> ledgers) {
    if (!keys_.has_stock()) return {};
    const auto offers = TRY(own_offers());
    return keys_.change_stock([&](sealing::KeyStock& stock) {
        stock.follow(offers);
        for (const Found& ledger : ledgers) {
            if (ledger.refusal) continue;
            for (const sealing::SealingKey& key : ledger.access.keys) stock.take(key.listed());
        }
    });
}

Result<Bytes> PrivateMember::next_offer_post(const sealing::SealingKey& signer) {
    if (!keys_.has_stock()) return Bytes{};
    const Cards* published = TRY(cards());
    auto stock = TRY(keys_.stock());
    stock.follow(TRY(own_offers()));
    auto offer = stock.next_offer(id_, published->offers(id_, signer.listed()));
    if (!offer) return Bytes{};
    // As for cards: the height is above the numbers in deleted blocks.
    offer->number = std::max(offer->number, published->known_from());
    return sealing::offer_post(*offer, ledger_, signer);
}

// The inbox is the second choice, because it shows to outsiders who reads that ledger.
Status PrivateMember::send_offer(const Bytes& post, const std::optional<Address>& inbox) {
    const auto key = TRY(read_account_key(payer()));
    const auto created = create_contract(*shared_, key, card_creation(post));
    if (created) return {};
    if (!inbox || created.error().code != errc::rpc_refused)
        return std::unexpected(created.error());
    TRY(execute(*shared_, key, {.to = *inbox, .value = {}, .data = post}));
    return {};
}

Status PrivateMember::renew_offer(const Address& inbox,
                                  std::span<const crypto::NodePublicKey> withdrawn) {
    const auto common = TRY(keys_.sealing_keys());
    Cards* published = TRY(cards());
    const auto card = TRY(published->in_force(id_));
    const sealing::SealingKey* signer = &common.back();
    for (const sealing::SealingKey& key : common)
        if (card && key.listed() == card->card.sealing_key) signer = &key;
    const Bytes post = TRY(next_offer_post(*signer));
    if (post.empty()) return {};
    const Status sent = send_offer(post, inbox);
    if (sent) return {};
    const auto offers = published->offers(id_, signer->listed());
    if (!offers.empty() &&
        std::ranges::find_first_of(withdrawn, offers.back().spare) != withdrawn.end())
        return fail(
            sent.error().code,
            "the key is still published as a spare one, so it must stay: " + sent.error().detail);
    warnings_.push_back(fmt::format(
        "this member's spare keys were not renewed: {}. Run `holdfast private on`, or another "
        "ledger may get the same key",
        describe(sent.error())));
    return {};
}

Result<crypto::NodePublicKey> PrivateMember::pick_key(const chain::Member& member) {
    const auto offers = TRY(cards())->offers(member.id, member.transport_key);
    if (offers.empty()) {
        warnings_.push_back(common_key_warning(member.id, "run `holdfast private on`"));
        return member.transport_key;
    }
    const auto lock = TRY(keys_.lock());
    const auto file = folder() / "picked.bin";
    const auto bytes = storage::read_file(file, 2 * picked_keys_max * Hash32::size_bytes);
    auto picked = decoded<PickedKeys>(bytes.value_or(Bytes{})).value_or(PickedKeys{});
    const auto part = std::ranges::count_if(
        members_.members, [this](const chain::Member& other) { return other.id < id_; });
    const auto key =
        offers.back().pick(static_cast<size_t>(part), members_.members.size(), picked.all);
    if (!key) {
        warnings_.push_back(common_key_warning(member.id, "join those that wait for it"));
        return member.transport_key;
    }
    picked.all.insert(picked.all.begin(), *key);
    picked.all.resize(std::min(picked.all.size(), picked_keys_max));
    TRY(storage::write_file(file, encoded(picked), 0644));
    return *key;
}

Result<sealing::SealingKey> PrivateMember::assign_keys(chain::Genesis& genesis) {
    const auto common = TRY(keys_.sealing_keys());
    const auto on_card = std::ranges::find(common, genesis.members.find(id_)->transport_key,
                                           &sealing::SealingKey::listed);
    if (on_card == common.end())
        return fail(errc::private_off, "the newest card of this member has another key");
    std::optional<sealing::SealingKey> own;
    if (keys_.has_stock())
        TRY(keys_.change_stock([&](sealing::KeyStock& stock) { own = stock.take_from_reserve(); }));
    if (!own) {
        warnings_.push_back(common_key_warning(id_, "run `holdfast private on`"));
        own = *on_card;
    }
    for (chain::Member& member : genesis.members.members)
        member.transport_key = member.id == id_ ? own->listed() : TRY(pick_key(member));
    return *own;
}

Result<std::filesystem::path> PrivateMember::key_file_for(
    const chain::Genesis& genesis, std::span<const sealing::SealingKey> own) const {
    const auto common = TRY(keys_.sealing_keys());
    const auto is_common = [&](const auto& key) { return is_among(common, key.listed()); };
    if (!genesis.rules.has_own_sealing_keys() || std::ranges::all_of(own, is_common))
        return keys() / PrivateKeys::sealing_file;
    return keys_.ledger_file(chain::genesis_hash(genesis));
}

}  // namespace holdfast::app
