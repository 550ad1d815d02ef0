// A ledger in files that need no Holdfast: its state as a genesis of geth and Besu, and its history
// as lines of JSON. docs/reference/files.md has the formats.
#pragma once

#include <filesystem>
#include <functional>

#include <boost/json/object.hpp>

#include "app/config/config.h"

namespace holdfast::app {

namespace errc {
inline constexpr Errc export_lacks_blocks{"export.lacks_blocks"};
inline constexpr Errc export_needs_state{"export.needs_state"};  ///< the file of `init --state`
inline constexpr Errc export_differs{"export.differs"};  ///< a block, when it is executed again
}  // namespace errc

struct ExportOptions {
    std::filesystem::path out;    ///< must be empty or missing, and is so again after an error
    std::filesystem::path state;  ///< the file of `init --state`, if the ledger began with one
    std::function<void(Height done, Height all)> progress;
};

/// Exports the data of a stopped node or a backup, up to its newest certified or final block.
/// Returns the content of export.json. Errors: errc::export_*, errc::backup_not_empty, storage.*.
Result<boost::json::object> export_ledger(const Config& config, const ExportOptions& options);

}  // namespace holdfast::app
