// JSON around the binary plan, so that operators can read the decision.
#include "app/client/recovery_file.h"

#include <algorithm>

#include <boost/json.hpp>
#include <fmt/format.h>

#include "app/client/json_at.h"
#include "app/client/operator_approvals.h"
#include "app/config/keys.h"
#include "base/saved_text.h"
#include "storage/files.h"

namespace holdfast::app {
namespace {

namespace fs = std::filesystem;
namespace json = boost::json;

}  // namespace

void RecoveryFile::add(const crypto::RecoverableSignature& approval) {
    auto& all = decision().approvals;
    if (std::ranges::find(all, approval) == all.end()) all.push_back(approval);
}

Result<crypto::RecoverableSignature> add_approval(RecoveryFile& file,
                                                  const crypto::AccountKey& key) {
    const chain::Recovery& decision = file.decision();
    const Address account = account_of(key);
    const auto operates = [&](const std::vector<chain::Member>& members) {
        return std::ranges::find(members, account, &chain::Member::operator_account) !=
               members.end();
    };
    if (!operates(decision.members.members) && !operates(decision.lost))
        return fail(errc::recovery_no_operator, to_hex0x(account.view()));
    auto approval = sign_approval(decision.text(), key);
    if (approval) file.add(*approval);
    return approval;
}

Status write_recovery_file(const std::filesystem::path& file, const RecoveryFile& content) {
    json::object plan{{"format", recovery_format},
                      {"decision", content.decision().text()},
                      {"approvals", content.decision().approvals.size()},
                      {"plan", to_hex0x(node::encode(content.recovery))}};
    if (!content.restarted.empty()) plan["restarted"] = json::value_from(content.restarted);
    if (!content.journals.empty()) plan["journals"] = json::value_from(content.journals);
    return storage::write_file(file, view_of(json::serialize(plan) + "\n"), 0644);
}

Result<RecoveryFile> read_recovery_file(const std::filesystem::path& file) {
    const auto bytes = TRY(storage::read_file(file, recovery_bytes_max));
    const auto malformed = [&](std::string_view why) {
        return fail(node::errc::recovery_malformed, fmt::format("{}: {}", file.string(), why));
    };
    const auto text = TRY(saved_text(text_of(bytes), node::errc::recovery_malformed));
    boost::system::error_code error;
    const json::value tree = json::parse(text, error);
    const json::object* fields = tree.if_object();
    if (error || fields == nullptr) return malformed("not JSON");
    if (string_at(tree, "/format") != recovery_format)
        return malformed("not written by `holdfast recover plan`");
    const json::value* plan = fields->if_contains("plan");
    const auto encoded =
        plan != nullptr && plan->is_string() ? from_hex(plan->as_string()) : std::nullopt;
    if (!encoded) return malformed("the field `plan` is missing");
    auto recovery = TRY(node::decode_recovery_plan(*encoded));
    RecoveryFile content{.recovery = std::move(recovery)};
    if (const json::value* restarted = fields->if_contains("restarted")) {
        auto ids = json::try_value_to<std::vector<uint64_t>>(*restarted);
        if (!ids) return malformed("`restarted` is not a list of members");
        content.restarted = std::move(*ids);
    }
    if (const json::value* journals = fields->if_contains("journals")) {
        auto hashes = json::try_value_to<std::vector<std::string>>(*journals);
        if (!hashes) return malformed("`journals` is not a list of hashes");
        content.journals = std::move(*hashes);
    }
    return content;
}

void forget_restart_file(const Config& config, const Hash32& instance) {
    std::error_code error;
    const fs::path file = config.path(config.genesis).parent_path() / restart_file_name;
    if (!fs::exists(file, error)) return;
    const auto plan = read_recovery_file(file);
    if (plan && plan->decision().name() == instance) fs::remove(file, error);
}

}  // namespace holdfast::app
