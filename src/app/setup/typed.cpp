// Parses what was typed. If a mistake is obvious, the error proposes the correction.
#include "app/setup/typed.h"

#include <algorithm>
#include <filesystem>

#include <boost/asio/ip/address.hpp>
#include <fmt/format.h>
#include <unistd.h>

#include "app/client/sender.h"
#include "app/config/config.h"
#include "app/config/development.h"
#include "app/config/first_store.h"
#include "app/config/print.h"
#include "app/setup/init.h"
#include "base/loopback.h"
#include "base/saved_text.h"
#include "chain/members/member.h"
#include "crypto/typed_address.h"
#include "storage/files.h"

namespace holdfast::app {
namespace {

constexpr size_t port_characters = 6;     ///< ":65535"
constexpr size_t bracket_characters = 2;  ///< around an IPv6 address
constexpr size_t host_characters_max =
    chain::endpoint_bytes_max - port_characters - bracket_characters;

std::unexpected<Error> fail_typed(std::string_view option, std::string_view typed,
                                  std::string_view why) {
    return fail(app::errc::init_invalid,
                fmt::format("{} {}: {}", option, without_password(typed), why));
}

/// The host in a text that may be a URL or have a port.
std::string_view host_in(std::string_view text) {
    if (const size_t scheme = text.find("://"); scheme != std::string_view::npos)
        text.remove_prefix(scheme + 3);
    text = text.substr(0, text.find('/'));
    if (text.starts_with('[')) return text.substr(1, std::max<size_t>(text.find(']'), 1) - 1);
    // With several colons, it is an IPv6 address without a port.
    return std::ranges::count(text, ':') == 1 ? text.substr(0, text.find(':')) : text;
}

bool is_name(std::string_view host) {
    if (host.empty() || host.size() > host_characters_max) return false;
    const auto in_name = [](char c) {
        return (c >= 'a' && c <= 'z') || (c >= 'A' && c <= 'Z') || (c >= '0' && c <= '9') ||
               c == '-' || c == '_' || c == '.';
    };
    if (!std::ranges::all_of(host, in_name) || host.front() == '.' || host.contains("..") ||
        host.front() == '-')
        return false;
    // After its last dot, a name has letters: "10.0.0.256" is an address that does not exist.
    const std::string_view last = host.substr(host.rfind('.') + 1);
    return last.find_first_not_of("0123456789") != std::string_view::npos || last.empty();
}

std::optional<U256> typed_amount(std::string_view text) {
    if (const auto whole = U256::parse(text)) return checked_mul(*whole, ether(1));
    if (text.ends_with("ether") || text.ends_with("gwei")) return parse_amount(text);
    if (text.ends_with("wei")) return parse_amount(text.substr(0, text.size() - 3));
    return parse_amount(std::string(text) + "ether");
}

Result<Address> typed_account(std::string_view option, std::string_view text, size_t equals) {
    const auto address = crypto::typed_address(text.substr(0, equals));
    if (address) return *address;
    return fail_typed(option, text,
                      address.error().code == crypto::errc::address_checksum
                          ? "the address has a wrong checksum, so a digit is mistyped: copy it "
                            "again from where it is known"
                          : "before the = must be an address: 0x and 40 hexadecimal digits");
}

/// As `cast code` prints it, or eth_getCode returns it.
Result<Bytes> read_code(std::string_view typed, const std::string& file) {
    constexpr size_t code_bytes_max = 24'576;  // [EIP-170]
    constexpr size_t saved_bytes_max = 4 * code_bytes_max;
    const Bytes read = TRY(storage::read_file(file, saved_bytes_max));
    std::string_view text = TRY(saved_text(text_of(read), errc::init_invalid));
    constexpr std::string_view padding = " \t\r\n\"";
    text.remove_prefix(std::min(text.find_first_not_of(padding), text.size()));
    text = text.substr(0, text.find_last_not_of(padding) + 1);
    auto code = from_hex(text);
    if (!code || code->empty())
        return fail_typed("--contract", typed,
                          "the file must have the code of the contract in hexadecimal digits, as "
                          "eth_getCode returns it");
    if (code->size() > code_bytes_max)
        return fail_typed("--contract", typed,
                          fmt::format("{} bytes of code, {} are allowed: this may be what creates "
                                      "the contract, not the code that eth_getCode returns",
                                      code->size(), code_bytes_max));
    return *code;
}

}  // namespace

Result<std::string> typed_host(std::string_view typed) {
    const std::string_view host = host_in(typed);
    boost::system::error_code error;
    const auto address = boost::asio::ip::make_address(std::string(host), error);
    if (error && !is_name(host))
        return fail_typed("--host", typed,
                          "neither an address nor a name; give the one at which the other members "
                          "reach this node, such as 10.0.0.2 or node2.example");
    if (host != typed && typed != fmt::format("[{}]", host))
        return fail_typed("--host", typed,
                          fmt::format("give the address alone, --host {}; the ports follow from "
                                      "--port-base",
                                      host));
    if (error) return std::string(host);
    if (address.is_unspecified() || address.is_multicast())
        return fail_typed("--host", typed,
                          "no node can connect to this address; give the one at which the other "
                          "members reach this node. To listen at all addresses, change "
                          "listen.peers and listen.api in config.toml afterwards");
    return address.to_string();
}

Result<std::string> typed_endpoint(std::string_view option, std::string_view typed) {
    const NodeAddress address = node_address(typed);
    const auto endpoint = parse_endpoint(address.endpoint);
    const bool is_api = option == "--rpc";  // peers have another form of TLS
    const bool is_plain = !address.is_https && address.user.empty() && address.path.empty();
    if (!endpoint || endpoint->port == 0 || !(is_api || is_plain))
        return fail_typed(option, typed, "give host:port of a running node, such as 10.0.0.1:8545");
    return address.text();
}

Result<std::map<Address, Bytes>> typed_contracts(const std::vector<std::string>& typed) {
    std::map<Address, Bytes> contracts;
    for (const std::string& text : typed) {
        if (text == "create2") {
            contracts.emplace(deployer().address, deployer().code);
            continue;
        }
        const size_t equals = text.find('=');
        if (equals == std::string::npos)
            return fail_typed("--contract", text,
                              "give create2, or ADDRESS=FILE with the code of the contract");
        const Address address = TRY(typed_account("--contract", text, equals));
        contracts.insert_or_assign(address, TRY(read_code(text, text.substr(equals + 1))));
    }
    return contracts;
}

Result<std::map<Address, U256>> typed_alloc(const std::vector<std::string>& typed) {
    std::map<Address, U256> amounts;
    for (const std::string& text : typed) {
        const size_t equals = text.find('=');
        if (equals == std::string::npos)
            return fail_typed("--alloc", text, "give ADDRESS=ETHER, such as 0x...=1000");
        const Address address = TRY(typed_account("--alloc", text, equals));
        const auto amount = typed_amount(std::string_view(text).substr(equals + 1));
        if (!amount)
            return fail_typed("--alloc", text,
                              "after the = must be an amount: ether, such as 1000 or 1.5, or with "
                              "a unit, such as 20gwei");
        // The amount was probably meant in wei, as everywhere else on Ethereum.
        if (const U256 most = ether(1'000'000'000'000); *amount >= most)
            print_err("holdfast: --alloc {}: that is {}; for wei write it behind the number\n",
                      text, amount_text(*amount));
        if (!amounts.emplace(address, *amount).second)
            return fail_typed(
                "--alloc", text,
                "this account stands there twice: give it once, with all that it gets");
    }
    return amounts;
}

bool is_near(const std::string& endpoint) {
    const auto parsed = parse_endpoint(endpoint);
    return parsed && is_loopback(parsed->host);
}

Status check_id(uint64_t id) {
    // A configuration cannot have a greater id.
    if (id > 0 && id <= INT64_MAX) return {};
    return fail(app::errc::init_invalid,
                fmt::format("--id {}: members count from 1; give a number that no other member "
                            "has or had",
                            id));
}

Status make_out(const std::string& typed) {
    namespace fs = std::filesystem;
    std::error_code ignored;
    for (fs::path folder = fs::absolute(typed); folder.has_relative_path();
         folder = folder.parent_path())
        if (fs::exists(folder, ignored) && !fs::is_directory(folder, ignored))
            return fail_typed("--out", typed,
                              fmt::format("{} is a file; give a folder", folder.string()));
    if (auto made = make_folder(typed); !made)
        return fail_typed(
            "--out", typed,
            fmt::format("cannot be created: {}; give another folder", made.error().detail));
    if (::access(typed.c_str(), W_OK | X_OK) != 0)
        return fail_typed(
            "--out", typed,
            fmt::format("the user who runs this (number {}) may not write there; give "
                        "another folder",
                        ::geteuid()));
    return {};
}

}  // namespace holdfast::app
