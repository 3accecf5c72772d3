#include "protocols/apis/xds/module.hpp"

#include <chrono>
#include <memory>

#include <spdlog/spdlog.h>

#include "actors/core/base/utf8.hpp"
#include "protocols/apis/xds/server/feed.hpp"
#include "protocols/apis/xds/server/services.hpp"
#include "protocols/apis/xds/server/status.hpp"
#include "protocols/frontend/module/api_module.hpp"

namespace muster::xds {

namespace {

consul_entries use_of_consul_entries(const frontend::module_context& context) {
  for (const auto* each : context.all_modules)
    if (const auto found = each->access_to_catalog(context); found.is_separate)
      return consul_entries::separate;
    else if (found.is_open && context.auth.open)
      return consul_entries::untrusted;
  return consul_entries::apply;
}

class xds_module final : public frontend::api_module {
public:
  result<void> start(const frontend::module_context& context) override {
    const auto& own = context.settings.of<api_settings>();
    if (own.enabled && own.istio_enabled && own.istio_port != own.listen.port)
      spdlog::warn("istio.mcp.server.port is not opened because xds.enabled is "
                   "set; Istio can use xds.port, which is {}",
                   own.listen.port);
    const auto& [node, host, pool] = context.jobs;
    shared_->streams = std::make_shared<hub>(
        pool, stream_settings{to_utf8(own.server_id), own.streams_max,
                              std::chrono::seconds{own.ack_timeout_s},
                              own.listener_port});
    questions_.emplace(status_topic,
                       status_handler(node, pool, shared_->streams));
    metrics_ = make_metrics(shared_->streams);
    context.metrics->add(metrics_);
    // A listener without routes would never start.
    feed_ = std::make_shared<feed>(
        context.jobs, context.watches, shared_->streams,
        mapping_settings{own.domain_suffix,
                         own.generates_listeners && own.generates_routes,
                         own.generates_routes, own.allows_foreign_hostnames},
        use_of_consul_entries(context), milliseconds{own.debounce_ms});
    feed_->start();
    return {};
  }

  frontend::api_tables tables() const override {
    return {.grpc = {grpc_services(shared_)},
            .main = {status_product(shared_)},
            .questions = questions_};
  }

  frontend::console_filter console_permissions(
      const frontend::settings_context& /*node*/) const override {
    return &frontend::same_permission;
  }

  void describe_access(const frontend::settings_context& /*node*/,
                       const frontend::reachable_endpoint& endpoint,
                       frontend::anonymous_access& access) const override {
    if (endpoint.needs.where == common::scope::open)
      access.subjects = {"services", "routing rules"};
  }

  std::optional<frontend::console_api>
  console_routes(const frontend::module_context& context) const override {
    return frontend::console_api{{},
                                 declared::read_port(context.settings).port};
  }

  void stop() override {
    shared_->streams->stop();
    feed_->stop();
    feed_.reset();
    metrics_.reset();
  }

private:
  const std::shared_ptr<api_context> shared_ = std::make_shared<api_context>();
  common::topic_handlers questions_;
  std::shared_ptr<prometheus::Collectable> metrics_;
  std::shared_ptr<feed> feed_;
};

} // namespace

std::unique_ptr<frontend::api_module> make_module() {
  return std::make_unique<xds_module>();
}

} // namespace muster::xds
