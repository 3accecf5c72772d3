#include "protocols/apis/nacos/grpc/sdk_server.hpp"

#include <algorithm>
#include <optional>
#include <utility>

#include "protocols/apis/nacos/grpc/bi_stream.hpp"
#include "protocols/apis/nacos/grpc/streams.hpp"
#include "protocols/apis/nacos/grpc/unary.hpp"

namespace muster::nacos::remote {

namespace {

/// Escapes make a message longer than what it stands for; beyond this it
/// is refused unread.
constexpr std::size_t escape_room = 3;
constexpr std::size_t envelope_bytes = 64U << 10U;

rpc::server_settings shell_settings(const sdk_server_settings& s) {
  rpc::server_settings out = s;
  out.message_bytes_max = s.message_bytes_max * escape_room + envelope_bytes;
  return out;
}

} // namespace

struct sdk_server::impl {
  impl(api::node& n, const sdk_server_settings& s)
      : clients(std::make_shared<registry>()),
        limits(s.fuzzy_configs, s.fuzzy_services),
        streams{
            n,         *clients, limits,        s.rules, {s.auth, n, s.authn},
            s.traffic, s.audit,  s.lock_watches},
        metrics(std::make_shared<call_metrics>(
            [all = clients] { return all->size(); }, s.threads)),
        bytes(s.bytes_max), unary{streams, *metrics, s.message_bytes_max, bytes,
                                  s.request_timeout} {
    // nop
  }

  rpc::method_table methods() {
    return {{"/Request/request",
             rpc::unary_handler(
                 [this](rpc::unary_call& call) { serve_unary(unary, call); },
                 &is_probe)},
            {"/BiRequestStream/requestBiStream",
             rpc::stream_handler([this](std::shared_ptr<rpc::stream> stream) {
               return std::make_shared<bi_stream>(streams, std::move(stream));
             })}};
  }

  const std::shared_ptr<registry> clients; ///< shared with a scrape
  fuzzy_limits limits;
  const stream_parts streams;
  const std::shared_ptr<call_metrics> metrics;
  common::permits bytes;
  const unary_parts unary;
  std::optional<common::io_pool> pool;
  std::unique_ptr<rpc::server> server; ///< stops before what is above goes
};

result<std::unique_ptr<sdk_server>>
sdk_server::open(api::node& node, caf::actor_system& system,
                 sdk_server_settings settings) {
  auto state = std::make_unique<impl>(node, settings);
  state->pool.emplace(common::io_pool::settings{.threads = settings.threads},
                      system, node.time());
  state->pool->start();
  auto server = rpc::server::start(shell_settings(settings), state->methods(),
                                   *state->pool);
  if (!server)
    return std::unexpected(std::move(server.error()));
  state->server = std::move(*server);
  return std::unique_ptr<sdk_server>(new sdk_server(std::move(state)));
}

sdk_server::sdk_server(std::unique_ptr<impl> state) : impl_(std::move(state)) {
  // nop
}

sdk_server::~sdk_server() {
  stop(milliseconds(0));
}

std::uint16_t sdk_server::port() const noexcept {
  return impl_->server->port();
}

std::size_t sdk_server::clients() const {
  return impl_->clients->size();
}

std::shared_ptr<prometheus::Collectable> sdk_server::metrics() const {
  return impl_->metrics;
}

std::shared_ptr<api::client_streams> sdk_server::streams() const {
  return std::make_shared<remote::streams>(impl_->clients, impl_->streams.node,
                                           port());
}

void sdk_server::wait_empty(milliseconds at_most) const {
  impl_->clients->wait_empty(at_most);
}

/// Streams first, and not in order: clients whose stream goes on, or ended
/// well, would open their next calls elsewhere and be strangers there.
void sdk_server::stop(milliseconds grace) {
  for (const auto& one : impl_->clients->all())
    one->close("the server is stopping");
  impl_->server->stop(grace);
  impl_->pool->stop();
}

} // namespace muster::nacos::remote
