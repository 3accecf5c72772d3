#include "protocols/apis/consul/http/wire.hpp"

#include <algorithm>

#include "actors/core/base/ip_address.hpp"
#include "actors/core/base/percent.hpp"
#include "protocols/base/text/gzip.hpp"
#include "protocols/base/text/words.hpp"

namespace muster::consul {

namespace {

constexpr std::string_view keys = "/v1/kv/";
/// A smaller body fits into one packet without compression.
constexpr std::size_t gzip_bytes_min = 1'400;

/// Removes empty segments, `.` and `..` as Go does, and encodes the rest.
std::string cleaned(std::string_view path) {
  std::string out;
  for (auto rest = path; !rest.empty();) {
    rest.remove_prefix(1);
    const auto segment = rest.substr(0, rest.find('/'));
    rest.remove_prefix(segment.size());
    if (segment == "..")
      out.erase(std::min(out.rfind('/'), out.size()));
    else if (!segment.empty() && segment != ".")
      out += '/' + percent_encode(segment);
  }
  return out.empty() || path.ends_with('/') ? out + '/' : out;
}

bool is_clean(std::string_view path) {
  return !path.contains("//") && !path.contains("/./") && !path.contains("/../")
         && !path.ends_with("/.") && !path.ends_with("/..");
}

v1::reply redirect(const http::request& request, std::string to) {
  if (!request.query.empty())
    to.append("?").append(request.query);
  return {.status = 307, .headers = {{"Location", std::move(to)}}};
}

v1::reply not_found(const http::request& request) {
  if (!is_clean(request.path))
    return redirect(request, cleaned(request.path));
  if (request.path == "/v1/kv")
    return redirect(request, std::string(keys));
  if (request.path == "/")
    return v1::text_reply("Consul Agent: Muster does not serve the Consul UI. "
                          "The API is under /v1/.");
  return v1::text_reply(
      request.path.starts_with("/v1/")
          ? "Invalid URL path: not a recognized HTTP API endpoint\n"
          : "Invalid URL path: if attempting to use the HTTP API, ensure the "
            "path starts with '/v1/'\n",
      404);
}

v1::reply wrong_method(const common::refusal& why,
                       const http::request& request) {
  auto out =
      request.verb == http::method::options
          ? v1::text_reply()
          : v1::text_reply("method " + std::string(to_string(request.verb))
                               + " not allowed",
                           405);
  auto allowed = "OPTIONS," + why.allow;
  std::erase(allowed, ' ');
  out.headers.emplace_back("Allow", std::move(allowed));
  return out;
}

http::response bare(v1::reply said) {
  auto out = http::reply(said.status, said.type, std::move(said.body));
  if (said.kept)
    out.body = std::move(said.kept);
  out.headers = std::move(said.headers);
  out.headers.emplace_back("X-Content-Type-Options", "nosniff");
  return out;
}

bool takes_gzip(const http::request& request) {
  auto text = request.header("Accept-Encoding");
  text.remove_prefix(std::min(text.find("gzip"), text.size()));
  text = text.substr(0, text.find(','));
  return !text.empty()
         && (!text.contains("q=")
             || text.find_first_of("123456789") != text.npos);
}

} // namespace

std::string_view secret_of(const http::request& request,
                           const common::params& query) {
  if (const auto one = query.get("token"); !one.empty())
    return one;
  if (const auto one = request.header("X-Consul-Token"); !one.empty())
    return one;
  return common::bearer_token(request.header("Authorization"));
}

/// Reads from the end, because a client can forge whatever precedes the entries
/// that proxies added.
std::string_view caller_of(const http::request& request,
                           const probing::networks& proxies) {
  auto from = request.peer_ip;
  if (from == "unix") // a Unix socket: always this machine, and never a proxy
    return "127.0.0.1";
  if (constexpr std::string_view mapped = "::ffff:";
      from.starts_with(mapped) && from.contains('.'))
    from.remove_prefix(mapped.size());
  if (proxies.empty())
    return from;
  for (auto each = request.headers.rbegin(); each != request.headers.rend();
       ++each) {
    if (!common::same_letters(each->first, "X-Forwarded-For"))
      continue;
    for (auto rest = each->second; !rest.empty();) {
      const auto comma = rest.rfind(',');
      const auto named = common::trim(rest.substr(comma + 1));
      if (!proxies.contains(from) || !ip_address::parse(named))
        return from;
      from = named;
      rest = rest.substr(0, comma == rest.npos ? 0 : comma);
    }
  }
  return from;
}

std::optional<v1::reply> refuse_target(const http::request& request) {
  // Invalid UTF-8 has been replaced by U+FFFD, so different keys could collide.
  if (request.path.contains("\uFFFD")
      || std::ranges::any_of(
          request.path, [](unsigned char c) { return c < ' ' || c == '\x7f'; }))
    return v1::text_reply(
        "Invalid URL path: it must be UTF-8 without control characters", 400);
  // Only keys are redirected. Service IDs can have any slashes, and could
  // otherwise not be deregistered.
  if (request.path.starts_with(keys) && !is_clean(request.path))
    return redirect(request, cleaned(request.path));
  return std::nullopt;
}

http::response to_response(v1::reply response, const http::request& request,
                           bool denies) {
  const bool may_shrink = !response.type.ends_with("gzip");
  auto out = bare(std::move(response));
  if (out.status == 307)
    return out;
  out.headers.emplace_back("X-Consul-Default-ACL-Policy",
                           denies ? "deny" : "allow");
  out.headers.emplace_back("Vary", "Accept-Encoding");
  if (may_shrink && out.body_view().size() >= gzip_bytes_min
      && takes_gzip(request)) {
    out.body = common::gzip(out.body_view());
    out.headers.emplace_back("Content-Encoding", "gzip");
  }
  return out;
}

http::response refusal_response(const common::refusal& why,
                                const http::request& request, bool denies) {
  if (why.kind == common::refusal_kind::not_found)
    return bare(not_found(request));
  if (why.kind == common::refusal_kind::wrong_method)
    return to_response(wrong_method(why, request), request, denies);
  // Consul's clients retry only after a 500.
  const auto status = why.kind == common::refusal_kind::busy
                          ? 500
                          : common::status_of(why.kind);
  return to_response(v1::text_reply(why.detail, status), request, denies);
}

} // namespace muster::consul
