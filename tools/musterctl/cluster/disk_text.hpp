#pragma once

#include <string>

#include <boost/json/value.hpp>

namespace muster::ctl {

/// Formats the response of `/muster/v1/cluster/disk`. It does no I/O.
std::string disk_text(const boost::json::value& report);

} // namespace muster::ctl
