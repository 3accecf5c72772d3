#include "protocols/frontend/http/cors.hpp"

#include <algorithm>
#include <cstdint>
#include <ranges>
#include <string_view>

#include "protocols/base/text/words.hpp"

namespace muster::http {

namespace {
namespace cors {

constexpr std::string_view allow_origin = "Access-Control-Allow-Origin";
constexpr std::string_view request_method = "Access-Control-Request-Method";
constexpr std::string_view request_headers = "Access-Control-Request-Headers";

enum class origin_match : std::uint8_t { none, wildcard, listed };

bool contains(const std::vector<std::string>& all, std::string_view one) {
  return std::ranges::any_of(all, [one](const std::string& each) {
    return equal_ignoring_case(each, one);
  });
}

bool allows(const std::vector<std::string>& all, std::string_view one) {
  return all.empty() || contains(all, "*") || contains(all, one);
}

bool is_preflight(const request& asked) {
  return asked.verb == method::options && asked.has_header(request_method);
}

origin_match match(const cors_policy& policy, const request& asked) {
  const auto origin = asked.header("Origin");
  const auto is_below = [&](const std::string& prefix) {
    return asked.path.starts_with(prefix);
  };
  const auto verb = is_preflight(asked) ? asked.header(request_method)
                                        : to_string(asked.verb);
  if (origin.empty() || std::ranges::any_of(policy.closed_paths, is_below)
      || !allows(policy.methods, verb))
    return origin_match::none;
  // Any page can send "null", from a sandboxed frame.
  if (origin.contains("://") && contains(policy.origins, origin))
    return origin_match::listed;
  return contains(policy.origins, "*") ? origin_match::wildcard
                                       : origin_match::none;
}

/// Returns whether credentials are allowed.
bool add_origin(const cors_policy& policy, origin_match found,
                const request& asked, response& to) {
  // A handler may have set it, and browsers reject two values.
  std::erase_if(to.headers, [](const auto& field) {
    return equal_ignoring_case(field.first, allow_origin);
  });
  const bool is_listed = found == origin_match::listed;
  to.headers.emplace_back(allow_origin,
                          is_listed ? asked.header("Origin") : "*");
  if (!is_listed || !policy.allows_credentials)
    return false;
  to.headers.emplace_back("Access-Control-Allow-Credentials", "true");
  return true;
}

/// With credentials, browsers do not accept "*" for the exposed headers.
std::string header_names(const response& of) {
  std::string names = "Date";
  for (const auto& field : of.headers)
    if (!field.first.starts_with("Access-Control-"))
      names.append(", ").append(field.first);
  if (!of.rendered)
    return names;
  std::string_view head = *of.rendered;
  head = head.substr(0, head.find("\r\n\r\n"));
  // The status line and the date come first.
  for (const auto part : std::views::split(head, '\n') | std::views::drop(2)) {
    const std::string_view line(part.begin(), part.end());
    names.append(", ").append(line.substr(0, line.find(':')));
  }
  return names;
}

} // namespace cors
} // namespace

void cors_policy::trust_listed_origin(request& request) const {
  // The first header of a name counts, and pages cannot set this one.
  if (!origins.empty()
      && cors::match(*this, request) == cors::origin_match::listed)
    request.headers.emplace(request.headers.begin(), "Sec-Fetch-Site",
                            "same-origin");
}

std::optional<response> cors_policy::preflight(const request& request) const {
  if (origins.empty() || !cors::is_preflight(request))
    return std::nullopt;
  const auto found = cors::match(*this, request);
  if (found == cors::origin_match::none)
    return std::nullopt;
  const auto wanted = request.header(cors::request_headers);
  for (const auto part : std::views::split(wanted, ',')) {
    const auto name = common::trim(std::string_view(part.begin(), part.end()));
    if (!name.empty() && !cors::allows(headers, name))
      return std::nullopt;
  }
  response out;
  cors::add_origin(*this, found, request, out);
  out.headers.emplace_back("Access-Control-Allow-Methods",
                           request.header(cors::request_method));
  if (!wanted.empty())
    out.headers.emplace_back("Access-Control-Allow-Headers", wanted);
  out.headers.emplace_back("Access-Control-Max-Age",
                           std::to_string(max_age.count()));
  return out;
}

void cors_policy::add_headers(const request& request, response& to) const {
  if (origins.empty())
    return;
  if (cors::is_preflight(request)) {
    to.headers.emplace_back("Vary", "Origin, Access-Control-Request-Method, "
                                    "Access-Control-Request-Headers");
    return;
  }
  if (const auto found = cors::match(*this, request);
      found != cors::origin_match::none) {
    const bool has_credentials = cors::add_origin(*this, found, request, to);
    to.headers.emplace_back("Access-Control-Expose-Headers",
                            has_credentials ? cors::header_names(to) : "*");
  }
  // Also without an allowed origin, or a cache would give this response to one.
  to.headers.emplace_back("Vary", "Origin");
}

} // namespace muster::http
