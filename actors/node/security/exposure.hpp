#pragma once

#include <cstdint>
#include <span>
#include <string>
#include <vector>

#include "actors/node/settings/settings.hpp"

/// The exposure report: what a caller without credentials can do on each port.
/// It follows from the settings alone, and contains no secrets.
namespace muster {

/// One API on one port.
struct exposed_api {
  std::string name;
  std::string address;
  std::uint16_t port = 0;
  std::string tls; ///< "off", "optional" or "required"
  std::string authentication;
  std::vector<std::string> anonymous_read = {};
  std::vector<std::string> anonymous_write = {};
  /// Anonymous callers can read or change stored data, and no setting grants
  /// that explicitly.
  bool is_open = false;
};

struct exposure_report {
  std::string mode; ///< `security.mode`
  std::vector<exposed_api> apis;
  std::vector<std::string> warnings;
};

/// `is_member` means that the node also listens on the cluster port.
exposure_report report_exposure(const settings& s, bool is_member);

/// One line for the log and for `--check-config`.
std::string describe_exposure(const exposed_api& api);

/// For the console. `more_warnings` are those that depend on stored data.
std::string exposure_json(const exposure_report& report,
                          std::span<const std::string> more_warnings);

} // namespace muster
