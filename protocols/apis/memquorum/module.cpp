#include "protocols/apis/memquorum/module.hpp"

#include <algorithm>
#include <memory>
#include <optional>
#include <string>
#include <string_view>
#include <utility>

#include <spdlog/spdlog.h>

#include "protocols/apis/memquorum/engines.hpp"
#include "protocols/apis/memquorum/kafka/input.hpp"
#include "protocols/apis/memquorum/presence.hpp"
#include "protocols/apis/memquorum/routes.hpp"
#include "protocols/apis/memquorum/services.hpp"
#include "protocols/base/metrics/metric_list.hpp"
#include "protocols/frontend/module/api_module.hpp"
#include "protocols/frontend/watch/watcher.hpp"

namespace muster::memquorum {

namespace {

process_calls process_calls_of(const frontend::module_context& context) {
  const auto process = context.process;
  const auto shut_down = [process] {
    spdlog::info("shutdown requested through the MemQuorum API");
    process.shut_down();
  };
  // With the names that MemQuorum's alerts and dashboard use.
  auto metrics_text = [modules = context.all_modules,
                       metrics = context.metrics] {
    common::metric_list all(metrics->collect());
    for (const auto* product : modules)
      product->add_metric_aliases(all);
    for (auto& one : all.find("http_server_requests_seconds"))
      all.counter("http_requests_total", "HTTP requests handled",
                  static_cast<double>(one.summary.sample_count),
                  std::move(one.label));
    return all.text();
  };
  return {shut_down, process.log_level, std::move(metrics_text)};
}

/// Shutdown, leadership transfer and the log level are not among these.
constexpr std::string_view console_paths[] = {
    "/api/v1/memory/shards", "/api/v1/memory/users/{userId}/keys",
    "/api/v1/memory/get", "/api/v1/memory/set", "/api/v1/memory/delete"};

std::optional<common::permission> console_permission(const common::route& row) {
  if (std::ranges::count(console_paths, row.pattern) == 0)
    return std::nullopt;
  return row.needs;
}

bool is_offered_in_console(const frontend::module_context& context) {
  if (frontend::console_may_use_shared_port(
          frontend::settings_context_of(context)))
    return true;
  spdlog::info("the console's MemQuorum pages are disabled, because they would "
               "bypass shared.address. Set core.auth.console.enabled to use "
               "them with a login");
  return false;
}

nacos_settings nacos_settings_of(const api_settings& own) {
  nacos_settings nacos{.user = own.nacos_user,
                       .password = own.nacos_password.text};
  if (auto urls = parse_nacos_urls(own.nacos_address))
    nacos.urls = std::move(*urls);
  return nacos;
}

kafka::input_settings kafka_settings_in(const api_settings& own) {
  return {own.kafka_servers, own.kafka_topic, own.kafka_group,
          own.kafka_properties_file};
}

class memquorum_module final : public frontend::api_module {
public:
  result<void> check_before_start(
      const keys::setting_groups& settings,
      const sealing::key_services& /*key_services*/) const override {
    const auto& own = settings.of<api_settings>();
    if (!own.kafka_enabled)
      return {};
    return kafka::check_input(kafka_settings_in(own));
  }

  result<void> start(const frontend::module_context& context) override {
    shared_ = std::make_shared<api_context>();
    shared_->watchers =
        std::make_shared<frontend::watch_group>(context.watches);
    shared_->tables = context.tables;
    shared_->first_log_level = context.configured_log_level;
    shared_->process = process_calls_of(context);
    metrics_ = common::make_collector(
        [&node = context.jobs.node](common::metric_list& out) {
          add_raft_metrics(node, out);
        });
    context.metrics->add(metrics_);

    const auto& own = context.settings.of<api_settings>();
    if (!own.kafka_enabled)
      return {};
    shared_->kafka_topic = own.kafka_topic;
    auto input = kafka::start_input(kafka_settings_in(own), context.jobs,
                                    *context.metrics);
    MUSTER_TRY(input);
    kafka_ = std::move(*input);
    return {};
  }

  frontend::api_tables tables() const override {
    return {{http_product(shared_)}, {grpc_services(shared_)}};
  }

  frontend::console_filter
  console_permissions(const frontend::settings_context& node) const override {
    return frontend::console_may_use_shared_port(node) ? &console_permission
                                                       : nullptr;
  }

  void describe_access(const frontend::settings_context& /*node*/,
                       const frontend::reachable_endpoint& endpoint,
                       frontend::anonymous_access& access) const override {
    const auto& needs = endpoint.needs;
    const auto pattern = endpoint.pattern;
    if (needs.of == common::resource::config)
      access.subjects = {pattern == "PartitionService" ? "topics" : "keys"};
    else if (needs.of == common::resource::identity)
      access.subjects = {"cluster status"};
    else if (pattern.starts_with("/api/v1/admin/topics"))
      access.subjects = {"topics"};
    else if (needs.where != common::scope::metrics)
      access.subjects = {pattern.contains("/loggers/")
                             ? "the log level"
                             : "shutdown and leadership"};
  }

  std::optional<frontend::console_api>
  console_routes(const frontend::module_context& context) const override {
    if (!is_offered_in_console(context))
      return std::nullopt;
    return frontend::console_api{{http_product(shared_)}, context.http_port};
  }

  result<void> on_listening(const frontend::module_context& context) override {
    auto& node = context.jobs.node;
    const auto& own = context.settings.of<api_settings>();
    auto name = own.node_id;
    if (name.empty())
      name =
          node.facts().advertised_ip + "-" + std::to_string(context.grpc_port);
    const auto hand_over = [&node,
                            transfer = context.process.transfer_leadership](
                               partition_id partition, node_id successor) {
      transfer(node, partition, successor);
    };
    presence_.emplace(context.jobs,
                      presence_settings{std::move(name), context.grpc_port,
                                        hand_over, nacos_settings_of(own)});
    return {};
  }

  void stop() override {
    shared_->watchers->stop();
    kafka_.reset();
    if (presence_)
      presence_->leave();
    presence_.reset();
    metrics_.reset();
  }

private:
  std::shared_ptr<api_context> shared_;
  std::shared_ptr<prometheus::Collectable> metrics_;
  std::shared_ptr<const void> kafka_;
  std::optional<presence> presence_;
};

} // namespace

std::unique_ptr<frontend::api_module> make_module() {
  return std::make_unique<memquorum_module>();
}

} // namespace muster::memquorum
