// Recursive length prefix, canonical form only. [YP §App. B]
#pragma once

#include <concepts>

#include "base/bytes.h"
#include "base/result.h"
#include "base/u256.h"

namespace holdfast::chain::rlp {

inline constexpr size_t depth_max = 16;

/// Builds one item. Lists: `begin_list`, items, `end_list`.
class Encoder {
  public:
    /// `bytes`: the expected size.
    explicit Encoder(size_t bytes = 0) : open_() { out_.reserve(bytes); }
    void string(ByteView bytes);
    void number(uint64_t value);
    void number(const U256& value);
    template <size_t N, class Tag>
    void fixed(const FixedBytes<N, Tag>& value) {
        string(value.view());
    }
    void begin_list();
    void end_list();
    /// An item that is encoded already.
    void raw(ByteView item);
    [[nodiscard]] Bytes take();

  private:
    Bytes out_;
    std::array<size_t, depth_max> open_;  ///< where each open list's content starts
    size_t depth_ = 0;
};

/// For encoders that know their lengths in advance. A start is the prefix of a list, or of a string
/// that is not a single byte.
size_t size_of_start(size_t content_bytes);
size_t size_of_string(ByteView bytes);
void append_list_start(Bytes& out, size_t content_bytes);
void append_string_start(Bytes& out, size_t content_bytes);
void append_string(Bytes& out, ByteView bytes);

/// Reads items in order. After the first failure, later reads return empty values, as with
/// holdfast::ByteReader. Refuses numbers with leading zeros, lengths in a longer form than needed,
/// and a prefix before a byte that needs none.
class Decoder {
  public:
    explicit Decoder(ByteView in) : in_(in) {}

    ByteView string(size_t bytes_max = SIZE_MAX);
    uint64_t number();
    U256 number256();
    template <class Fixed>
    Fixed fixed() {
        const ByteView view = string();
        auto value = Fixed::from(view);
        if (!value) fail_with_length(view.size(), Fixed::size_bytes);
        return value.value_or(Fixed{});
    }
    /// A decoder for the list's content. This one continues after the list. Empty after a failure.
    Decoder list();
    /// Takes over the failure of a finished list, or fails if it has items left.
    void close(const Decoder& list);
    /// The next item whole, prefix included.
    ByteView item();

    [[nodiscard]] bool at_end() const { return in_.empty(); }
    [[nodiscard]] bool next_is_list() const { return !in_.empty() && in_[0] >= 0xc0; }
    [[nodiscard]] bool failed() const { return error_.has_value(); }
    /// An error if any read failed or bytes are left.
    Status finish();
    void fail_with(Errc code, std::string detail = {});

  private:
    void fail_with_length(size_t found, size_t wanted);
    ByteView in_;
    std::optional<Error> error_;
};

/// Whole-input validity: canonical, complete, at most depth_max deep. For fuzzing and vectors.
Status validate(ByteView in);

}  // namespace holdfast::chain::rlp
