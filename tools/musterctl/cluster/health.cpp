// musterctl health
#include <string>

#include <CLI/CLI.hpp>
#include <boost/asio/ssl/context.hpp>

#include "protocols/base/fields/lenient_fields.hpp"
#include "protocols/outbound/trust_store.hpp"
#include "tools/musterctl/cli/command_group.hpp"
#include "tools/musterctl/client/nacos_api.hpp"
#include "tools/musterctl/cluster/local_node.hpp"
#include "tools/musterctl/io/shown_text.hpp"

namespace muster::ctl {

namespace {

struct health_request {
  node_options at{.node = {}};
  unsigned timeout_seconds = 3;
};

result<node_client> open_local_node(const std::string& ca) {
  const auto local = find_local_node();
  MUSTER_TRY(local);
  const bool uses_tls = local->requires_tls || !ca.empty();
  auto node = node_client::without_login(
      {(uses_tls ? "https://" : "http://") + local->address, ca});
  // A certificate rarely names the loopback address, and the probe stays on
  // this host and carries no secret.
  if (node && uses_tls && ca.empty())
    node->tls()->context().set_verify_mode(boost::asio::ssl::verify_none);
  return node;
}

result<std::string> check_health(const health_request& wanted) {
  const auto node = wanted.at.node.empty()
                        ? open_local_node(wanted.at.ca)
                        : node_client::without_login(wanted.at);
  MUSTER_TRY(node);
  const auto probe =
      node->send({.path = "/health/ready",
                  .at_most = milliseconds{1'000} * wanted.timeout_seconds});
  if (!probe && wanted.at.node.empty())
    return fail(
        probe.error().code,
        probe.error().message
            + "\nThis command checks the local node and ignores the current "
              "context. For another address, pass --node or --context");
  MUSTER_TRY(probe);
  const auto health = object_in(probe->body);
  const auto status = health ? string_at(*health, "status") : std::string();
  if (probe->status == 200 && status == "UP")
    return node->name() + " is ready\n";
  if (status == "DOWN")
    return fail(errc::unavailable,
                node->name() + " is not ready: "
                    + printable(string_at(*health, "message")));
  if (probe->status == 200 || probe->status == 404)
    return fail(errc::data_loss,
                node->name() + " is not the main port of a Muster node");
  return std::unexpected(node->failure(*probe));
}

} // namespace

void add_health(CLI::App& app, action& chosen) {
  const command_group<health_request> commands(app, chosen);
  auto& options = commands.options();
  auto* health = commands.add(
      "health", "Exit with 0 if the local node, or --node, is ready",
      &check_health);
  add_node_options(*health, options.at);
  health->get_option("--node")->description(
      "Node to check; use https://HOST:PORT for TLS. Of several, the first "
      "ready one is used (default: $MUSTER_ADDR, or the local node; the "
      "current context is ignored)");
  health
      ->add_option("--timeout", options.timeout_seconds,
                   "Seconds to wait for the response (default: 3)")
      ->check(CLI::Range(1U, 3600U));
}

} // namespace muster::ctl
