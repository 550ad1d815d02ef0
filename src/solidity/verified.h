// What a node keeps of a contract whose source its operator has verified.
#pragma once

#include <map>
#include <memory>

#include "solidity/abi.h"

namespace holdfast::solidity {

namespace errc {
inline constexpr Errc bad_record{"contract.bad_record"};
}  // namespace errc

inline constexpr size_t record_bytes_max = 8 * 1024 * 1024, source_files_max = 1024;

struct Verified {
    Hash32 code_hash;
    std::string name, file;  ///< of the contract, and of the source that defines it
    std::string compiler;    ///< its version
    /// False: the hash of the metadata differs, or the code has none. Then comments and names may
    /// differ too.
    bool is_exact = false;
    std::string settings, abi_json;  ///< JSON, as the compiler wrote them
    Abi abi;
    std::map<std::string, std::string> sources;  ///< by the name of the file
    /// What the compiler left open, and the code on the ledger has: by name, as hex.
    std::map<std::string, std::string> immutables, libraries;
};

/// Only a hash of the metadata ties comments and names to the code. `settings`: the compiler's.
bool puts_hash_in_code(std::string_view settings);

std::string to_json(const Verified& verified);
/// Errors: errc::bad_record, errc::bad_abi.
Result<Verified> parse_verified(std::string_view json);

/// Thread-safe.
class Sources {
  public:
    virtual ~Sources() = default;
    /// Null: this code is not verified here.
    [[nodiscard]] virtual std::shared_ptr<const Verified> find(const Hash32& code_hash) const = 0;
    /// Replaces an earlier record of the same code.
    virtual Status keep(const Verified& verified) = 0;
};

}  // namespace holdfast::solidity
