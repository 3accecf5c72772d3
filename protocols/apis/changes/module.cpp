#include "protocols/apis/changes/module.hpp"

#include <memory>
#include <utility>

#include "protocols/apis/changes/distribution.hpp"
#include "protocols/apis/changes/notifier.hpp"
#include "protocols/frontend/module/api_module.hpp"
#include "protocols/frontend/store/validation.hpp"

namespace muster::changes {

namespace {

void collect_validations(common::metric_list& out) {
  const auto counts = frontend::count_validations();
  for (const auto& [outcome, count] :
       {std::pair{"valid", counts.valid}, std::pair{"invalid", counts.invalid}})
    out.counter("muster_policy_validations_total",
                "Contents that this node has validated for a config policy",
                static_cast<double>(count), {{"result", outcome}});
}

template <class Job>
auto warnings_of(const std::shared_ptr<Job>& job) {
  return [weak = std::weak_ptr(job)](std::vector<common::warning>& to) {
    if (const auto alive = weak.lock())
      alive->add_warnings(to);
  };
}

class changes_module final : public frontend::api_module {
public:
  result<void> start(const frontend::module_context& context) override {
    shared_->admit = frontend::guard_of_all_data(context);
    shared_->has_accounts = context.auth.any();
    shared_->jobs = &context.jobs.host;
    shared_->datacenter = context.datacenter;
    for (const auto* other : context.all_modules) {
      for (auto& name : other->environments(context))
        shared_->environments.push_back(std::move(name));
      if (auto source = other->config_changes(context))
        shared_->sources.push_back(std::move(source));
    }
    const auto& own = context.settings.of<api_settings>();
    auto targets = frontend::webhook_targets::read(
        "webhooks", own.webhook_networks, own.webhook_ca);
    MUSTER_TRY(targets);
    shared_->targets = std::move(*targets);
    distribution_ = std::make_shared<distribution_job>(context.jobs);
    distribution_->start();
    notifier_ = std::make_shared<notifier>(context, *shared_);
    notifier_->start();
    context.metrics->add_warnings(warnings_of(distribution_));
    context.metrics->add_warnings(warnings_of(notifier_));
    metrics_ = common::make_collector(
        [weak = std::weak_ptr(notifier_)](common::metric_list& out) {
          collect_validations(out);
          if (const auto alive = weak.lock())
            alive->add_metrics(out);
        });
    context.metrics->add(metrics_);
    return {};
  }

  frontend::api_tables tables() const override {
    return {.main = {policy_product(shared_), change_product(shared_),
                     webhook_product(shared_)}};
  }

  void stop() override {
    if (notifier_) {
      distribution_->stop();
      notifier_->stop();
    }
    metrics_.reset();
  }

private:
  const std::shared_ptr<api_context> shared_ = std::make_shared<api_context>();
  std::shared_ptr<distribution_job> distribution_;
  std::shared_ptr<notifier> notifier_;
  std::shared_ptr<prometheus::Collectable> metrics_;
};

} // namespace

std::unique_ptr<frontend::api_module> make_module() {
  return std::make_unique<changes_module>();
}

} // namespace muster::changes
