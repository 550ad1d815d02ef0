// A new node: its id, its keys, its addresses and its folder.
#pragma once

#include <filesystem>
#include <string>

#include "app/config/config.h"
#include "app/config/keys.h"
#include "chain/members/member.h"

namespace holdfast::app {

/// The first is for the API; the next are for peers, the operator and the gateway.
inline constexpr uint16_t ports_per_node = 10;
/// Errors: errc::init_invalid.
Status check_ports(uint16_t port_base, size_t nodes);

struct NewNode {
    NodeId id;
    crypto::NodeSeed voting = new_node_key();
    crypto::NodeSeed transport = new_node_key();
    crypto::SecretKey operator_key = new_account_key();
    std::string host;  ///< as typed_host gives it
    uint16_t port = 0;

    [[nodiscard]] std::string endpoint(unsigned offset) const;
    [[nodiscard]] chain::Member member() const;
    /// Sets the settings that follow from the node itself.
    void fill(Config& config) const;
};

/// Where `init` puts the operator's key, which the node can do without.
inline constexpr std::string_view operator_key_file = "keys/operator.key";

/// Creates their folder, which no other user may enter. Errors: those of write_key.
Status write_keys(const std::filesystem::path& folder, const NewNode& node);

}  // namespace holdfast::app
