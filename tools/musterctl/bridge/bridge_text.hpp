#pragma once

#include <string>

#include <boost/json/fwd.hpp>

#include "actors/core/base/result.hpp"

/// Formats the responses of proto/bridge/api.proto for a terminal.
namespace muster::ctl::bridge_text {

std::string of_status(const boost::json::value& status, bool lists_services);
std::string of_report(const boost::json::value& report);
std::string of_conflicts(const boost::json::value& found);

/// Returns the exact content of the only conflict in `found`.
result<std::string> content_of(const boost::json::value& found);

} // namespace muster::ctl::bridge_text
