#pragma once

#include <algorithm>
#include <cstdint>
#include <initializer_list>
#include <string>
#include <string_view>
#include <vector>

/// Entries of the security report on what anonymous callers can do on each API.
namespace muster::frontend {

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

/// What one route or gRPC method offers to a caller without credentials.
struct anonymous_access {
  /// The kinds of data. Empty if such a caller gets nothing.
  std::vector<std::string> subjects = {};
  bool is_write = false;
  /// As in `exposed_api`.
  bool is_open = false;
};

using subjects = std::initializer_list<std::string_view>;

/// Skips those that `to` already has.
inline void add_subjects(std::vector<std::string>& to, subjects more) {
  for (const auto each : more)
    if (std::ranges::find(to, each) == to.end())
      to.emplace_back(each);
}

/// Anonymous callers can read and change these.
inline void allow_anonymous_access(exposed_api& api, subjects data) {
  add_subjects(api.anonymous_read, data);
  add_subjects(api.anonymous_write, data);
  api.is_open = true;
}

} // namespace muster::frontend
