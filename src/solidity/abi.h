// The interface of a contract, and its calls, logs and errors as named values. [Solidity ABI]
// Any account can send any data, so the work and the result of decoding are limited.
#pragma once

#include "base/bytes.h"
#include "base/result.h"

namespace holdfast::solidity {

namespace errc {
inline constexpr Errc bad_abi{"contract.bad_abi"};
}  // namespace errc

inline constexpr size_t entries_max = 4096, types_max = 1024, type_depth_max = 16;
inline constexpr size_t word_bytes = 32;
inline constexpr size_t values_max = 64, value_bytes_max = 1024;

enum class Kind : uint8_t {
    unsigned_number,
    signed_number,
    address,
    boolean,
    fixed_bytes,  ///< also types that are shown as their raw word
    bytes,
    string,
    list,   ///< of any length
    array,  ///< of a fixed length
    tuple,
};

struct Type {
    Kind kind = Kind::tuple;
    size_t size = 0;            ///< bytes of a number or of fixed bytes; items of an array
    std::vector<size_t> parts;  ///< in Entry::types, all after this one
    std::string name;           ///< of the parameter; may be empty
    std::string text;           ///< as in a signature: "(uint256,address)[]"
    bool is_indexed = false;
    bool is_dynamic = false;
    size_t head_bytes = word_bytes;
};

enum class AbiEntryKind : uint8_t { function, event, error };

struct Entry {
    AbiEntryKind sort = AbiEntryKind::function;
    std::string name;
    std::vector<Type> types;  ///< the first one is the tuple of all parameters
    Hash32 id;                ///< the hash of the signature
    bool only_reads = false;

    /// "transfer(address,uint256)".
    [[nodiscard]] std::string signature() const { return name + types.front().text; }
    /// "address to, uint256 amount".
    [[nodiscard]] std::string parameters() const;
};

/// Lists and tuples are flattened. Only an empty list is a value itself.
struct Value {
    std::string name;  ///< such as "order.items[2].price"
    Kind kind = Kind::bytes;
    Bytes bytes;      ///< numbers have 32 bytes; at most value_bytes_max
    size_t size = 0;  ///< of all its bytes
};

struct Decoded {
    std::string name;
    std::vector<Value> values;
    bool has_more = false;  ///< than values_max
};

class Abi {
  public:
    /// From the compiler's JSON. Errors: errc::bad_abi.
    static Result<Abi> parse(std::string_view json);
    /// From constants of this program, such as "event Paid(address indexed to, uint256 amount)".
    /// They have no tuples.
    static Abi declared(std::span<const std::string_view> declarations);

    // Null: no entry has this selector, or the data does not fit its parameters.
    [[nodiscard]] std::optional<Decoded> call(ByteView data) const;
    [[nodiscard]] std::optional<Decoded> error(ByteView data) const;
    [[nodiscard]] std::optional<Decoded> event(std::span<const Hash32> topics, ByteView data) const;

    [[nodiscard]] const std::vector<Entry>& entries() const { return entries_; }

  private:
    [[nodiscard]] std::optional<Decoded> selected(AbiEntryKind sort, ByteView data) const;

    std::vector<Entry> entries_;
};

}  // namespace holdfast::solidity
