#include "protocols/apis/k8s/module.hpp"

#include <chrono>

#include "protocols/apis/k8s/sync/clusters.hpp"
#include "protocols/apis/k8s/sync/status.hpp"
#include "protocols/base/text/words.hpp"
#include "protocols/frontend/module/api_module.hpp"

namespace muster::k8s {

namespace {

std::vector<cluster_settings> clusters_in(const api_settings& own,
                                          std::size_t config_bytes_max) {
  sync_rules rules{.cluster = own.cluster,
                   .owner = own.owner,
                   .creates_events = own.creates_events,
                   .imports_services = own.imports_services,
                   .selector = own.selector,
                   .imports_by_default = own.imports_by_default,
                   .imports_external_names = own.imports_external_names,
                   .imports_pod_labels = own.imports_pod_labels,
                   .imports_external_addresses = own.addresses == "external",
                   .namespace_map = namespace_rules(own.namespace_map),
                   .exports = export_rules(own.exports, own.export_namespace),
                   .export_keep_s = own.export_keep_s,
                   .config_namespaces = namespace_rules(own.config_namespaces),
                   .projects_secrets = own.projects_secrets,
                   .config_bytes_max = config_bytes_max};
  for (const auto one : parts_of(own.namespaces)) {
    rules.namespaces.push_back(access::pattern::glob(one));
    if (own.is_namespaced)
      rules.watched_namespaces.emplace_back(one);
  }
  std::vector<cluster_settings> out{
      {rules, {own.is_outside ? own.kubeconfig : "", {}, own.account_folder}}};
  for (auto context : parts_of(own.contexts)) {
    rules.cluster = common::trim(take_until(context, '='));
    out.push_back({rules,
                   {own.kubeconfig, context.empty()
                                        ? rules.cluster
                                        : std::string(common::trim(context))}});
  }
  return out;
}

class k8s_module final : public frontend::api_module {
public:
  result<void> start(const frontend::module_context& context) override {
    const auto& own = context.settings.of<api_settings>();
    shared_->sync =
        std::make_shared<clusters>(context.jobs, context.watches,
                                   clusters_in(own, context.config_bytes_max),
                                   std::chrono::seconds{own.resync_s});
    questions_ = leader_topic_handlers(shared_->sync);
    metrics_ = make_metrics(shared_->sync);
    context.metrics->add(metrics_);
    shared_->sync->start();
    return {};
  }

  frontend::api_tables tables() const override {
    return {.main = {status_product(shared_)}, .questions = questions_};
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
    shared_->sync->stop();
    metrics_.reset();
  }

private:
  const std::shared_ptr<api_context> shared_ = std::make_shared<api_context>();
  common::topic_handlers questions_;
  std::shared_ptr<prometheus::Collectable> metrics_;
};

} // namespace

std::unique_ptr<frontend::api_module> make_module() {
  return std::make_unique<k8s_module>();
}

} // namespace muster::k8s
