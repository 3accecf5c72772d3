#pragma once

#include <string>

#include <boost/json/value.hpp>

/// Builds the output of `musterctl status`. These functions do no I/O.
namespace muster::ctl {

/// The responses of one node.
struct status_sources {
  std::string node;
  boost::json::value health;     ///< /health/ready
  boost::json::value status;     ///< /muster/v1/cluster/status
  boost::json::value exposure;   ///< null if it could not be read
  boost::json::value federation; ///< null if it is disabled
};

/// The report, as `--output json` prints it.
boost::json::object status_report(const status_sources& from);

/// The same report as human-readable text.
std::string status_text(const boost::json::value& report);

} // namespace muster::ctl
