// Files that are part of the program: the texts, styles, scripts and pictures of this folder.
#pragma once

#include <span>
#include <string_view>

namespace holdfast::console {

struct Resource {
    std::string_view name;  ///< such as "live.js", or "words/health.en.json"
    std::string_view text;
};
std::span<const Resource> resources();

}  // namespace holdfast::console
