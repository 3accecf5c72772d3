#include "protocols/apis/consul/checks/probe.hpp"

#include <algorithm>
#include <array>
#include <string_view>
#include <utility>

#include "actors/core/base/host_port.hpp"
#include "actors/core/base/qualified_name.hpp"
#include "protocols/base/text/words.hpp"
#include "protocols/outbound/urls.hpp"

namespace muster::consul::checks {

namespace {

namespace probes = outbound::probes;
using outbound::failure;

constexpr std::string_view user_agent = "Consul Health Check";
constexpr milliseconds default_timeout{10'000};

/// The names of gRPC's status codes, as Go spells them.
constexpr std::array grpc_code_names{"OK",
                                     "Canceled",
                                     "Unknown",
                                     "InvalidArgument",
                                     "DeadlineExceeded",
                                     "NotFound",
                                     "AlreadyExists",
                                     "PermissionDenied",
                                     "ResourceExhausted",
                                     "FailedPrecondition",
                                     "Aborted",
                                     "OutOfRange",
                                     "Unimplemented",
                                     "Internal",
                                     "Unavailable",
                                     "DataLoss",
                                     "Unauthenticated"};

/// Whether a connection to it would stay on the machine of a Consul agent.
bool is_local_target(const std::string& host) {
  static const auto unspecified = *probing::networks::parse("0.0.0.0, ::");
  return probing::is_loopback(host) || unspecified.contains(host);
}

/// Resolves names as an agent on the check's host would: local targets, and
/// unqualified names that this node cannot resolve, mean that host.
class agent_lookup {
public:
  agent_lookup(probing::name_cache& names, std::string host_address,
               milliseconds timeout)
      : names_(&names), host_address_(std::move(host_address)),
        ends_at_(system_clock().steady() + timeout) {}

  std::optional<result<ip_addresses>> operator()(const std::string& name) {
    now_ = system_clock().steady();
    // A redirect can lead to another name.
    if (name != name_) {
      name_ = name;
      started_at_ = now_;
    }
    if (!is_local_target(name)) {
      auto found = find(name, 2);
      if (!found)
        return std::nullopt;
      if (found->empty() && is_qualified_name(name)) {
        // With nothing to fall back on, a slow name server gets all the time.
        if (const auto answer = names_->find(name, now_);
            !answer.is_final || !answer.addresses.empty())
          return std::nullopt;
        return fail(errc::not_found, "lookup " + name + ": no such host");
      }
      std::erase_if(*found, is_local_target);
      if (!found->empty())
        return std::move(*found);
    }
    const auto host = parse_host(host_address_);
    if (!host)
      return fail(errc::not_found, "the check's node has no address");
    auto found = find(*host, 3);
    if (!found)
      return std::nullopt;
    if (found->empty())
      return fail(errc::not_found, "lookup " + *host + ": no such host");
    return std::move(*found);
  }

private:
  /// Waits only for `quarters` of the time, to leave some for the probe.
  std::optional<ip_addresses> find(const std::string& name, int quarters) {
    if (probing::is_address(name))
      return ip_addresses(1, name);
    auto found = names_->find(name, now_);
    if (!found.is_final
        && now_ - started_at_ < (ends_at_ - started_at_) * quarters / 4)
      return std::nullopt;
    return std::move(found.addresses);
  }

  probing::name_cache* names_;
  std::string host_address_;
  steady_time ends_at_;
  std::string name_;
  steady_time started_at_{};
  steady_time now_{};
};

std::string method_of(const pb::Probe& probe) {
  return probe.method().empty() ? "GET" : probe.method();
}

result<probes::request> http_request_of(const pb::Probe& probe) {
  const auto url = outbound::parse_lenient_url(probe.target());
  if (!url)
    return fail(errc::invalid_argument, "the target is no http or https URL");
  probes::http how{.method = method_of(probe),
                   .path = url->path,
                   .query = url->query,
                   .credentials = url->credentials,
                   .body = probe.body(),
                   .follow_redirects = !probe.disable_redirects(),
                   .body_bytes_max = check_output_limit(probe)};
  for (const auto& one : probe.headers())
    how.headers.emplace_back(one.name(), one.value());
  if (outbound::find_header(how.headers, "User-Agent") == nullptr)
    how.headers.emplace_back("User-Agent", user_agent);
  if (outbound::find_header(how.headers, "Accept") == nullptr)
    how.headers.emplace_back("Accept", "text/plain, text/*, */*");
  return probes::request{.host = url->host,
                         .port = url->port,
                         .protocol = std::move(how),
                         .uses_tls = url->is_secure};
}

result<probes::request> socket_request_of(const pb::CheckRecord& check) {
  const auto& type = check.type();
  const auto& target = check.probe().target();
  const auto slash = type == "grpc" ? target.find('/') : target.npos;
  const auto authority = std::string(target.starts_with(':') ? "localhost" : "")
                             .append(target, 0, slash);
  const auto to = parse_host_port(authority);
  if (!to)
    return fail(errc::invalid_argument, "the target is not host:port");
  probes::request out{
      .host = to->host, .port = to->port, .uses_tls = check.probe().uses_tls()};
  if (type == "udp") {
    out.protocol = probes::udp{std::string(user_agent)};
  } else if (type == "h2ping") {
    out.protocol = probes::h2_ping{};
  } else if (type == "grpc") {
    probes::grpc how{authority,
                     slash == target.npos ? "" : target.substr(slash + 1)};
    how.headers.emplace_back("user-agent", user_agent);
    for (const auto& each : check.probe().headers())
      if (each.name() == "traceparent")
        how.headers.emplace_back(each.name(), each.value());
    out.protocol = std::move(how);
  } else if (type != "tcp") {
    return fail(errc::invalid_argument,
                "checks of type " + type + " are not run");
  }
  return out;
}

/// The URL as it was registered, without credentials.
std::string shown_url(std::string url) {
  const auto start = url.find("://") + 3;
  const auto at = url.rfind('@', url.find_first_of("/?#", start));
  if (at != url.npos && at >= start)
    url.erase(start, at + 1 - start);
  return url;
}

/// As Go words it.
std::string text_of(const failure& why, const std::string& type) {
  auto detail = why.detail;
  if (why.system_error != 0 && !detail.empty())
    detail[0] = common::to_lower(detail[0]);
  if (detail == "end of stream" || detail == "partial message"
      || detail == "End of file")
    detail = std::string("EOF");
  const auto dial =
      (type == "udp" ? "dial udp " : "dial tcp ") + why.address + ": ";
  switch (why.what) {
  case failure::kind::forbidden_address:
    return dial + "not in a network that may be checked";
  case failure::kind::connect:
    return dial + "connect: " + detail;
  case failure::kind::timeout:
    // The address is still a name if the lookup has not ended.
    if (const auto to = parse_host_port(why.address);
        to && !probing::is_address(to->host))
      return detail;
    return why.was_connected ? "context deadline exceeded"
                             : dial + "i/o timeout";
  case failure::kind::certificate:
    return "tls: failed to verify certificate: " + detail;
  case failure::kind::tls:
    return "tls: " + detail;
  case failure::kind::closed:
    return type == "udp" ? dial + detail : detail;
  case failure::kind::malformed:
  case failure::kind::too_large:
    return type == "http" ? "malformed HTTP response: " + detail : detail;
  default:
    return detail;
  }
}

finding http_finding_of(const pb::Probe& probe, const probes::report& got) {
  auto method = method_of(probe);
  const auto url = shown_url(probe.target());
  if (!got.error) {
    const auto otherwise = got.status == 429 ? warning : critical;
    return {got.status / 100 == 2 ? passing : otherwise,
            "HTTP " + method + ' ' + url + ": " + std::to_string(got.status)
                + ' ' + got.reason + " Output: " + got.body};
  }
  if (got.error->what == failure::kind::invalid_request)
    return {critical, got.error->detail};
  std::transform(method.begin() + 1, method.end(), method.begin() + 1,
                 common::to_lower);
  return {critical,
          method + " \"" + url + "\": " + text_of(*got.error, "http")};
}

finding grpc_finding_of(const std::string& target, const probes::report& got) {
  if (got.status != 0 && got.status < grpc_code_names.size())
    return {critical, std::string("rpc error: code = ")
                          + grpc_code_names[got.status]
                          + " desc = " + got.reason};
  if (got.body.empty())
    return {critical, "gRPC check " + target + ": no valid answer"};
  if (got.body != "SERVING")
    return {critical, "gRPC " + target + " serving status: " + got.body};
  return {passing, "gRPC check " + target + ": success"};
}

} // namespace

result<probes::request> request_of(const pb::CheckRecord& check,
                                   std::string host_address,
                                   const probing::networks& allowed,
                                   probing::name_cache& names) {
  const auto& probe = check.probe();
  auto out = check.type() == "http" ? http_request_of(probe)
                                    : socket_request_of(check);
  MUSTER_TRY(out);
  out->timeout =
      probe.timeout_ms() == 0 ? default_timeout : span_of(probe.timeout_ms());
  out->tls.server_name = probe.tls_server_name();
  out->tls.skip_verify = probe.tls_skip_verify();
  out->addresses.allows = [&allowed](const std::string& ip) {
    return probing::may_be_checked(allowed, ip);
  };
  out->addresses.lookup =
      agent_lookup(names, std::move(host_address), out->timeout);
  return out;
}

std::optional<finding> finding_of(const pb::CheckRecord& check,
                                  const probes::report& got) {
  if (got.error
      && (got.error->what == failure::kind::no_resources
          || got.error->what == failure::kind::cancelled))
    return std::nullopt;
  const auto& type = check.type();
  const auto& probe = check.probe();
  if (type == "http")
    return http_finding_of(probe, got);
  if (got.error)
    return finding{critical, (type == "h2ping" ? "HTTP2 ping failed: " : "")
                                 + text_of(*got.error, type)};
  if (type == "grpc")
    return grpc_finding_of(probe.target(), got);
  if (type == "h2ping")
    return finding{passing, "HTTP2 ping was successful"};
  const auto* tcp = probe.uses_tls() ? "TCP+TLS connect " : "TCP connect ";
  return finding{passing, (type == "udp" ? "UDP connect " : tcp)
                              + probe.target() + ": Success"};
}

} // namespace muster::consul::checks
