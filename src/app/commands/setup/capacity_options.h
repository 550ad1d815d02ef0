// --rate and its companions, and what `init` and `genesis new` print about their effect.
#pragma once

#include <CLI/CLI.hpp>
#include <boost/json/object.hpp>

#include "app/setup/capacity.h"

namespace holdfast::app {

/// `demand` stays null without --rate.
void add_demand_options(CLI::App& command, std::optional<Demand>& demand);

/// Reports nothing without a demand.
class CapacityReport {
  public:
    /// `genesis` was created for this demand.
    CapacityReport(const std::optional<Demand>& demand, const chain::Genesis& genesis);

    void add_warnings(std::vector<std::string>& warnings) const;
    void add_to(boost::json::object& report) const;
    [[nodiscard]] std::string text() const;

  private:
    std::optional<Demand> demand_;
    Capacity capacity_;
};

}  // namespace holdfast::app
