#include "protocols/apis/nacos/checks/probe.hpp"

#include <cerrno>
#include <optional>
#include <string_view>

#include "actors/core/base/host_port.hpp"
#include "protocols/base/text/words.hpp"
#include "protocols/outbound/request_writer.hpp"
#include "protocols/outbound/urls.hpp"

namespace muster::nacos::checks {

namespace {

namespace probes = outbound::probes;
using naming::check_kind;
using naming::probe_result;
using outbound::failure;

/// For the lookup, and for each address.
constexpr milliseconds probe_timeout{3'000};
/// With this statement Nacos counts a replica as unhealthy.
constexpr std::string_view read_only_statement =
    "show global variables where variable_name='read_only'";

constexpr verdict passed{probe_result::passed};
constexpr verdict failed(std::string_view word, unsigned number = 0) {
  return {probe_result::failed, {word, number}};
}
constexpr verdict skipped(std::string_view word) {
  return {probe_result::not_run, {word}};
}

probes::http http_of(const naming::health_checker& checker, std::string host) {
  probes::http out;
  out.path = checker.path.starts_with('/') ? checker.path : '/' + checker.path;
  for (const auto& [name, value] : checker.headers) {
    // A stored checker may have a header that HTTP does not allow. That must
    // not keep the instance from being probed.
    if (!outbound::validate(
            {.url = {.host = "localhost"}, .headers = {{name, value}}}))
      continue;
    if (common::same_letters(name, "Host"))
      host = value;
    else
      out.headers.emplace_back(name, value);
  }
  out.headers.emplace_back("Host", std::move(host));
  return out;
}

std::optional<result<ip_addresses>>
addresses_of(const std::string& name, const probing::networks& allowed,
             probing::name_cache& names) {
  if (probing::is_address(name))
    return ip_addresses(1, name);
  if (probing::is_loopback(name))
    return ip_addresses{"127.0.0.1", "::1"};
  if (!may_reach(allowed, name))
    return ip_addresses(1, name); // the address filter refuses a name
  auto found = names.find(name, system_clock().steady());
  if (found.addresses.empty() && !found.is_final)
    return std::nullopt;
  return std::move(found.addresses);
}

verdict verdict_of_failure(const failure& why) {
  if (probes::is_local_problem(why))
    return skipped("shortage");
  switch (why.what) {
  case failure::kind::cancelled:
    return skipped({});
  case failure::kind::invalid_request:
  case failure::kind::forbidden_address:
    return skipped("not-allowed");
  case failure::kind::lookup:
    return why.system_error == ETIMEDOUT ? skipped("slow-look-up")
                                         : failed("unknown-name");
  case failure::kind::connect:
    if (why.system_error == ECONNREFUSED)
      return {probe_result::refused, {"refused"}};
    return failed("unreachable", static_cast<unsigned>(why.system_error));
  case failure::kind::timeout:
    return failed("timeout");
  case failure::kind::malformed:
  case failure::kind::too_large:
    return failed("not-http");
  default:
    return failed("closed");
  }
}

} // namespace

bool may_reach(const probing::networks& allowed, const std::string& host) {
  const auto name = parse_host(host);
  if (!name)
    return false;
  if (probing::is_address(*name))
    return probing::may_be_checked(allowed, *name);
  return probing::is_loopback(*name) || !allowed.is_loopback_only();
}

probes::request request_of(const naming::check_target& target,
                           const probing::networks& allowed,
                           probing::name_cache& names) {
  const auto& checker = *target.checker;
  probes::request out{.host = parse_host(target.ip).value_or(""),
                      .port = target.probed_port,
                      .timeout = probe_timeout};
  if (checker.kind == check_kind::http)
    out.protocol = http_of(checker, outbound::authority(out.host, out.port));
  else if (checker.kind == check_kind::mysql)
    out.protocol = probes::mysql{checker.user, checker.password,
                                 std::string(common::trim(checker.statement))};
  out.addresses.allows = [&allowed](const std::string& ip) {
    return probing::may_be_checked(allowed, ip);
  };
  out.addresses.lookup = [&allowed, &names](const std::string& name) {
    return addresses_of(name, allowed, names);
  };
  out.is_healthy = [own = target.checker](const probes::report& got) {
    return verdict_of(*own, got).what == probe_result::passed;
  };
  return out;
}

verdict verdict_of(const naming::health_checker& checker,
                   const probes::report& got) {
  // Only the status line counts, whatever follows it.
  if (checker.kind == check_kind::http && (!got.error || got.status >= 200))
    return got.status == checker.expected_status ? passed
                                                 : failed("status", got.status);
  if (got.error)
    return verdict_of_failure(*got.error);
  if (got.status != 0)
    return failed("mysql", got.status);
  const bool is_replica =
      got.body == "ON"
      && common::same_letters(common::trim(checker.statement),
                              read_only_statement);
  return is_replica ? failed("replica") : passed;
}

} // namespace muster::nacos::checks
