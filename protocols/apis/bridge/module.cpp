#include "protocols/apis/bridge/module.hpp"

#include <algorithm>
#include <tuple>

#include "actors/api/node.hpp"
#include "protocols/apis/bridge/api/monitoring.hpp"
#include "protocols/apis/bridge/api/routes.hpp"
#include "protocols/apis/bridge/sync/supervisor.hpp"
#include "protocols/apis/bridge/verify/sources.hpp"
#include "protocols/base/async/io_pool.hpp"
#include "protocols/frontend/module/api_module.hpp"
#include "protocols/outbound/trust_store.hpp"

namespace muster::bridge {

namespace {

node_context context_of(const frontend::module_context& module,
                        std::shared_ptr<const verify::own_ports> ports) {
  node_context out{
      .jobs = module.jobs,
      .thread = module.jobs.pool.next(),
      .watchers = std::make_shared<frontend::watch_group>(module.watches),
      .config_bytes_max = module.config_bytes_max,
      .started_at = module.jobs.node.time().steady(),
      .serves_consul =
          std::ranges::count(module.enabled_modules, "consul") != 0,
      .ports = std::move(ports),
      .verify_interval = module.settings.of<api_settings>().verify_interval};
  for (const auto* other : module.all_modules) {
    if (other->access_to_catalog(module).is_separate)
      out.shares_services = false;
    for (auto& name : other->environments(module))
      out.environments.push_back(std::move(name));
  }
  return out;
}

class bridge_module final : public frontend::api_module {
public:
  result<void> start(const frontend::module_context& context) override {
    // The first call reads files, which must not happen on an I/O thread.
    std::ignore = outbound::trust_store::of_system();
    const auto bridges =
        std::make_shared<supervisor>(context_of(context, ports_));
    shared_->bridges = bridges;
    shared_->admit = frontend::guard_of_all_data(context);
    questions_ = make_topic_handlers(bridges);
    metrics_ = make_metrics(bridges);
    context.metrics->add(metrics_);
    context.metrics->add_warnings(make_warnings(bridges));
    bridges->start();
    return {};
  }

  void on_any_http_port(std::string_view module,
                        const http::local_client& port) override {
    ports_->add(module, port);
  }

  frontend::api_tables tables() const override {
    return {.main = {routes_product(shared_)}, .questions = questions_};
  }

  frontend::console_filter console_permissions(
      const frontend::settings_context& /*node*/) const override {
    return &frontend::same_permission;
  }

  std::optional<frontend::console_api>
  console_routes(const frontend::module_context& /*context*/) const override {
    return frontend::console_api{};
  }

  void stop() override {
    shared_->bridges->stop();
    metrics_.reset();
  }

private:
  const std::shared_ptr<api_context> shared_ = std::make_shared<api_context>();
  const std::shared_ptr<verify::own_ports> ports_ =
      std::make_shared<verify::own_ports>();
  common::topic_handlers questions_;
  std::shared_ptr<prometheus::Collectable> metrics_;
};

} // namespace

std::unique_ptr<frontend::api_module> make_module() {
  return std::make_unique<bridge_module>();
}

} // namespace muster::bridge
