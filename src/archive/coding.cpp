// A Cauchy matrix, of which any choice of rows can be inverted. The first pieces are the bytes
// themselves.
#include "archive/coding.h"

#include <algorithm>

#include <isa-l/erasure_code.h>

#include "base/check.h"
#include "chain/members/tolerance.h"

namespace holdfast::archive {
namespace {

/// ISA-L's tables for one coefficient.
constexpr size_t table_bytes = 32;

Bytes matrix_of(const Code& code) {
    Bytes matrix(code.pieces * code.needed);
    gf_gen_cauchy1_matrix(matrix.data(), static_cast<int>(code.pieces),
                          static_cast<int>(code.needed));
    return matrix;
}

/// Multiplies each row of `rows` with `from`, which ISA-L only reads.
void multiply(Bytes rows, const std::vector<const uint8_t*>& from, std::vector<uint8_t*> to,
              size_t bytes) {
    std::vector<uint8_t*> sources;
    sources.reserve(from.size());
    for (const uint8_t* one : from) sources.push_back(const_cast<uint8_t*>(one));
    Bytes tables(table_bytes * rows.size());
    const int k = static_cast<int>(from.size()), n = static_cast<int>(to.size());
    ec_init_tables(k, n, rows.data(), tables.data());
    ec_encode_data(static_cast<int>(bytes), k, n, tables.data(), sources.data(), to.data());
}

size_t piece_bytes(size_t whole_bytes, const Code& code) {
    return (whole_bytes + code.needed - 1) / code.needed;
}

}  // namespace

std::optional<Code> code_for(const chain::MemberSet& members, chain::EngineKind engine) {
    const size_t count = std::min(members.members.size(), pieces_max);
    const size_t spare =
        std::min(chain::missing_members_max(members, engine) + 1, pieces_max - needed_max);
    if (count < spare + 2) return std::nullopt;
    const size_t needed = std::min(count - spare, needed_max);
    return Code{.needed = needed, .pieces = needed + spare};
}

// The worst case is the loss of the members with the most pieces.
std::optional<size_t> losses_survived(std::vector<NodeId> holders, size_t needed) {
    if (holders.size() < needed) return std::nullopt;
    std::ranges::sort(holders);
    std::vector<size_t> counts;
    for (size_t i = 0; i < holders.size(); ++i) {
        if (i == 0 || holders[i] != holders[i - 1]) counts.push_back(0);
        ++counts.back();
    }
    std::ranges::sort(counts, std::greater());
    size_t left = holders.size(), lost = 0;
    while (lost < counts.size() && left - counts[lost] >= needed) left -= counts[lost++];
    return lost;
}

std::vector<Bytes> cut(ByteView whole, const Code& code) {
    CHECK(code.needed >= 2 && code.pieces >= code.needed && code.pieces <= pieces_max,
          "archive: such a code exists");
    const size_t bytes = piece_bytes(whole.size(), code), k = code.needed;
    std::vector<Bytes> pieces(code.pieces);
    std::vector<const uint8_t*> from;
    std::vector<uint8_t*> to;
    for (size_t i = 0; i < code.pieces; ++i) {
        pieces[i].reserve(bytes);
        const size_t begin = std::min(i * bytes, whole.size());
        if (i < k) append(pieces[i], whole.subspan(begin, std::min(bytes, whole.size() - begin)));
        pieces[i].resize(bytes);
        if (i < k)
            from.push_back(pieces[i].data());
        else
            to.push_back(pieces[i].data());
    }
    multiply(to_bytes(ByteView(matrix_of(code)).subspan(k * k)), from, to, bytes);
    return pieces;
}

std::optional<Bytes> join(const std::vector<std::optional<Bytes>>& pieces, const Code& code,
                          size_t whole_bytes) {
    const size_t bytes = piece_bytes(whole_bytes, code), k = code.needed;
    std::vector<size_t> there;
    for (size_t i = 0; i < std::min(pieces.size(), code.pieces) && there.size() < k; ++i)
        if (pieces[i] && pieces[i]->size() == bytes) there.push_back(i);
    if (there.size() < k) return std::nullopt;
    Bytes whole;
    whole.reserve(bytes * k);
    std::vector<size_t> lost;
    for (size_t i = 0; i < k; ++i) {
        if (std::ranges::binary_search(there, i)) {
            append(whole, *pieces[i]);
        } else {
            lost.push_back(i);
            whole.resize(whole.size() + bytes);
        }
    }
    if (!lost.empty()) {
        const Bytes matrix = matrix_of(code);
        Bytes chosen, inverse(k * k), coefficients;
        std::vector<const uint8_t*> from;
        std::vector<uint8_t*> to;
        for (const size_t i : there) {
            append(chosen, ByteView(matrix).subspan(i * k, k));
            from.push_back(pieces[i]->data());
        }
        CHECK(gf_invert_matrix(chosen.data(), inverse.data(), static_cast<int>(k)) == 0,
              "archive: any rows of a Cauchy matrix can be inverted");
        for (const size_t i : lost) {
            append(coefficients, ByteView(inverse).subspan(i * k, k));
            to.push_back(whole.data() + i * bytes);
        }
        multiply(std::move(coefficients), from, to, bytes);
    }
    whole.resize(whole_bytes);
    return whole;
}

}  // namespace holdfast::archive
