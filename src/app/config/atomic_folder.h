// Creates a folder so that an interruption leaves all of it or nothing under its name. Commands
// take a store or a journal that exists for a complete one.
#pragma once

#include <filesystem>
#include <functional>

#include "base/result.h"

namespace holdfast::app {

/// `fill` creates the folder that it is given, which is then synced and put in place. If `folder`
/// already has content, `fill` gets that. Errors: those of `fill`, storage::errc::cannot_write,
/// storage::errc::no_space.
Status create_atomically(const std::filesystem::path& folder,
                         const std::function<Status(const std::filesystem::path&)>& fill);

}  // namespace holdfast::app
