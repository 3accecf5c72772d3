#include "protocols/apis/dns/module.hpp"

#include <bit>
#include <cstdint>
#include <memory>
#include <utility>

#include "actors/support/accounts/random.hpp"
#include "protocols/base/metrics/metrics.hpp"
#include "protocols/frontend/module/api_module.hpp"
#include "protocols/frontend/module/dns_zones.hpp"
#include "protocols/transport/dns/server/server.hpp"
#include "protocols/transport/dns/services.hpp"
#include "protocols/transport/dns/without_metadata.hpp"

namespace muster::dns {

namespace {

server_settings server_settings_of(const frontend::module_context& context) {
  const auto& own = context.settings.of<api_settings>();
  server_settings out;
  out.address = own.listener.address.empty() ? context.server_address
                                             : own.listener.address;
  out.port = own.listener.port;
  out.requests_per_address = own.requests_per_address;
  out.seed = accounts::random_number<std::uint64_t>();
  for (const auto& each : values::items(own.upstream))
    if (const auto where = parse_host_port(each, default_upstream_port))
      out.others.servers.push_back(
          {boost::asio::ip::make_address(
               values::ip_address(where->host).value()),
           where->port});
  out.others.timeout = own.upstream_timeout;
  out.others.draw = &accounts::random_number<std::uint16_t>;
  return out;
}

class dns_module final : public frontend::api_module {
public:
  result<void> start(const frontend::module_context& /*context*/) override {
    return {};
  }

  frontend::api_tables tables() const override { return {}; }

  result<void> on_listening(const frontend::module_context& context) override {
    const auto& node = context.jobs.node;
    frontend::dns_zones zones{
        std::make_shared<services>(node.services(), node.time())};
    if (context.settings.of<api_settings>().prefers_zone)
      zones.near_zone = context.zone;
    zones.datagram_max = context.settings.of<api_settings>().datagram_max;
    for (auto* each : context.all_modules)
      MUSTER_TRY(each->add_dns_zone(context, zones));
    if (context.is_strict)
      for (auto& each : zones.all)
        each = without_metadata(std::move(each));
    auto opened = server::open(node, context.jobs.pool, std::move(zones.all),
                               server_settings_of(context));
    MUSTER_TRY(opened);
    server_ = std::move(*opened);
    context.metrics->add(server_->metrics());
    return {};
  }

  void on_closed(milliseconds grace) override {
    if (server_)
      server_->stop(grace);
  }

private:
  std::unique_ptr<server> server_;
};

} // namespace

std::unique_ptr<frontend::api_module> make_module() {
  return std::make_unique<dns_module>();
}

} // namespace muster::dns
