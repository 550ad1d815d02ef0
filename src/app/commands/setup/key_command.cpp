// holdfast key: works without a running node.
#include <memory>

#include <boost/json.hpp>
#include <fmt/format.h>

#include "app/commands/verbs.h"
#include "app/config/config.h"
#include "app/config/keys.h"

namespace holdfast::app {
namespace {

struct KeyArguments {
    std::string file;
    std::vector<std::string> files;
    std::string kind = "node";
    bool kind_given = false;
    bool json = false;
    bool encrypt = false;
};

/// The public parts of a key. A key file does not say what its key is for.
struct PublicHalves {
    std::string of_node, of_account;
};

boost::json::object json_of(const PublicHalves& halves, const std::string& file = {}) {
    boost::json::object object;
    if (!file.empty()) object["file"] = file;
    if (!halves.of_node.empty()) object["publicKey"] = halves.of_node;
    if (!halves.of_account.empty()) object["account"] = halves.of_account;
    return object;
}

std::string node_text(const crypto::NodePublicKey& key) {
    return to_hex0x(key.view());
}

std::string account_text(const crypto::AccountKey& key) {
    return to_hex0x(account_of(key).view());
}

Result<ExitCode> new_key(const KeyArguments& options) {
    PublicHalves halves;
    const KeyForm form = options.encrypt ? KeyForm::encrypted : KeyForm::plain;
    if (is_in_device(options.file)) {
        if (options.kind == "node")
            halves.of_node = node_text(TRY(create_voting_key(options.file)).public_key());
        else
            halves.of_account = account_text(TRY(create_account_key(options.file)));
    } else if (options.kind == "node") {
        const crypto::NodeSeed seed = new_node_key();
        halves.of_node = node_text(crypto::NodeKey(seed).public_key());
        TRY(write_key(options.file, seed.view(), form));
    } else {
        const crypto::SecretKey key = new_account_key();
        halves.of_account = account_text(key);
        TRY(write_key(options.file, key.view(), form));
    }
    if (options.json)
        print_json(json_of(halves, options.file));
    else if (options.kind == "node")
        print_out("{}: public key {}\n", options.file, halves.of_node);
    else
        print_out("{}: account {}\n", options.file, halves.of_account);
    return ExitCode::ok;
}

Result<ExitCode> show_key(const KeyArguments& options) {
    PublicHalves halves;
    if (options.kind == "node")
        halves.of_node = node_text(TRY(read_voting_key(options.file)).public_key());
    // Without --kind, print both parts, if the key can be an account's. A device knows its kind.
    if (options.kind == "account" || (!options.kind_given && !is_in_device(options.file))) {
        const auto key = read_account_key(options.file);
        if (!key && options.kind == "account") return std::unexpected(key.error());
        if (key) halves.of_account = account_text(*key);
    }
    if (options.json) return print_json(json_of(halves));
    print_out("{}\n", options.kind == "node" ? halves.of_node : halves.of_account);
    std::fflush(stdout);
    if (options.kind == "node" && !halves.of_account.empty())
        print_err(
            "This is the public key, if the file contains a node's key (voting, transport). "
            "If it contains an account's key, the account is {} (--kind account).\n",
            halves.of_account);
    return ExitCode::ok;
}

/// One after the other, so that an error leaves the rest as they are.
Result<ExitCode> rewrite_keys(const std::vector<std::string>& files, KeyForm form) {
    for (const std::string& file : files) {
        TRY(rewrite_key(file, form));
        print_out("{}: {}\n", file, form == KeyForm::encrypted ? "encrypted" : "not encrypted");
    }
    return ExitCode::ok;
}

}  // namespace

void add_key_command(CLI::App& app, Run& chosen) {
    auto options = std::make_shared<KeyArguments>();
    CLI::App* command = app.add_subcommand("key", "Create, show or encrypt keys");
    command->require_subcommand(1);
    for (const bool makes : {true, false}) {
        CLI::App* verb = command->add_subcommand(
            makes ? "new" : "show", makes ? "Create a key file, with mode 0600"
                                          : "Print the public key or the account of a key file");
        const CLI::Option* kind =
            verb->add_option(
                    "--kind", options->kind,
                    "Kind of key: node (Ed25519, for voting and transport) or account (secp256k1)")
                ->check(CLI::IsMember({"node", "account"}))
                ->capture_default_str();
        verb->add_option("file", options->file,
                         makes ? "Key file to create, or PKCS#11 URI of a key in a device"
                               : "Key file to read, or PKCS#11 URI")
            ->required();
        verb->add_flag("--json", options->json, "Print JSON");
        if (makes) verb->add_flag("--encrypt", options->encrypt, "Encrypt it under a passphrase");
        verb->callback([options, kind, makes, &chosen] {
            options->kind_given = kind->count() > 0;
            chosen = [options, makes] { return makes ? new_key(*options) : show_key(*options); };
        });
    }
    for (const KeyForm form : {KeyForm::encrypted, KeyForm::plain}) {
        const bool encrypts = form == KeyForm::encrypted;
        CLI::App* verb = command->add_subcommand(
            encrypts ? "encrypt" : "decrypt",
            encrypts ? "Encrypt key files under a passphrase" : "Remove this encryption");
        verb->add_option("file", options->files, "Key files")->required();
        verb->callback([options, form, &chosen] {
            chosen = [options, form] { return rewrite_keys(options->files, form); };
        });
    }
}

}  // namespace holdfast::app
