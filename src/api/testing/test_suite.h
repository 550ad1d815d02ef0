// For tests: requests and responses from the public tests of execution-apis.
#pragma once

#include "api/testing/test_client.h"
#include "chain/testing/test_vectors.h"

namespace holdfast::api::testing {

struct Exchange {
    std::string name;  ///< METHOD/CASE.io
    json::object request, response;
    bool is_about_form = false;  ///< "speconly": only the response's form counts
};

inline std::vector<Exchange> read_suite(const std::string& folder) {
    std::vector<Exchange> exchanges;
    const std::string text = chain::test::output_of(
        "cd '" + folder + "' && for f in $(ls */*.io); do echo \"== $f\"; cat \"$f\"; echo; done");
    std::string name;
    bool is_about_form = false;
    for (size_t at = 0; at < text.size();) {
        const size_t end = std::min(text.find('\n', at), text.size());
        const std::string_view line = std::string_view(text).substr(at, end - at);
        at = end + 1;
        if (line.starts_with("== ")) {
            name = line.substr(3);
            is_about_form = false;
        }
        if (line.starts_with("// speconly")) is_about_form = true;
        if (line.starts_with(">> "))
            exchanges.push_back({name, json::parse(line.substr(3)).as_object(), {}, is_about_form});
        if (line.starts_with("<< "))
            exchanges.back().response = json::parse(line.substr(3)).as_object();
    }
    return exchanges;
}

}  // namespace holdfast::api::testing
