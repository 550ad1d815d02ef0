// The fields of one object of a genesis, read by name as geth does: numbers as JSON, decimal or
// hex, and null for an absent field. Fields that were not read are reported.
#pragma once

#include <set>

#include <fmt/format.h>

#include "base/bytes.h"
#include "base/u256.h"
#include "chain/genesis/genesis_diagnostics.h"
#include "chain/genesis/json_tree.h"

namespace holdfast::chain {

class GenesisFields {
  public:
    /// `path` is the object's place in the file; empty for the outermost one.
    GenesisFields(GenesisDiagnostics& diagnostics, const Json& json, std::string path);

    /// Null if the field is absent or, as some tools write it, null.
    const Json* take(std::string_view name);
    const Json* take(std::string_view name, Json::Kind kind);
    void require(std::initializer_list<std::string_view> names);
    void refuse(std::string_view name, std::string_view why, Errc code);
    /// errc::genesis_malformed.
    void refuse(std::string_view name, std::string_view why);
    void warn(std::string_view name, std::string_view why);

    /// A number, or a string of decimal digits or of hex with 0x. An absent field changes nothing.
    void number(std::string_view name, U256& out);
    void number(std::string_view name, uint64_t& out);
    void boolean(std::string_view name, bool& out);
    void text(std::string_view name, std::string& out);
    void bytes(std::string_view name, Bytes& out);
    template <class Fixed>
    void fixed(std::string_view name, Fixed& out) {
        const Json* json = take(name, Json::Kind::string);
        if (json == nullptr) return;
        if (const auto value = fixed_from_hex<Fixed>(json->text))
            out = *value;
        else
            refuse(name,
                   fmt::format("{} is not {} bytes in hex", quoted(json->text), Fixed::size_bytes));
    }
    void address(std::string_view name, Address& out);

    /// Fields of geth that have no meaning here, whatever their value.
    void ignore(std::initializer_list<std::string_view> names);
    /// A field of geth for something that does not exist here, so it must be zero.
    void must_be_zero(std::string_view name);
    /// A known field that has no effect with the other values.
    void must_be_absent(std::string_view name, std::string_view why);
    /// Reports every field that was not read.
    void finish();

  private:
    [[nodiscard]] std::string path_of(std::string_view name) const;
    void warn_of_null(std::string_view name, std::string_view instead);
    static std::string quoted(std::string_view text);

    GenesisDiagnostics& diagnostics_;
    const Json& json_;
    std::string path_;
    std::set<std::string_view> requested_;
};

/// Checks the checksum in the case of the letters, if there is one. `place` is for the message.
void check_address(GenesisDiagnostics& diagnostics, std::string_view place, std::string_view text);

}  // namespace holdfast::chain
