// A difference between two linked ledgers, as operators and their programs read it.
#pragma once

#include <string>

#include <boost/json/object.hpp>

#include "links/differences.h"

namespace holdfast::app {

/// What has happened, in one sentence.
std::string difference_text(const links::Difference& difference);
/// The command that corrects it, without its keys.
std::string correcting_command(const links::Difference& difference);
boost::json::object difference_json(const links::Difference& difference);

}  // namespace holdfast::app
