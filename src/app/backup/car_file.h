// A node's pieces as a content-addressed archive [CAR v1]: their names are their addresses on IPFS.
#pragma once

#include <filesystem>

#include "age/keys.h"
#include "app/config/config.h"

namespace holdfast::app {

struct ExportedPieces {
    uint64_t ranges = 0, pieces = 0, bytes = 0;
};
/// The roots are the manifests of all ranges. The file also has the pieces that this node keeps.
/// The node may run meanwhile. The file is encrypted for the recipients, if there are any. Errors:
/// backup.not_empty if the file exists, storage.*.
Result<ExportedPieces> export_pieces(const Config& config, const std::filesystem::path& file,
                                     const age::Recipients& recipients = {});

}  // namespace holdfast::app
