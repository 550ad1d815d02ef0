// holdfast verify-proof: checks a proof file. It needs only the hash of the genesis.
#include <chrono>
#include <ctime>

#include <boost/json.hpp>
#include <fmt/chrono.h>
#include <fmt/format.h>

#include "app/commands/client/proven_json.h"
#include "app/commands/verbs.h"
#include "base/overload.h"
#include "chain/errors.h"
#include "chain/proofs/proof.h"
#include "consensus/pow/work_proof.h"
#include "crypto/hash.h"
#include "ledger/contracts/links/links_store.h"
#include "storage/files.h"

namespace holdfast::app {
namespace {

namespace json = boost::json;

/// The names and values of the output, in order.
using Lines = std::vector<std::pair<std::string, std::string>>;

std::string time_of(WallMillis time_ms) {
    const std::time_t seconds(static_cast<std::time_t>(time_ms / 1000));
    std::tm utc{};
    if (gmtime_r(&seconds, &utc) == nullptr) return std::to_string(time_ms) + " ms";
    return fmt::format("{:%Y-%m-%d %H:%M:%S} UTC", utc);
}

Lines lines_of(const chain::ProvenAccount& proven) {
    Lines lines{{"account", to_hex0x(proven.address.view())}};
    if (!proven.account) {
        lines.emplace_back("exists", "no: balance 0, nonce 0");
        return lines;
    }
    const bool has_code = proven.account->code_hash != crypto::keccak256({});
    lines.emplace_back("balance", proven.account->balance.to_decimal() + " wei");
    lines.emplace_back("nonce", std::to_string(proven.account->nonce));
    lines.emplace_back("code",
                       has_code ? "hash " + to_hex0x(proven.account->code_hash.view()) : "none");
    lines.emplace_back("storage", proven.account->storage_root == chain::empty_trie_root()
                                      ? "none"
                                      : "root " + to_hex0x(proven.account->storage_root.view()));
    return lines;
}

Lines lines_of(const chain::ProvenSlot& proven) {
    return {{"account", to_hex0x(proven.address.view())},
            {"slot", to_hex0x(proven.slot.view())},
            {"value", to_hex0x(proven.value.to_big_endian())},
            {"in decimal", proven.value.to_decimal()}};
}

Lines lines_of(const chain::ProvenReceipt& proven) {
    const chain::Transaction& transaction = proven.transaction.transaction;
    Lines lines{
        {"transaction", to_hex0x(proven.transaction.hash.view())},
        {"status", proven.receipt.success ? "succeeded" : "failed"},
        {"index", std::to_string(proven.index)},
        {"from", to_hex0x(proven.transaction.sender.view())},
        {"to", transaction.to ? to_hex0x(transaction.to->view()) : "none: contract creation"},
        {"value", transaction.value.to_decimal() + " wei"},
        {"nonce", std::to_string(transaction.nonce)},
        {"gas so far", std::to_string(proven.receipt.cumulative_gas_used)},
        {"logs", std::to_string(proven.receipt.logs.size())}};
    for (const chain::Log& log : proven.receipt.logs) {
        std::string text = "by " + to_hex0x(log.address.view());
        for (const Hash32& topic : log.topics)
            text += "\n            topic " + to_hex0x(topic.view());
        text += "\n            data  " + to_hex0x(log.data);
        lines.emplace_back("log", std::move(text));
    }
    return lines;
}

Lines lines_of_signers(const chain::Proven& proven) {
    Lines lines;
    const bool majority = proven.rule == chain::QuorumRule::majority;
    lines.emplace_back(
        "signed by", fmt::format("{} of {} members, weight {} of {}: more than {}", proven.signers,
                                 proven.members.members.size(), proven.signed_weight,
                                 proven.members.total_weight(), majority ? "half" : "two thirds"));
    lines.emplace_back("members", proven.changes == 0
                                      ? "those of genesis"
                                      : fmt::format("changed {} times since genesis, set {}",
                                                    proven.changes, proven.members.epoch));
    for (const chain::Recovery& one : proven.recoveries) {
        std::string lost;
        for (const chain::Member& member : one.lost)
            lost += fmt::format("{}{}", lost.empty() ? "" : ", ", member.id);
        lines.emplace_back("went on",
                           fmt::format("after block {}, approved by its operators, {}", one.height,
                                       lost.empty() ? "from a backup" : "without members " + lost));
    }
    lines.emplace_back(
        "engine",
        majority
            ? fmt::format("{}: valid if no member was dishonest", chain::to_string(proven.engine))
            : fmt::format("{}: valid if less than a third of the weight was dishonest",
                          chain::to_string(proven.engine)));
    return lines;
}

Lines lines_of(const chain::ProvenWork& work) {
    return {{"buried", fmt::format("under {} blocks, which took {} hashes", work.blocks,
                                   work.hashes.to_decimal())},
            {"engine", "pow: valid unless an attacker did as much work to deceive you"}};
}

Lines lines_of(const chain::Proven& proven, const Hash32& genesis) {
    const std::string_view what =
        std::visit(Overload{[](const chain::ProvenAccount&) { return "an account"; },
                            [](const chain::ProvenSlot&) { return "a slot of storage"; },
                            [](const chain::ProvenReceipt&) { return "a receipt"; }},
                   proven.value);
    Lines lines{{"proven", fmt::format("{}, as of block {}", what, proven.height)}};
    auto value = std::visit([](const auto& one) { return lines_of(one); }, proven.value);
    std::ranges::move(value, std::back_inserter(lines));
    lines.emplace_back("block",
                       fmt::format("{} {}", proven.height, to_hex0x(proven.block_hash.view())));
    lines.emplace_back("time", time_of(proven.time_ms));
    std::ranges::move(proven.work ? lines_of(*proven.work) : lines_of_signers(proven),
                      std::back_inserter(lines));
    lines.emplace_back("genesis", to_hex0x(genesis.view()));
    return lines;
}

/// The error may quote the file, which is untrusted.
std::string one_line(const Error& error) {
    constexpr size_t length_max = 400;
    std::string text = describe(error);
    for (char& c : text)
        if (c == '\n')
            c = ' ';
        else if (c < ' ' || c > '~')
            c = '?';
    if (text.size() > length_max) text.replace(length_max, std::string::npos, "...");
    return text;
}

struct VerifyProofArguments {
    std::string file, genesis, anchor, anchor_genesis;
    bool json = false;
};

/// Checks that another ledger knows the members that signed. So a proof with stolen keys of former
/// members fails.
Status check_anchor(const VerifyProofArguments& options, const chain::Proven& proven,
                    const Hash32& genesis) {
    if (options.anchor.empty()) return {};
    if (proven.work)
        return fail(chain::errc::proof_invalid,
                    "an anchor confirms the members that signed, but this ledger has proof of work "
                    "and no signatures: omit --anchor");
    const auto other = fixed_from_hex<Hash32>(options.anchor_genesis);
    if (!other)
        return fail(chain::errc::proof_malformed, "--anchor-genesis is not 32 bytes in hex");
    const auto bytes = TRY(storage::read_file(options.anchor, chain::proof_bytes_max));
    const auto proof = TRY(chain::parse_proof(text_of(bytes), chain::JsonStrictness::strict));
    const auto anchor = TRY(chain::check_proof(proof, *other, pow::check_work_proof));
    const auto* slot = std::get_if<chain::ProvenSlot>(&anchor.value);
    if (slot == nullptr || slot->address != ledger::links_address() ||
        slot->slot != ledger::link_members_slot(genesis))
        return fail(chain::errc::proof_invalid,
                    "the anchor is not for this ledger: create one with `holdfast proof anchor`");
    if (slot->value.to_big_endian() == proven.members.hash().bytes) return {};
    return fail(chain::errc::proof_other_members,
                "the members that signed are not those that the anchor's ledger knows: the members "
                "have changed between the two; use a newer anchor, or a proof of a newer block");
}

/// The lines of the text, and the values in addition.
json::object json_of(const chain::Proven& proven, const Lines& lines, double milliseconds) {
    json::object object{{"ok", true}, {"height", proven.height.value}};
    json::array logs;
    for (const auto& [name, value] : lines)
        if (name == "log")
            logs.emplace_back(value);
        else
            object[name] = value;
    if (std::holds_alternative<chain::ProvenReceipt>(proven.value)) object["log"] = std::move(logs);
    object["values"] = values_of(proven);
    object["milliseconds"] = milliseconds;
    return object;
}

Result<ExitCode> verify_file(const VerifyProofArguments& options) {
    const auto genesis = fixed_from_hex<Hash32>(options.genesis);
    if (!genesis)
        return refuse_option(fmt::format("--genesis {} is not 32 bytes in hex", options.genesis));
    const auto bytes = TRY(storage::read_file(options.file, chain::proof_bytes_max));
    const auto start = std::chrono::steady_clock::now();
    const auto proof = chain::parse_proof(text_of(bytes), chain::JsonStrictness::strict);
    const auto proven = proof ? chain::check_proof(*proof, *genesis, pow::check_work_proof)
                              : Result<chain::Proven>(std::unexpected(proof.error()));
    const Status anchored = proven ? check_anchor(options, *proven, *genesis) : Status();
    const std::chrono::duration<double, std::milli> took = std::chrono::steady_clock::now() - start;
    if (!proven || !anchored) {
        print_err("NOT PROVEN: {}\n", one_line(proven ? anchored.error() : proven.error()));
        return ExitCode::failed;
    }
    Lines lines = lines_of(*proven, *genesis);
    if (!options.anchor.empty()) lines.emplace_back("anchored in", options.anchor_genesis);
    if (options.json) return print_json(json_of(*proven, lines, took.count()));
    for (const auto& [name, value] : lines) print_out("{:<11} {}\n", name, value);
    print_out("{:<11} in {:.1f} ms\n", "checked", took.count());
    return ExitCode::ok;
}

}  // namespace

void add_verify_proof_command(CLI::App& app, Run& chosen) {
    auto options = std::make_shared<VerifyProofArguments>();
    CliCommand command(app, "verify-proof", "Check a proof offline");
    command.option("file", options->file, "File with the proof", opt::required)
        .option("--genesis", options->genesis,
                "Hash of the ledger's genesis, from a source that you trust", opt::required)
        .option("--anchor", options->anchor,
                "Proof of the members by another ledger, from `holdfast proof anchor`. "
                "It detects stolen keys of former members")
        .option("--anchor-genesis", options->anchor_genesis, "Hash of the other ledger's genesis",
                opt::needs("--anchor"))
        .json(options->json)
        .runs(chosen, options, verify_file);
    command.app().get_option("--anchor")->needs("--anchor-genesis");
}

}  // namespace holdfast::app
