// Which requests the lab takes: those of its own page, and of programs on this machine. A page of
// any other origin can link to it, and nothing more.
#pragma once

#include <string>

#include "base/result.h"

namespace holdfast::app {

struct LabRequest {
    std::string method = "GET", path = "/", query = {};
    // Headers; empty: absent.
    std::string host = {}, origin = {}, fetch_site = {}, content_type = {};
    std::string body = {};
};

/// Errors: errc::lab_forbidden, errc::lab_not_json.
Status check_guards(const LabRequest& request);

}  // namespace holdfast::app
