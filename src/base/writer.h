// Writes our own binary encoding: see base/codec.h.
#pragma once

#include <concepts>
#include <cstdint>
#include <optional>
#include <string_view>
#include <tuple>
#include <variant>

#include "base/bytes.h"
#include "base/number.h"
#include "base/result.h"
#include "base/time.h"
#include "base/u256.h"

namespace holdfast {

class ByteWriter {
  public:
    ByteWriter() = default;
    explicit ByteWriter(size_t reserve_bytes) { out_.reserve(reserve_bytes); }

    template <std::unsigned_integral T>
    void number(T value) {
        std::array<uint8_t, sizeof(T)> bytes{};
        for (size_t i = 0; i < sizeof(T); ++i)
            bytes[i] = static_cast<uint8_t>(static_cast<uint64_t>(value) >> (8 * i));
        raw(bytes);
    }
    void u8(uint8_t value) { out_.push_back(value); }
    void u16(uint16_t value) { number(value); }
    void u32(uint32_t value) { number(value); }
    void u64(uint64_t value) { number(value); }
    void boolean(bool value) { u8(value ? 1 : 0); }
    template <class Tag>
    void ordinal(Ordinal<Tag> value) {
        u64(value.value);
    }
    /// Only the bytes: the reader must know how many.
    void raw(ByteView bytes) { append(out_, bytes); }
    template <size_t N, class Tag>
    void fixed(const FixedBytes<N, Tag>& value) {
        raw(value.view());
    }
    /// A 32-bit length, then the bytes.
    void bytes(ByteView value) {
        u32(static_cast<uint32_t>(value.size()));
        raw(value);
    }
    void text(std::string_view value) { bytes(view_of(value)); }
    /// A 32-bit count. That many elements must follow.
    void count(size_t value) { u32(static_cast<uint32_t>(value)); }

    /// For lists of fields. Limits and conditions are for the reader.
    void operator()(const auto&... values) { (put(values), ...); }
    void bytes(ByteView value, size_t /*bytes_max*/) { bytes(value); }
    void bytes(std::string_view value, size_t /*bytes_max*/) { text(value); }
    void bytes(const Buffer& value, size_t /*bytes_max*/) { bytes(*value); }
    void rest(ByteView value) { raw(value); }
    void list(const auto& all, size_t /*count_max*/) {
        list(all, 0, [this](const auto& one) { put(one); });
    }
    void list(const auto& all, size_t /*count_max*/, const auto& each) {
        count(all.size());
        for (const auto& one : all) each(one);
    }
    template <class Enum>
    void one_of(Enum value, Enum /*first*/, Enum /*last*/) {
        u8(static_cast<uint8_t>(value));
    }
    void tag(const auto& variant) { u8(static_cast<uint8_t>(variant.index())); }
    void expect(const auto& /*condition*/, Errc /*otherwise*/ = {}) {}

    [[nodiscard]] size_t size() const { return out_.size(); }
    [[nodiscard]] Bytes take() { return std::move(out_); }

  private:
    template <class T>
    void put(const T& value) {
        if constexpr (std::same_as<T, bool>)
            boolean(value);
        else if constexpr (std::unsigned_integral<T>)
            number(value);
        else if constexpr (std::same_as<T, U256>)
            raw(value.to_big_endian());
        else if constexpr (std::same_as<T, Duration>)
            u64(static_cast<uint64_t>(value.count()));
        else if constexpr (requires { T::size_bytes; })
            fixed(value);
        else if constexpr (requires { value.has_value(); })
            value ? (*this)(true, *value) : boolean(false);
        else if constexpr (requires { value.index(); })
            std::visit(*this, value);
        else if constexpr (requires { std::tuple_size<T>::value; })
            std::apply(*this, value);
        else if constexpr (!std::is_empty_v<T>)
            fields(*this, value);
    }

    Bytes out_;
};

}  // namespace holdfast
