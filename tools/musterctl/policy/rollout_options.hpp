#pragma once

#include <string>
#include <vector>

#include <boost/json/value.hpp>

namespace CLI {
class App;
}

/// The flags that describe a staged rollout, and how one is printed.
namespace muster::ctl {

struct rollout_options {
  std::string stages;
  std::vector<std::string> queries;
  std::vector<double> limits; ///< one for each query
  std::vector<std::string> services;
  bool is_timed_only = false;
};

/// `wanted` must live as long as the parser.
void add_rollout_options(CLI::App& command, rollout_options& wanted);
/// Throws CLI11's error if the flags do not fit together.
void check_rollout_options(const rollout_options& wanted);

/// Returns the JSON form of the plan, or null if no flag was given.
boost::json::value plan_from(const rollout_options& wanted);

/// Returns the flags and values that would set this plan.
std::vector<std::pair<std::string, std::string>>
flags_of_plan(const boost::json::value& plan);

/// Describes the stages and the evidence of a change; empty if it has none.
std::string rollout_text(const boost::json::value& change);

} // namespace muster::ctl
