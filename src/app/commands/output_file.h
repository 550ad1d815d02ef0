// A slip in --out must not destroy a key or a genesis.
#pragma once

#include <filesystem>

#include <fmt/format.h>

#include "app/setup/init.h"
#include "storage/files.h"

namespace holdfast::app {

/// A command replaces only an empty file, or one that `read` accepts. Errors: errc::init_exists.
Status check_replaceable(const std::string& path, std::string_view kind, const auto& read) {
    std::error_code error;
    if (!TRY(storage::is_taken(path)) || std::filesystem::is_empty(path, error) || read(path))
        return {};
    return fail(errc::init_exists,
                fmt::format("{} exists, and is not {}: give another name with --out", path, kind));
}

}  // namespace holdfast::app
