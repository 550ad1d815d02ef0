// A difference between two linked ledgers, as operators and their programs read it.
#pragma once

#include <string>

#include <boost/json/object.hpp>

#include "links/differences.h"

namespace holdfast::app {

std::string asset_title(const links::Asset& asset);
/// Of a token, in its smallest unit: the links contract knows no decimals.
std::string asset_amount_text(const links::Asset& asset, const U256& amount);
/// `needed`: the limit with which all assets between these two are compared.
std::string left_out_text(std::string_view one, std::string_view other, uint64_t needed);

/// What has happened, in one sentence.
std::string difference_text(const links::Difference& difference);
/// The command that corrects it, without its keys. Only a release has a `receiver`.
std::string correcting_command(const links::Difference& difference, uint64_t number,
                               std::string_view receiver = "ACCOUNT");
boost::json::object difference_json(const links::Difference& difference);

}  // namespace holdfast::app
