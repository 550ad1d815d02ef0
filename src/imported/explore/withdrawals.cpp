// The names are those of the execution APIs.
#include "imported/explore/withdrawals.h"

#include "api/wire/params_scalar.h"

namespace holdfast::imported {

void write_withdrawals(api::JsonOut& out, const std::vector<ethereum::Withdrawal>& withdrawals) {
    out.key("withdrawals").array();
    for (const ethereum::Withdrawal& it : withdrawals) {
        out.object().key("index").quantity(it.index);
        out.key("validatorIndex").quantity(it.validator);
        out.key("address").data(it.address);
        out.key("amount").quantity(it.gwei).end_object();
    }
    out.end_array();
}

std::string read_withdrawals(const boost::json::value& value,
                             std::vector<ethereum::Withdrawal>& into) {
    namespace scalar = api::scalar;
    if (!value.is_array()) return "withdrawals: expected an array";
    if (value.get_array().size() > ethereum::withdrawals_max)
        return fmt::format("withdrawals: more than {}", ethereum::withdrawals_max);
    for (const boost::json::value& item : value.get_array()) {
        if (!item.is_object()) return "withdrawals: expected objects";
        ethereum::Withdrawal& it = into.emplace_back();
        std::string problem;
        const auto read = [&](std::string_view name, auto reader, auto& target) {
            if (problem.empty() && scalar::field(item.get_object(), name) == nullptr)
                problem = fmt::format("{} is missing", name);
            if (problem.empty())
                problem = scalar::read_field(item.get_object(), name, reader, target);
        };
        read("index", &scalar::quantity, it.index);
        read("validatorIndex", &scalar::quantity, it.validator);
        read("address", &scalar::fixed<Address>, it.address);
        read("amount", &scalar::quantity, it.gwei);
        if (!problem.empty()) return "withdrawals: " + problem;
    }
    return {};
}

}  // namespace holdfast::imported
