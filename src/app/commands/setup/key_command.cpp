// holdfast key: works without a running node.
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
    CliCommand key(app, "key", "Create, show or encrypt keys");
    const auto of_one_key = [&](const char* name, const char* summary, auto act, const char* file) {
        const auto note_kind = [options](CLI::App& given) {
            options->kind_given = given.count("--kind") > 0;
        };
        return key.verb(name, summary)
            .runs(chosen, options, act, note_kind)
            .option("--kind", options->kind,
                    "Kind of key: node (Ed25519, for voting and transport) or account (secp256k1)",
                    CLI::IsMember({"node", "account"}), opt::shows_default)
            .option("file", options->file, file, opt::required)
            .json(options->json);
    };
    of_one_key("new", "Create a key file, with mode 0600", new_key,
               "Key file to create, or PKCS#11 URI of a key in a device")
        .option("--encrypt", options->encrypt, "Encrypt it under a passphrase");
    of_one_key("show", "Print the public key or the account of a key file", show_key,
               "Key file to read, or PKCS#11 URI");
    key.verb("encrypt", "Encrypt key files under a passphrase")
        .runs(chosen, [options] { return rewrite_keys(options->files, KeyForm::encrypted); })
        .option("file", options->files, "Key files", opt::required);
    key.verb("decrypt", "Remove this encryption")
        .runs(chosen, [options] { return rewrite_keys(options->files, KeyForm::plain); })
        .option("file", options->files, "Key files", opt::required);
}

}  // namespace holdfast::app
