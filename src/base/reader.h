// Reads our own binary encoding: see base/codec.h.
#pragma once

#include <concepts>
#include <cstdint>
#include <optional>
#include <string>
#include <tuple>
#include <variant>

#include "base/bytes.h"
#include "base/number.h"
#include "base/result.h"
#include "base/time.h"
#include "base/u256.h"

namespace holdfast::codec_errc {
inline constexpr Errc truncated{"codec.truncated"};  ///< ended inside a value
inline constexpr Errc too_long{"codec.too_long"};    ///< a length over its stated bound
inline constexpr Errc trailing{"codec.trailing"};    ///< bytes left after the last value
inline constexpr Errc bad_value{"codec.bad_value"};  ///< an enumerator or flag out of range
}  // namespace holdfast::codec_errc

namespace holdfast {

/// Reads what ByteWriter wrote. After the first failure, all reads return zeros, and `finish`
/// returns that failure. So a decoder needs one check, at the end. Loops are safe, because `count`
/// returns 0 after a failure.
class ByteReader {
  public:
    explicit ByteReader(ByteView in) : in_(in) {}

    template <std::unsigned_integral T>
    T number() {
        const ByteView view = raw(sizeof(T));
        uint64_t value = 0;
        for (size_t i = 0; i < view.size(); ++i) value |= static_cast<uint64_t>(view[i]) << (8 * i);
        return static_cast<T>(value);
    }
    uint8_t u8() { return number<uint8_t>(); }
    uint16_t u16() { return number<uint16_t>(); }
    uint32_t u32() { return number<uint32_t>(); }
    uint64_t u64() { return number<uint64_t>(); }
    bool boolean() {
        const uint8_t value = u8();
        if (value > 1) fail_with(codec_errc::bad_value);
        return value == 1;
    }
    template <class O>
    O ordinal() {
        return O(u64());
    }
    ByteView raw(size_t size) {
        if (failed() || in_.size() < size) {
            fail_with(codec_errc::truncated);
            return {};
        }
        const ByteView view = in_.first(size);
        in_ = in_.subspan(size);
        return view;
    }
    template <class Fixed>
    Fixed fixed() {
        return Fixed::from(raw(Fixed::size_bytes)).value_or(Fixed{});
    }
    ByteView bytes(size_t bytes_max) {
        const size_t size = u32();
        if (size > bytes_max) {
            fail_with(codec_errc::too_long);
            return {};
        }
        return raw(size);
    }
    Bytes bytes_copy(size_t bytes_max) { return to_bytes(bytes(bytes_max)); }
    std::string text(size_t bytes_max) { return std::string(text_of(bytes(bytes_max))); }
    size_t count(size_t count_max) {
        const size_t value = u32();
        if (value > count_max) fail_with(codec_errc::too_long);
        return failed() ? 0 : value;
    }

    /// For lists of fields.
    void operator()(auto&... values) { (take(values), ...); }
    template <class T>
    T read() {
        T value{};
        take(value);
        return value;
    }
    void bytes(Bytes& value, size_t bytes_max) { value = bytes_copy(bytes_max); }
    void bytes(std::string& value, size_t bytes_max) { value = text(bytes_max); }
    void bytes(Buffer& value, size_t bytes_max) { value = make_buffer(bytes_copy(bytes_max)); }
    /// Aliases the input.
    void bytes(ByteView& value, size_t bytes_max) { value = bytes(bytes_max); }
    void rest(ByteView& value) { value = rest(); }
    void list(auto& all, size_t count_max) {
        list(all, count_max, [this](auto& one) { take(one); });
    }
    void list(auto& all, size_t count_max, const auto& each) {
        for (size_t left = count(count_max); left > 0 && !failed(); --left)
            each(all.emplace_back());
    }
    template <class Enum>
    void one_of(Enum& value, Enum first, Enum last) {
        value = static_cast<Enum>(u8());
        if (value < first || value > last) fail_with(codec_errc::bad_value);
    }
    /// Chooses a variant's alternative by its index, so new ones must come last.
    template <class... T>
    void tag(std::variant<T...>& variant) {
        const size_t index = u8();
        size_t at = 0;
        const auto is_chosen = [&]<class One>(One one) {
            if (at++ != index) return false;
            variant = std::move(one);
            return true;
        };
        if (!(is_chosen(T{}) || ...)) fail_with(codec_errc::bad_value);
    }
    void expect(const auto& condition, Errc otherwise = codec_errc::bad_value) {
        if (!failed() && !condition()) fail_with(otherwise);
    }

    /// Marks the input as bad. Only the first error is kept.
    void fail_with(Errc code) {
        if (!failed()) errc_ = code;
    }
    [[nodiscard]] bool failed() const { return !errc_.name.empty(); }
    [[nodiscard]] size_t left() const { return in_.size(); }
    /// Everything not yet read.
    ByteView rest() { return raw(in_.size()); }

    /// An error if any read failed or bytes are left over.
    Status finish() {
        if (!failed() && !in_.empty()) fail_with(codec_errc::trailing);
        if (failed()) return fail(errc_);
        return {};
    }

  private:
    template <class T>
    void take(T& value) {
        if constexpr (std::same_as<T, bool>)
            value = boolean();
        else if constexpr (std::unsigned_integral<T>)
            value = number<T>();
        else if constexpr (std::same_as<T, U256>)
            value = U256::from_big_endian(raw(Hash32::size_bytes)).value_or(U256{});
        else if constexpr (std::same_as<T, Duration>)
            value = Duration(static_cast<int64_t>(u64()));
        else if constexpr (requires { T::size_bytes; })
            value = fixed<T>();
        else if constexpr (requires { value.has_value(); })
            boolean() ? take(value.emplace()) : value.reset();
        else if constexpr (requires { value.index(); })
            std::visit(*this, value);
        else if constexpr (requires { std::tuple_size<T>::value; })
            std::apply(*this, value);
        else if constexpr (!std::is_empty_v<T>)
            fields(*this, value);
    }

    ByteView in_;
    Errc errc_{};
};

}  // namespace holdfast
