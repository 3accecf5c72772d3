#include "protocols/apis/nacos/http/credentials.hpp"

#include "protocols/base/http/params.hpp"

namespace muster::nacos {

namespace {

/// An empty parameter counts as absent.
std::string_view shown(const http::request& request, std::string_view name) {
  for (const auto& [key, value] : request.params().all())
    if (!value.empty() && http::equal_ignoring_case(key, name))
      return value;
  return request.header(name);
}

} // namespace

common::shown_credentials read_credentials(const http::request& request) {
  common::shown_credentials out;
  out.token = common::bearer_token(shown(request, "Authorization"));
  if (out.token.empty())
    out.token = shown(request, "accessToken");
  if (out.token.empty()) {
    out.user = shown(request, "username");
    out.password = shown(request, "password");
  }
  return out;
}

} // namespace muster::nacos
