#include "protocols/apis/consul/agents/module.hpp"

#include <functional>
#include <optional>
#include <string>
#include <utility>

#include "protocols/apis/consul/agents/host_monitor.hpp"
#include "protocols/apis/consul/agents/service.hpp"
#include "protocols/apis/consul/agents/timing.hpp"
#include "protocols/apis/consul/http/api_owner.hpp"
#include "protocols/frontend/module/api_module.hpp"

namespace muster::agents {

namespace {

class agents_module final : public frontend::api_module {
public:
  result<void> start(const frontend::module_context& context) override {
    dependencies_ = std::make_shared<service_dependencies>();
    for (const auto* module : context.all_modules)
      if (const auto* owner = dynamic_cast<const consul::api_owner*>(module))
        dependencies_->api = owner->api_dependencies();
    if (!dependencies_->api)
      return fail(errc::failed_precondition,
                  "agents.enabled needs consul.enabled=true");
    dependencies_->http_port =
        context.settings.of<consul::api_settings>().http.port;
    dependencies_->zone = context.zone;
    dependencies_->trusts_certificates =
        context.settings.of<api_settings>().trusts_certificates;

    auto& node = context.jobs.node;
    questions_.emplace(
        report_topic,
        [&node, shared = dependencies_](
            const std::string& /*question*/,
            const std::function<void(result<std::string>)>& respond) {
          respond(own_report(node, shared->contacts).SerializeAsString());
        });
    context.metrics->add_value("muster_agents_connected",
                               "Host agents that are connected to this node",
                               "gauge", [weak = std::weak_ptr(dependencies_)] {
                                 const auto shared = weak.lock();
                                 return shared ? static_cast<double>(
                                            shared->stream_count.load())
                                               : 0.0;
                               });
    context.metrics->add_warnings(
        [&node, weak = std::weak_ptr(dependencies_)](auto& to) {
          if (const auto shared = weak.lock())
            add_host_warnings(node, *shared, to);
        });
    return {};
  }

  frontend::api_tables tables() const override {
    return {.grpc = {agent_service(dependencies_)}, .questions = questions_};
  }

  result<void> on_listening(const frontend::module_context& context) override {
    const auto monitor = std::make_shared<host_monitor>(
        dependencies_,
        context.settings.of<api_settings>().mass_failure_percent);
    job_.emplace(context.jobs,
                 api::job_spec{.name = "host-agents",
                               .scope = jobs::scope::leader,
                               .timing = {.interval = report_interval}});
    job_->start(
        [monitor](frontend::job_round& round) { return monitor->run(round); });
    return {};
  }

  /// The agents move while the Consul API still serves their requests.
  void prepare_stop() override {
    if (dependencies_)
      dependencies_->closing.request_stop();
  }

  void stop() override {
    prepare_stop();
    job_.reset();
  }

  void describe_access(const frontend::settings_context& node,
                       const frontend::reachable_endpoint& endpoint,
                       frontend::anonymous_access& access) const override {
    const auto& api = node.settings.of<consul::api_settings>();
    access = {};
    if (node.is_strict)
      return;
    access.is_open = !api.denies();
    access.is_write = endpoint.needs.what == common::action::write;
    access.subjects.emplace_back(access.is_open ? "services"
                                 : api.default_token.text.empty()
                                     ? "what the anonymous token allows"
                                     : "what the default token allows");
  }

private:
  std::shared_ptr<service_dependencies> dependencies_; ///< null before `start`
  common::topic_handlers questions_;
  std::optional<frontend::job> job_;
};

} // namespace

std::unique_ptr<frontend::api_module> make_module() {
  return std::make_unique<agents_module>();
}

} // namespace muster::agents
