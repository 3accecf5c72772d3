#pragma once

#include <algorithm>
#include <cstddef>
#include <string>
#include <string_view>
#include <vector>

/// Request paths without the credentials that some APIs put into them. Every
/// log and trace that records a path uses these functions.
namespace muster::common {

/// A product's declaration that a credential follows `prefix` in a path.
struct secret_path {
  std::string_view prefix;
  /// A continuation that is no credential; may be empty.
  std::string_view except = {};
};

/// The declarations of all products, enabled or not. Filled once, before any
/// listener starts, and then read by any thread.
inline std::vector<secret_path>& secret_paths() noexcept {
  static std::vector<secret_path> all;
  return all;
}

/// Where a credential may begin in `path`, or `npos`. This does not depend on
/// the route, because a request with the wrong method, port or path prefix
/// matches no route but still carries the credential.
inline std::size_t secret_offset(std::string_view path) noexcept {
  auto first = std::string_view::npos;
  for (const auto& [prefix, except] : secret_paths()) {
    const auto at = path.find(prefix);
    if (at != std::string_view::npos
        && (except.empty() || path.substr(at + prefix.size()) != except))
      first = std::min(first, at + prefix.size());
  }
  return first;
}

/// `path` with `***` in place of a credential, and of parameters that a client
/// appended to the path by mistake.
inline std::string loggable_path(std::string_view path) {
  auto end = secret_offset(path);
  if (const auto at = path.find_first_of(";&#?"); at != std::string_view::npos)
    end = std::min(end, at + 1);
  std::string out(path.substr(0, end));
  if (end != std::string_view::npos)
    out += "***";
  return out;
}

} // namespace muster::common
