#include "protocols/apis/federation/module.hpp"

#include "actors/core/model/federation/domain.hpp"
#include "protocols/apis/federation/api/routes.hpp"
#include "protocols/apis/federation/api/status.hpp"
#include "protocols/apis/federation/directory.hpp"
#include "protocols/apis/federation/link/client.hpp"
#include "protocols/apis/federation/link/server.hpp"
#include "protocols/frontend/module/api_module.hpp"

namespace muster::federation {

namespace {

class federation_module final : public frontend::api_module {
public:
  result<void> start(const frontend::module_context& context) override {
    wire::Change naming;
    naming.mutable_create_site()->set_name(context.datacenter);
    if (const auto valid = model::federation_domain::check(naming); !valid)
      return fail(errc::failed_precondition,
                  "federation.enabled needs the setting datacenter: "
                      + valid.error().message);
    auto own = context.settings.of<api_settings>();
    if (own.listener.address.empty())
      own.listener.address = context.server_address;
    const auto here = std::make_shared<site>(context, std::move(own));
    shared_->here = here;
    shared_->admit = frontend::guard_of_all_data(context);
    context.datacenters->forward =
        [weak = std::weak_ptr(here)](std::string to,
                                     common::forwarded_message request,
                                     std::stop_token stop) {
          return forward_request(weak.lock(), std::move(to), std::move(request),
                                 std::move(stop));
        };
    metrics_ = make_metrics(here);
    context.metrics->add(metrics_);
    context.metrics->add_warnings(make_warnings(here));
    directory_ = std::make_shared<directory>(here);
    return {};
  }

  frontend::api_tables tables() const override {
    return {.main = {routes_product(shared_)}};
  }

  result<void> on_listening(const frontend::module_context& context) override {
    auto opened = open_port(context, shared_->here, directory_);
    MUSTER_TRY(opened);
    port_ = std::move(*opened);
    directory_->start();
    return {};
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
    port_.reset();
    if (directory_)
      directory_->stop();
    metrics_.reset();
  }

private:
  const std::shared_ptr<api_context> shared_ = std::make_shared<api_context>();
  std::shared_ptr<directory> directory_;
  std::shared_ptr<const void> port_;
  std::shared_ptr<prometheus::Collectable> metrics_;
};

} // namespace

std::unique_ptr<frontend::api_module> make_module() {
  return std::make_unique<federation_module>();
}

} // namespace muster::federation
