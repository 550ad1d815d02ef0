// The node's own web page (src/console) and its files.
#pragma once

#include "api/rest/rest.h"
#include "console/page.h"

namespace holdfast::api {

/// "lang=zh" in the query counts more than the `language` that the browser prefers.
const console::Texts& texts_for(std::string_view language, const console::Links& links);
RestResponse page_response(unsigned status, const console::Frame& frame,
                           const console::Texts& texts, const console::Links& links);

/// GET /console.
void get_console(Service& service, const RestRequest& request, std::string_view argument,
                 const RestReply& reply);
/// GET /console/{file}.
void get_console_file(Service& service, const RestRequest& request, std::string_view name,
                      const RestReply& reply);

/// For a browser whose user may not read the ledger.
RestResponse console_refusal(const RestRequest& request);
/// For a browser at the operator's listener that has not shown the console's key.
RestResponse console_key_refusal(std::string_view path, std::string_view query,
                                 std::string_view language);

}  // namespace holdfast::api
