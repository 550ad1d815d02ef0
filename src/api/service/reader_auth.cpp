// Recovers the signer once for each pass, and reads its rights once after each change of rights.
#include "api/service/reader_auth.h"

#include "api/service/log_query.h"
#include "api/wire/pass.h"
#include "crypto/typed_address.h"
#include "ledger/senders.h"
#include "oidc/token.h"

namespace holdfast::api {

namespace {

Error no_pass(std::string_view why) {
    return {errc::pass_needed,
            fmt::format("{}; `holdfast pass` makes one, to be shown as http://HOST:PORT/?pass=... "
                        "or as a bearer token",
                        why)};
}

}  // namespace

// Each change of rights has a log. If a block does not follow the last one, blocks were rolled back
// or skipped by a snapshot, and their changes are unknown.
void ReaderAuth::on_block(const chain::Header& header) {
    static const BloomQuery rights({.addresses = {ledger::rights_address()},
                                    .topics = {},
                                    .block_hash = {},
                                    .from = {},
                                    .to = {}});
    const bool follows = header.number == newest_.next();
    newest_ = header.number;
    time_ = header.timestamp;
    if (!follows || rights.may_match(header.logs_bloom)) ++changes_;
}

void ReaderAuth::look() {
    // Set first, so that later changes cause another look-up.
    seen_ = changes_;
    const ledger::LedgerView reader = backend_.reader();
    const ledger::Roles demanded =
        ledger::read_rights_rules(ledger::rights_view(reader).rights).demanded;
    are_required_ = (demanded & ledger::reader_role) != 0;
}

ReaderAuth::Account* ReaderAuth::account_of(std::string_view token) {
    if (const auto known = accounts_.find(token); known != accounts_.end()) return &known->second;
    const auto pass = pass_from(token);
    const auto signer = pass ? signer_of(*pass, backend_.genesis_hash()) : std::nullopt;
    if (!signer) return nullptr;
    if (accounts_.size() >= passes_max) accounts_.clear();
    return &accounts_.emplace(token, Account{.address = *signer, .until = pass->until})
                .first->second;
}

std::optional<Error> ReaderAuth::refuse(std::string_view token) {
    if (!are_required()) return std::nullopt;
    if (token.empty()) return no_pass("none was shown");
    if (is_own(token)) return std::nullopt;
    if (oidc::is_jwt(token)) return no_pass("this node has no oidc.issuer, so a JWT is none");
    Account* account = account_of(token);
    if (account == nullptr) return no_pass("what was shown is none");
    if (account->until <= time_) return no_pass("it has run out");
    return refuse(*account);
}

bool ReaderAuth::is_own(std::string_view token) const {
    return !own_token_.empty() && is_same_secret(token, own_token_);
}

std::optional<Error> ReaderAuth::refuse(const Address& reader) {
    if (!are_required()) return std::nullopt;
    return refuse(by_address_.try_emplace(reader, Account{.address = reader}).first->second);
}

std::optional<Error> ReaderAuth::refuse(Account& account) {
    if (account.seen != seen_) {
        const ledger::LedgerView reader = backend_.reader();
        account.may_read = ledger::read_rights(ledger::rights_view(reader).rights, account.address)
                               .has(ledger::reader_role);
        account.seen = seen_;
    }
    if (account.may_read) return std::nullopt;
    // A pass for another ledger gives an unknown account: so the error names it.
    return Error{ledger::errc::role_missing,
                 fmt::format("reader ({})", crypto::with_checksum(account.address))};
}

bool is_same_secret(std::string_view given, std::string_view secret) {
    if (given.size() != secret.size()) return false;
    uint8_t difference = 0;
    for (size_t i = 0; i < secret.size(); ++i)
        difference |= static_cast<uint8_t>(given[i] ^ secret[i]);
    return difference == 0;
}

}  // namespace holdfast::api
