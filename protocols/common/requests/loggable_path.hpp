#pragma once

#include <algorithm>
#include <cstddef>
#include <string>
#include <string_view>

/// Request paths without the credentials that some APIs put into them. Every
/// log and trace that records a path uses these functions.
namespace muster::common {

/// Where a credential may begin in `path`, or `npos`. This does not depend on
/// the route, because a request with the wrong method, port or path prefix
/// matches no route but still carries the credential.
inline std::size_t secret_offset(std::string_view path) noexcept {
  // Old clients name an ACL token by its secret, and the ID of a prepared query
  // grants the permissions of the query's token.
  static constexpr std::string_view prefixes[] = {
      "/v1/acl/clone/", "/v1/acl/destroy/", "/v1/acl/info/",
      "/v1/acl/token/", "/v1/query/",       "/openapi/v1/consumers/"};
  auto first = std::string_view::npos;
  for (const auto prefix : prefixes)
    if (const auto at = path.find(prefix); at != std::string_view::npos)
      first = std::min(first, at + prefix.size());
  if (first == std::string_view::npos)
    return first;
  const auto rest = path.substr(first);
  return rest == "self" || rest == "by-appId" ? std::string_view::npos : first;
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
