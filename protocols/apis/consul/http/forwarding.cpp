#include "protocols/apis/consul/http/forwarding.hpp"

#include <algorithm>
#include <utility>

#include "actors/api/node.hpp"
#include "protocols/apis/consul/http/dependencies.hpp"
#include "protocols/apis/consul/http/wire.hpp"
#include "protocols/apis/consul/v1/services/datacenters.hpp"
#include "protocols/outbound/client.hpp"

namespace muster::consul {

namespace {
namespace forwarding {

using common::forwarded_message;

/// The other side does not notice that a client has gone. So a blocking query
/// returns after this time, which clients accept at any time.
constexpr milliseconds wait_max{60'000};
constexpr milliseconds response_time{15'000};
constexpr std::size_t response_bytes_max = std::size_t{32} << 20U;
constexpr std::string_view token_header = "X-Consul-Token";

bool is_passed_back(std::string_view header) {
  const auto name = ascii::lower(header);
  return name == "content-type" || name == "content-security-policy"
         || name == "retry-after"
         || (name.starts_with("x-consul-")
             && name != "x-consul-default-acl-policy");
}

boost::asio::awaitable<result<forwarded_message>>
serve(http::local_client port, std::string datacenter,
      forwarded_message message, std::stop_token stop) {
  const auto verb = http::parse_method(message.method);
  if (!verb || !v1::is_forwardable(message.target))
    co_return fail(errc::permission_denied, "this request is not forwarded");
  http::request request;
  request.verb = *verb;
  request.target = message.target;
  request.body = message.body;
  request.peer_ip = message.client_ip;
  request.is_tls = true;
  request.forwarded_by = datacenter;
  request.meta.trace = message.trace;
  // The default token is only for this datacenter's callers. No other header is
  // passed on, so a client cannot pose as a trusted proxy.
  const auto* secret = outbound::find_header(message.headers, token_header);
  const std::string token = secret && !secret->empty() ? *secret : "anonymous";
  request.headers.emplace_back(token_header, token);
  const http::local_client::options limits{
      .timeout = std::min(message.timeout, 2 * wait_max),
      .stop = std::move(stop),
      .response_bytes_max = response_bytes_max};
  auto pending = port.send(std::move(request), limits);
  auto response = co_await std::move(pending);
  MUSTER_CO_TRY(response);
  forwarded_message out{.status = response->status,
                        .headers = std::move(response->headers),
                        .body = std::string(response->body_view())};
  if (!response->content_type.empty())
    out.headers.emplace(out.headers.begin(), "Content-Type",
                        response->content_type);
  co_return out;
}

} // namespace forwarding
} // namespace

boost::asio::awaitable<v1::reply> forward(common::context& from,
                                          const v1::call& c,
                                          const v1::query_options& options) {
  using namespace forwarding;
  const auto& request = from.request;
  const auto wait =
      options.index == 0 ? milliseconds{0} : std::min(options.wait, wait_max);
  // The first value of a parameter counts.
  auto target = std::string(request.raw_path) + "?dc=" + c.remote->name;
  if (options.index != 0)
    target += "&wait=" + std::to_string(wait.count()) + "ms";
  if (!request.query.empty())
    target.append("&").append(request.query);
  forwarded_message message{.method = std::string(to_string(request.verb)),
                            .target = std::move(target),
                            .body = std::string(request.body),
                            .timeout = wait + response_time,
                            .client_ip = std::string(request.peer_ip),
                            .trace = request.meta.trace};
  message.headers.emplace_back(token_header, secret_of(request, c.query));
  std::stop_source gone;
  from.client.on_gone([gone]() mutable { gone.request_stop(); });
  const auto& parts = from.dependencies<http_dependencies>();
  auto pending = parts.datacenters->forward(c.remote->name, std::move(message),
                                            gone.get_token());
  auto response = co_await std::move(pending);
  from.client.on_gone({});
  auto out = v1::text_reply({}, 500).when(v1::wait_end::at_once);
  if (!response && options.index != 0
      && from.node.state() == api::node_state::draining) {
    out.body = "this node is stopping; repeat the query on another node";
    co_return out;
  }
  if (!response || response->status < 200 || response->status > 599) {
    out.body =
        "No path to datacenter: "
        + (response ? "the response is malformed" : response.error().message);
    co_return out;
  }
  out.status = response->status;
  out.type = {};
  out.body = std::move(response->body);
  for (auto& [name, value] : response->headers)
    if (is_passed_back(name) && ascii::is_made_of(name, "-"))
      out.headers.emplace_back(std::move(name), std::move(value));
  co_return out;
}

common::datacenters::call
forwarded_requests_to(const http::local_client& port) {
  return [port](std::string datacenter, common::forwarded_message request,
                std::stop_token stop) {
    return forwarding::serve(port, std::move(datacenter), std::move(request),
                             std::move(stop));
  };
}

} // namespace muster::consul
