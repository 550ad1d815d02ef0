// The part of PrivateMember that publishes this member's card, and looks up those of the others.
#include <fmt/format.h>

#include "app/config/genesis_file.h"
#include "app/config/node_keys.h"
#include "app/private/membership.h"
#include "app/private/publish_card.h"

namespace holdfast::app {

Result<Cards*> PrivateMember::cards() {
    if (!cards_) {
        auto found = TRY(posts(sealing::PostKind::card));
        cards_.emplace(Cards::Setup{.call_node = calls_of(*shared_),
                                    .ledger = ledger_,
                                    .posts = std::move(found),
                                    .has_old_cards = has_old_cards_});
    }
    return &*cards_;
}

// Its endpoint only has to be its own.
Result<chain::Member> PrivateMember::member_on_card(NodeId id) {
    const chain::Member* member = members_.find(id);
    if (member == nullptr) return fail(errc::private_no_member, fmt::format("{}", id));
    Cards* all = TRY(cards());
    const auto found = TRY(all->in_force(id));
    if (!found) {
        std::string detail = fmt::format("member {}", id);
        if (may_roll_back_) detail += ", in blocks that are final by now";
        if (all->known_from() > 0)
            detail +=
                fmt::format(" since block {} (the node has deleted older ones)", all->known_from());
        return fail(errc::private_no_card, detail);
    }
    if (!found->is_approved)
        warnings_.push_back(fmt::format(
            "the operator of member {} has not approved its keys, so a thief of its node's keys "
            "could have published them. Before you post secrets, that operator should run "
            "`holdfast private on`, and see this ledger in `holdfast private list`",
            id));
    return chain::Member{.id = id,
                         .voting_key = found->card.voting_key,
                         .transport_key = found->card.sealing_key,
                         .operator_account = found->card.operator_account,
                         .endpoint = member->endpoint};
}

Result<PrivateMember::Published> PrivateMember::publish(const std::string& operator_key) {
    TRY(self());
    // First, so that a wrong passphrase is noticed before it encrypts anything.
    const auto genesis = TRY(read_genesis(config_.path(config_.genesis)));
    TRY(read_keys(config_, genesis));
    const bool had_keys = !keys_.files().empty(), had_stock = keys_.has_stock();
    if (!keys_.exist()) {
        const KeyForm form = private_key_form(config_);
        TRY(keys_.create(form));
        if (form == KeyForm::plain && is_in_device(config_.voting_key))
            warnings_.push_back(fmt::format(
                "the node's voting key is in a device, but the keys for private ledgers are plain "
                "text. Encrypt them: holdfast key encrypt {}/*.key",
                keys().string()));
    }
    const auto offers = TRY(own_offers());
    TRY(keys_.change_stock([&](sealing::KeyStock& stock) { stock.follow(offers); }));
    // A warning, so that it is also shown after an error: the next run would not know.
    if (had_keys && !had_stock)
        warnings_.push_back(fmt::format(
            "{} is new, and has the keys of future private ledgers. Copy the whole folder again: "
            "older copies cannot restore these ledgers",
            keys_.stock_file().string()));
    auto published = TRY(publish_again(operator_key));
    published.had_keys = had_keys;
    return published;
}

Result<PrivateMember::Published> PrivateMember::publish_again(const std::string& operator_key) {
    const chain::Member member = TRY(self());
    const auto genesis = TRY(read_genesis(config_.path(config_.genesis)));
    const auto signer = TRY(read_keys(config_, genesis)).named_by(&member).voting;
    const auto common = TRY(keys_.sealing_keys());
    CardPosts posts;
    posts.offer = TRY(next_offer_post(common.back()));
    Published published;
    sealing::Card card = TRY(keys_.card(id_));
    Cards* all = TRY(cards());
    if (const auto last = TRY(all->in_force(id_)); last && last->is_approved) {
        card.number = last->card.number;
        published.is_new = card != last->card;
        if (!published.is_new && (posts.offer.empty() || send_offer(posts.offer, std::nullopt)))
            return published;
    }
    card.number = TRY(all->next_number(id_));
    const auto signature = TRY(signer.sign(sealing::card_message(card, ledger_)));
    posts.card = sealing::card_post(card, signature);
    TRY(sealing::verify_card(posts.card, ledger_, member.voting_key));

    std::optional<crypto::AccountKey> key;
    if (operator_key.empty())
        key = TRY(find_operator_key(config_, member));
    else
        key = TRY(read_account_key(operator_key));
    if (key)
        TRY(publish_card(*shared_, posts, *key));
    else
        published.waiting = posts.to_text();
    return published;
}

Result<std::optional<Error>> PrivateMember::compare(const Found& ledger,
                                                    const group::TxPosition& place) {
    Cards* all = TRY(cards());
    for (const chain::Member& entry : ledger.genesis.members.members) {
        if (entry.id == id_ && keys_.fit(entry, ledger.access.keys)) continue;
        const Cards::Match match = TRY(all->compare(entry, place));
        if (match == Cards::Match::same) continue;
        if (match == Cards::Match::other_keys)
            return Error{
                errc::private_strange,
                fmt::format("it has other keys for member {} than that member had published",
                            entry.id)};
        if (all->known_from() > 0)
            return Error{
                errc::private_pruned,
                fmt::format("the keys of member {} were not published in block {} or later",
                            entry.id, all->known_from())};
        return Error{errc::private_strange,
                     fmt::format("member {} had published no keys", entry.id)};
    }
    return std::nullopt;
}

}  // namespace holdfast::app
