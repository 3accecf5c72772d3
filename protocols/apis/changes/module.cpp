#include "protocols/apis/changes/module.hpp"

#include <memory>
#include <utility>

#include "protocols/apis/changes/distribution.hpp"
#include "protocols/apis/changes/notifier.hpp"
#include "protocols/apis/changes/prometheus.hpp"
#include "protocols/apis/changes/rollout_job.hpp"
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

auto webhook_targets_in(const api_settings& own) {
  return frontend::webhook_targets::read("webhooks", own.webhook_networks,
                                         own.webhook_ca);
}

auto prometheus_client_in(const api_settings& own) {
  return prometheus_client::read({.url = own.prometheus_url,
                                  .ca_file = own.prometheus_ca,
                                  .token = own.prometheus_token.text,
                                  .user = own.prometheus_user,
                                  .password = own.prometheus_password.text});
}

class changes_module final : public frontend::api_module {
public:
  result<void> check_before_start(
      const keys::setting_groups& settings,
      const sealing::key_services& /*key_services*/) const override {
    const auto& own = settings.of<api_settings>();
    MUSTER_TRY(webhook_targets_in(own));
    MUSTER_TRY(prometheus_client_in(own));
    return {};
  }

  result<void> start(const frontend::module_context& context) override {
    shared_->admit = frontend::guard_of_all_data(context);
    shared_->has_accounts = context.auth.any();
    shared_->auth = context.auth;
    shared_->jobs = &context.jobs.host;
    shared_->datacenter = context.datacenter;
    for (const auto* other : context.all_modules) {
      for (auto& name : other->environments(context))
        shared_->environments.push_back(std::move(name));
      if (auto source = other->config_changes(context))
        shared_->sources.push_back(std::move(source));
    }
    const auto& own = context.settings.of<api_settings>();
    auto targets = webhook_targets_in(own);
    MUSTER_TRY(targets);
    shared_->targets = std::move(*targets);
    auto prometheus = prometheus_client_in(own);
    MUSTER_TRY(prometheus);
    shared_->prometheus = std::move(*prometheus);
    observer_ = std::make_shared<rollout_observer>(context, shared_->prometheus,
                                                   rollout::controller::settling
                                                       * own.sample_interval);
    rollouts_ = std::make_shared<rollout_job>(context.jobs, observer_,
                                              own.sample_interval);
    rollouts_->start();
    distribution_ =
        std::make_shared<distribution_job>(context.jobs, shared_->has_accounts);
    distribution_->start();
    notifier_ = std::make_shared<notifier>(context, *shared_);
    notifier_->start();
    context.metrics->add_warnings(warnings_of(distribution_));
    context.metrics->add_warnings(warnings_of(notifier_));
    context.metrics->add_warnings(warnings_of(rollouts_));
    metrics_ = common::make_collector(
        [weak = std::weak_ptr(notifier_),
         rollouts = std::weak_ptr(rollouts_)](common::metric_list& out) {
          collect_validations(out);
          if (const auto alive = rollouts.lock())
            alive->add_metrics(out);
          if (const auto alive = weak.lock())
            alive->add_metrics(out);
        });
    context.metrics->add(metrics_);
    return {};
  }

  frontend::api_tables tables() const override {
    const auto respond =
        [observer = observer_](const std::string& question,
                               std::function<void(result<std::string>)> reply) {
          observer->respond(question, std::move(reply));
        };
    return {.main = {policy_product(shared_), change_product(shared_),
                     mask_product(shared_), webhook_product(shared_),
                     explain_product(shared_)},
            .questions = {{std::string(readers_topic), respond}}};
  }

  void stop() override {
    if (notifier_) {
      rollouts_->stop();
      distribution_->stop();
      notifier_->stop();
    }
    metrics_.reset();
  }

private:
  const std::shared_ptr<api_context> shared_ = std::make_shared<api_context>();
  std::shared_ptr<distribution_job> distribution_;
  std::shared_ptr<notifier> notifier_;
  std::shared_ptr<const rollout_observer> observer_;
  std::shared_ptr<rollout_job> rollouts_;
  std::shared_ptr<prometheus::Collectable> metrics_;
};

} // namespace

std::unique_ptr<frontend::api_module> make_module() {
  return std::make_unique<changes_module>();
}

} // namespace muster::changes
