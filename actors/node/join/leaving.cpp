#include "actors/node/join/leaving.hpp"

#include <array>
#include <climits>
#include <cstdint>
#include <fstream>
#include <string>

#include <unistd.h>

#include <boost/json/parse.hpp>
#include <boost/json/value.hpp>
#include <spdlog/spdlog.h>

#include "actors/core/base/text.hpp"
#include "actors/runtime/node/node.hpp"
#include "protocols/base/fields/lenient_fields.hpp"
#include "protocols/outbound/blocking.hpp"

namespace muster {

namespace {

constexpr const char* service_account_folder =
    "/var/run/secrets/kubernetes.io/serviceaccount/";
constexpr int scale_attempts = 3;

std::string service_account_value(const std::string& name) {
  std::string out;
  std::ifstream(service_account_folder + name) >> out;
  return out;
}

std::string variable_named(std::string_view name) {
  for (const auto& [each, value] : read_environment(environ))
    if (each == name)
      return value;
  return {};
}

result<std::int64_t> wanted_replicas(const std::string& stateful_set) {
  const auto host = variable_named("KUBERNETES_SERVICE_HOST");
  const auto port =
      parse_number<std::uint16_t>(variable_named("KUBERNETES_SERVICE_PORT"));
  const auto space = service_account_value("namespace");
  const auto token = service_account_value("token");
  if (host.empty() || !port || space.empty() || token.empty())
    return fail(errc::failed_precondition,
                "the node does not run in a pod with a service account token");
  const auto trusted = outbound::trust_store::read(
      "service account", std::string(service_account_folder) + "ca.crt");
  MUSTER_TRY(trusted);
  const auto got = outbound::fetch_blocking(
      {.url = {.host = host,
               .port = *port,
               .path = "/apis/apps/v1/namespaces/" + space + "/statefulsets/"
                       + stateful_set + "/scale"},
       .headers = {{"Authorization", "Bearer " + token}}},
      {.timeout = milliseconds{3'000},
       .tls = {.trusted = *trusted},
       .proxies = nullptr});
  MUSTER_TRY(got);
  // The StatefulSet was deleted.
  if (got->status == 404)
    return 0;
  boost::json::error_code problem;
  const auto scale = boost::json::parse(got->body, problem);
  if (got->status != 200 || problem)
    return fail(errc::unavailable, "the Kubernetes API responded with status "
                                       + std::to_string(got->status));
  // Kubernetes omits the field if it is 0.
  return number_at(scale, {"spec", "replicas"});
}

/// Scaling to 0 stops the whole cluster, which keeps its members.
result<bool> is_scaled_away() {
  std::array<char, HOST_NAME_MAX + 1> buffer{};
  ::gethostname(buffer.data(), buffer.size() - 1);
  const std::string host = buffer.data();
  const auto pod = host.substr(0, host.find('.'));
  const auto dash = pod.rfind('-');
  const auto ordinal = dash == std::string::npos
                           ? std::nullopt
                           : parse_number<std::int64_t>(pod.substr(dash + 1));
  if (!ordinal)
    return fail(errc::failed_precondition,
                "the host name " + host
                    + " is not that of a StatefulSet's pod");
  auto replicas = wanted_replicas(pod.substr(0, dash));
  for (int attempt = 1; !replicas && attempt < scale_attempts; ++attempt)
    replicas = wanted_replicas(pod.substr(0, dash));
  MUSTER_TRY(replicas);
  return *replicas > 0 && *replicas <= *ordinal;
}

} // namespace

void leave_if_configured(const settings& s, runtime::node& node) {
  const auto& when = s.cluster.leave_on_shutdown;
  if (when == "false" || node.facts().standalone)
    return;
  const auto leaves = when == "true" ? result<bool>{true} : is_scaled_away();
  if (!leaves)
    spdlog::warn("this node remains a member, because it cannot tell whether "
                 "its StatefulSet was scaled down: {}",
                 leaves.error().message);
  if (!leaves.value_or(false))
    return;
  spdlog::info("leaving the cluster before stopping");
  if (const auto done = node.leave(s.cluster.leave_timeout); done)
    spdlog::info("this node has left the cluster");
  else
    spdlog::warn("this node stops without having left the cluster: {}",
                 done.error().message);
}

} // namespace muster
