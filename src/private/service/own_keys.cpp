// `member rekey` on a private ledger adds numbered keys to the folder, as it does for any node.
#include "private/service/own_keys.h"

#include <algorithm>
#include <cstdlib>

#include <fmt/format.h>
#include <unistd.h>

#include "app/config/encrypted_key.h"
#include "app/config/first_store.h"
#include "app/config/node_keys.h"
#include "storage/files.h"

namespace holdfast::app {

namespace fs = std::filesystem;

// This one is written last.
bool PrivateKeys::exist() const {
    return storage::is_there(folder_ / operator_file);
}

std::vector<fs::path> PrivateKeys::files() const {
    std::vector<fs::path> all;
    for (const std::string_view name : {voting_file, sealing_file, operator_file})
        for (const fs::path& file : key_files_at(folder_ / name))
            if (form_of(file)) all.push_back(file);
    return all;
}

Status PrivateKeys::create(KeyForm form) const {
    TRY(make_folder(folder_));
    fs::permissions(folder_.parent_path(), fs::perms::owner_all);
    fs::permissions(folder_, fs::perms::owner_all);
    for (const std::string_view name : {voting_file, sealing_file})
        if (!storage::is_there(folder_ / name))
            TRY(write_key(folder_ / name, new_node_key().view(), form));
    return write_key(folder_ / operator_file, new_account_key().view(), form);
}

Result<sealing::Card> PrivateKeys::card(NodeId member) const {
    const auto voting = TRY(read_node_key(key_files_at(folder_ / voting_file).back()));
    const auto seal = TRY(read_node_key(key_files_at(folder_ / sealing_file).back()));
    const auto account = TRY(operator_key());
    return sealing::Card{.member = member,
                         .number = 0,
                         .voting_key = crypto::NodeKey(voting).public_key(),
                         .sealing_key = sealing::SealingKey(seal).listed(),
                         .operator_account = account_of(account)};
}

Result<std::vector<sealing::SealingKey>> PrivateKeys::sealing_keys() const {
    if (!storage::is_there(folder_ / sealing_file))
        return fail(errc::private_off, fmt::format("{} has no key", folder_.string()));
    std::vector<sealing::SealingKey> keys;
    for (const fs::path& file : key_files_at(folder_ / sealing_file))
        keys.emplace_back(TRY(read_node_key(file)));
    return keys;
}

Result<crypto::NodeKey> PrivateKeys::voting_key(const crypto::NodePublicKey& named) const {
    for (const fs::path& file : key_files_at(folder_ / voting_file)) {
        crypto::NodeKey key(TRY(read_node_key(file)));
        if (key.public_key() == named) return key;
    }
    return fail(errc::private_off, "the newest card of this member has another voting key");
}

Result<crypto::AccountKey> PrivateKeys::operator_key() const {
    return read_account_key((folder_ / operator_file).string());
}

Result<bool> PrivateKeys::fit(const chain::Member& entry) const {
    const auto own = TRY(sealing_keys());
    const auto account = operator_key();
    return std::ranges::find(own, entry.transport_key, &sealing::SealingKey::listed) != own.end() &&
           voting_key(entry.voting_key) && account &&
           account_of(*account) == entry.operator_account;
}

KeyForm private_key_form(const Config& node) {
    const bool has_passphrase =
        std::getenv(passphrase_variable) != nullptr || ::isatty(STDIN_FILENO) == 1;
    return is_in_device(node.voting_key) && has_passphrase ? KeyForm::encrypted
                                                           : form_of_node_keys(node);
}

}  // namespace holdfast::app
