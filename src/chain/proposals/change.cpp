// Changes as words and as bytes, and what they mean for users.
#include "chain/proposals/change.h"

#include <array>

#include <fmt/format.h>

#include "base/overload.h"
#include "base/saved_text.h"
#include "chain/members/tolerance.h"

namespace holdfast::chain {
namespace {

/// A fixed list, not a property of Unicode: signed texts must never change.
bool is_hidden_character(uint32_t code) {
    constexpr std::pair<uint32_t, uint32_t> ranges[] = {
        {0, 0x1f},        {0x7f, 0x9f},     {0xad, 0xad},      {0x61c, 0x61c},
        {0x180e, 0x180e}, {0x200b, 0x200f}, {0x2028, 0x202e},  {0x2060, 0x206f},
        {0xfeff, 0xfeff}, {0xfff9, 0xfffb}, {0xe0000, 0xe007f}};
    return std::ranges::any_of(
        ranges, [code](const auto& range) { return code >= range.first && code <= range.second; });
}

/// Of one character in UTF-8.
uint32_t code_point_of(ByteView character) {
    uint32_t code = character[0] & (0xffU >> character.size());
    for (const uint8_t next : character.subspan(1)) code = code << 6 | (next & 0x3fU);
    return code;
}

std::string node_details(const Member& node) {
    return fmt::format(", account {}, voting key {}, transport key {}, endpoint \"{}\"",
                       to_hex0x(node.operator_account.view()), to_hex0x(node.voting_key.view()),
                       to_hex0x(node.transport_key.view()), escaped_text(node.endpoint));
}

std::string parameters_summary(const SetParameters& change) {
    std::string text;
    for (const auto& [name, value] : change.values)
        text += fmt::format("{} {} = {}", text.empty() ? "set" : ",", escaped_text(name),
                            value.to_decimal());
    return change.from.value == 0 ? text
                                  : fmt::format("{}, not before block {}", text, change.from);
}

}  // namespace

std::string_view kind_name(const ProposedChange& change) {
    constexpr std::array names{"add-member", "remove-member", "add-observer",  "promote",
                               "parameters", "rules",         "administrator", "operator"};
    static_assert(names.size() == std::variant_size_v<ProposedChange>);
    return names.at(change.index());
}

bool is_about_nodes(const ProposedChange& change) {
    return std::holds_alternative<AddMember>(change) ||
           std::holds_alternative<RemoveMember>(change) ||
           std::holds_alternative<AddObserver>(change) ||
           std::holds_alternative<PromoteObserver>(change);
}

std::string change_summary(const ProposedChange& change) {
    return std::visit(
        Overload{
            [](const AddMember& it) {
                return fmt::format("add member {} with weight {}", it.member.id, it.member.weight);
            },
            [](const RemoveMember& it) { return fmt::format("remove member {}", it.id); },
            [](const AddObserver& it) { return fmt::format("add observer {}", it.member.id); },
            [](const PromoteObserver& it) {
                return fmt::format("promote observer {} to a member with weight {}", it.id,
                                   it.weight);
            },
            [](const SetParameters& it) { return parameters_summary(it); },
            [](const AdoptRules& it) { return fmt::format("adopt rules {}", it.rules.number); },
            [](const AppointAdministrator& it) {
                return fmt::format("appoint {} as an administrator", to_hex0x(it.account.view()));
            },
            [](const ReplaceOperator& it) {
                return fmt::format("replace the operator of member {} by {}", it.change.id,
                                   to_hex0x(it.change.account.view()));
            }},
        change);
}

std::string change_text(const ProposedChange& change) {
    std::string text = change_summary(change);
    if (const auto* added = std::get_if<AddMember>(&change)) text += node_details(added->member);
    if (const auto* added = std::get_if<AddObserver>(&change)) text += node_details(added->member);
    return text;
}

std::string escaped_text(std::string_view text) {
    std::string out;
    while (!text.empty()) {
        const auto lead = static_cast<uint8_t>(text.front());
        const std::string_view character = text.substr(0, lead < 0x80   ? 1
                                                          : lead < 0xe0 ? 2
                                                          : lead < 0xf0 ? 3
                                                                        : 4);
        if (not_utf8(character)) {
            out += fmt::format("\\x{:02x}", lead);
            text.remove_prefix(1);
            continue;
        }
        const uint32_t code = code_point_of(view_of(character));
        if (code == '"' || code == '\\') out += '\\';
        out +=
            is_hidden_character(code) ? fmt::format("\\u{{{:x}}}", code) : std::string(character);
        text.remove_prefix(character.size());
    }
    return out;
}

Bytes encode_change(const ProposedChange& change) {
    ByteWriter out;
    out.tag(change);
    out(change);
    return out.take();
}

Result<ProposedChange> decode_change(ByteView bytes) {
    ByteReader in(bytes);
    ProposedChange change;
    in.tag(change);
    in(change);
    TRY(in.finish());
    return change;
}

// Every engine replaces a silent leader after twice its time-out at most.

LedgerEffects effects_of(const ChainParams& terms, const MemberSet& members, EngineKind engine) {
    constexpr uint64_t plain_transfer_gas = 21'000, day_ms = 86'400'000;
    const Parameters& parameters = terms.parameters;
    return {.transfer_price = idle_base_fee(terms.fees) * U256(plain_transfer_gas),
            .members = members.members.size(),
            .may_fail = tolerance_of(members, engine).failing,
            .pause_ms =
                2 * (engine == EngineKind::bft ? terms.delta_ms : parameters.election_timeout_ms),
            .idle_blocks_per_day = day_ms / std::max<uint64_t>(parameters.empty_interval_ms, 1)};
}

bool is_much_worse(const LedgerEffects& before, const LedgerEffects& after) {
    const auto is_tenfold = [](const U256& from, const U256& to) {
        return to > from && to >= from * U256(10);
    };
    return is_tenfold(before.transfer_price, after.transfer_price) ||
           is_tenfold(before.pause_ms, after.pause_ms) ||
           is_tenfold(before.idle_blocks_per_day, after.idle_blocks_per_day);
}

}  // namespace holdfast::chain
