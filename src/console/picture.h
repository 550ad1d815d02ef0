// Shapes for the page: a state is shown by a form and a word, and by its colour last.
#pragma once

#include <string>

#include "console/overview.h"
#include "console/texts.h"

namespace holdfast::console {

/// As SVG.
std::string icon(Level level);
/// The members, and how many of them are needed. Empty if there are too many to draw, or if their
/// votes differ.
std::string picture_of(const Overview& overview, const Texts& texts);

}  // namespace holdfast::console
