// Repairs for requests that the ledger, a node or the system refused.
#pragma once

#include <string_view>

namespace holdfast::app {

/// `error_text` as the node returned it: a contract's reason, or geth's text for a refused
/// transaction. Empty if there is no repair.
std::string_view repair_of(std::string_view error_text);
/// `detail` has the system's text for an error number. Empty if there is no repair.
std::string_view repair_of_file_error(std::string_view detail);

}  // namespace holdfast::app
