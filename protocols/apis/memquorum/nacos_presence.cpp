#include "protocols/apis/memquorum/nacos_presence.hpp"

#include <atomic>
#include <cstddef>
#include <cstdint>
#include <optional>
#include <stop_token>
#include <utility>

#include <spdlog/spdlog.h>

#include "actors/api/node.hpp"
#include "actors/support/external/remote_system.hpp"
#include "protocols/apis/memquorum/engines.hpp"
#include "protocols/base/text/json_out.hpp"
#include "protocols/frontend/http/bridge_marker.hpp"
#include "protocols/outbound/remote/nacos_instances.hpp"

namespace muster::memquorum {

namespace {

constexpr const char* nacos_password_setting = "memquorum.nacos.password";
/// Leaves time to try another server before the instance turns unhealthy.
constexpr milliseconds nacos_request_timeout{3'000};

// Nacos 3 requires a login for its admin API even if clients need none.
constexpr remote::nacos_route nacos_register_route{"POST", "/v1/ns/instance",
                                                   "/v3/client/ns/instance"};
constexpr remote::nacos_route nacos_remove_route{
    "DELETE", nacos_register_route.v1, nacos_register_route.v3};

/// The engines of a restored copy must not receive the original's traffic, so
/// the job is suspended together with the bridges.
api::job_spec nacos_job_spec() {
  return {.name = "memquorum-nacos",
          .timing = {.interval = milliseconds{1'000},
                     .retry_min = milliseconds{500},
                     .retry_max = milliseconds{5'000}},
          .state = api::runs_while::open,
          .integration = jobs::integration::bridges};
}

external::description describe_nacos(std::string password) {
  external::description nacos{.title = "Nacos"};
  nacos.credentials.emplace(nacos_password_setting, std::move(password));
  nacos.bound_to.emplace_back("memquorum.nacos.address");
  nacos.bound_to.emplace_back("memquorum.nacos.user");
  return nacos;
}

std::string engine_metadata_json(const naming::instance& host, wall_time now) {
  std::string json;
  common::json_out out(json);
  out.object();
  for (const auto& [key, value] : host.metadata)
    out.member(key, value);
  out.member("lastUpdate", std::to_string(to_unix_ms(now))).end();
  return json;
}

} // namespace

/// Only the job's rounds use it, except for the public variables.
class nacos_registration {
public:
  nacos_registration(api::node& node, nacos_settings chosen,
                     engine_describer describe)
      : node_(node), urls_(std::move(chosen.urls)),
        user_(std::move(chosen.user)), describe_(std::move(describe)),
        nacos_(describe_nacos(std::move(chosen.password))) {}

  std::stop_source stop;
  std::atomic<bool> is_leaving = false;
  std::atomic<bool> may_be_registered = false;
  std::promise<void> left;

  awaitable<bool> run_round() {
    if (has_left_)
      co_return true;
    if (is_leaving) {
      co_await leave();
      co_return true;
    }
    if (urls_.empty())
      co_return true;
    const auto done = co_await refresh();
    if (done) {
      nacos_.succeeded();
      co_return true;
    }
    const bool is_own_cluster = co_await reaches_own_cluster();
    if (is_own_cluster)
      drop_current_server();
    else
      nacos_.failed(done.error().message);
    // Nacos may come back empty, or no longer accept the token.
    client_.reset();
    registered_.reset();
    co_return is_own_cluster;
  }

private:
  remote::async<void> connect() {
    if (const auto revision = nacos_.revision();
        !client_ || revision != revision_) {
      const remote::endpoint_settings servers{
          .urls = urls_, .timeout_max = nacos_request_timeout};
      // The marker keeps this cluster from taking the node for a client, whose
      // instance would replace the one that `presence` has registered.
      auto endpoint = remote::http_endpoint::create(
          servers, http::bridge_marker(node_.members()->own()),
          stop.get_token(), node_.time());
      MUSTER_CO_TRY(endpoint);
      revision_ = revision;
      client_ =
          std::make_unique<remote::nacos_client>(remote::nacos_dependencies{
              std::move(*endpoint), node_.time(), user_,
              nacos_.credential(nacos_password_setting)});
    }
    co_return co_await client_->connect();
  }

  remote::parameters fields_of(const naming::instance& host) const {
    return remote::instance_fields(*client_, service_, host, true);
  }

  remote::async<void> refresh() {
    MUSTER_CO_TRY(co_await connect());
    auto host = describe_();
    auto fields = fields_of(host);
    if (registered_ && *registered_ == host) {
      auto renewed = co_await remote::send_nacos_heartbeat(*client_, fields);
      if (renewed || renewed.error().code != errc::not_found)
        co_return renewed;
    }
    fields.emplace_back("metadata",
                        engine_metadata_json(host, node_.time().wall()));
    may_be_registered = true;
    const remote::json_reader ignore;
    MUSTER_CO_TRY(co_await client_->call(nacos_register_route, fields, ignore));
    registered_ = std::move(host);
    co_return result<void>();
  }

  /// A failed login or version request does not show this reliably.
  awaitable<bool> reaches_own_cluster() {
    if (!client_ || is_leaving)
      co_return false;
    remote::remote_request request;
    request.path = "/v3/client/ns/instance/list";
    request.query.emplace_back("serviceName",
                               std::string(engines_service.name));
    const auto response = co_await client_->endpoint().send(std::move(request));
    co_return response && response->body.contains(http::own_cluster_refusal);
  }

  void drop_current_server() {
    const auto index = client_->endpoint().server_in_use();
    const auto url = urls_.begin() + static_cast<std::ptrdiff_t>(index);
    nacos_.succeeded();
    spdlog::info("memquorum.nacos.address: {} is this cluster, which already "
                 "lists its engines",
                 *url);
    urls_.erase(url);
    if (urls_.empty())
      may_be_registered = false;
  }

  remote::async<void> deregister() {
    MUSTER_CO_TRY(co_await connect());
    const auto fields = fields_of(describe_());
    const remote::json_reader ignore;
    co_return co_await client_->call(nacos_remove_route, fields, ignore);
  }

  awaitable<void> leave() {
    if (may_be_registered) {
      const auto removed = co_await deregister();
      if (!removed)
        spdlog::warn("cannot deregister this node from Nacos, where it will "
                     "expire: {}",
                     removed.error().message);
    }
    // Its connections must be closed on this thread.
    client_.reset();
    has_left_ = true;
    left.set_value();
  }

  api::node& node_;
  std::vector<std::string> urls_;
  const std::string user_;
  const engine_describer describe_;
  const external::remote_system nacos_;
  const service_key service_{std::string(engines_service.space),
                             std::string(engines_service.group),
                             std::string(engines_service.name)};
  std::unique_ptr<remote::nacos_client> client_;
  std::uint64_t revision_ = 0; ///< of the password that `client_` has
  std::optional<naming::instance> registered_;
  bool has_left_ = false;
};

nacos_presence::nacos_presence(frontend::job_context context,
                               nacos_settings chosen, engine_describer describe)
    : registration_(std::make_shared<nacos_registration>(
        context.node, std::move(chosen), std::move(describe))),
      left_(registration_->left.get_future()), job_(context, nacos_job_spec()) {
  job_.start(
      [own = registration_](frontend::job_round&) { return own->run_round(); });
}

nacos_presence::~nacos_presence() {
  registration_->stop.request_stop();
}

/// A round removes the instance, so that no earlier one can register it again.
void nacos_presence::start_leaving() {
  registration_->is_leaving = true;
  job_.wake();
}

void nacos_presence::wait_until_left(
    std::chrono::steady_clock::time_point deadline) const {
  if (registration_->may_be_registered)
    left_.wait_until(deadline);
}

} // namespace muster::memquorum
