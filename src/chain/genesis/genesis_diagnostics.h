// Diagnostics about a genesis: errors, and values that are valid but probably not meant. So that a
// person can correct a file at once, all are reported together, each with its place.
#pragma once

#include <initializer_list>
#include <optional>
#include <set>
#include <string>
#include <vector>

#include "base/result.h"

namespace holdfast::chain {

struct Genesis;

/// Before a ledger has started, everything in its genesis can be corrected; afterwards nothing.
enum class LedgerAge : uint8_t { begins, runs };

struct Range {
    std::string_view field;
    uint64_t value;
    uint64_t least;
    uint64_t most;
};

class GenesisDiagnostics {
  public:
    static constexpr size_t reported_max = 10;

    explicit GenesisDiagnostics(LedgerAge age = LedgerAge::runs) : age_(age) {}

    /// Ignored if this place, or one around it, already has an error: that may be the cause.
    void refuse(Errc code, std::string_view place, std::string_view why);
    /// errc::genesis_invalid: well formed, but it breaks a rule.
    void invalid(std::string_view place, std::string_view why);
    /// Refuses each value that is out of range. `object` precedes its field. False if there is one.
    bool in_range(std::string_view object, std::initializer_list<Range> ranges);
    void warn(std::string_view place, std::string_view why);
    /// For mistakes that are permanent once the ledger has started. Only a warning if it has.
    void refuse_before_start(std::string_view place, std::string_view why);

    /// Whether there is an error in this place, inside it, or in a place around it.
    [[nodiscard]] bool is_wrong(std::string_view place) const;
    /// No further error would be reported.
    [[nodiscard]] bool is_full() const { return problems_.size() > reported_max; }
    void take(GenesisDiagnostics&& others);

    /// With the code of the first error. Null if there is none.
    [[nodiscard]] std::optional<Error> error() const;
    /// "place: why", at most reported_max, and then the number of the others.
    [[nodiscard]] std::vector<std::string> warnings() const;

    /// If set, gets every field that the reader knows, so that a document can be compared with it.
    std::set<std::string>* known_fields = nullptr;

  private:
    struct Problem {
        Errc code;
        std::string place;
        std::string why;
    };
    LedgerAge age_;
    std::vector<Problem> problems_;
    std::vector<std::string> warnings_;
    size_t hidden_warnings_ = 0;
};

/// The rules for a well-formed genesis.
void check_genesis(const Genesis& genesis, GenesisDiagnostics& diagnostics);

}  // namespace holdfast::chain
