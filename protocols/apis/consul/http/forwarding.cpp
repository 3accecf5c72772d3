#include "protocols/apis/consul/http/forwarding.hpp"

#include <algorithm>
#include <utility>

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

boost::asio::awaitable<result<forwarded_message>> serve(http_url own,
                                                        std::string datacenter,
                                                        forwarded_message given,
                                                        std::stop_token stop) {
  if (!v1::is_forwardable(given.target))
    co_return fail(errc::permission_denied, "this request is not forwarded");
  if (own.port == 0)
    co_return fail(errc::failed_precondition, "Consul has no TCP port");
  const auto mark = std::min(given.target.find('?'), given.target.size());
  own.path = given.target.substr(0, mark);
  own.query = given.target.substr(std::min(mark + 1, given.target.size()));
  const auto* secret = outbound::find_header(given.headers, token_header);
  outbound::request request{.url = std::move(own),
                            .method = std::move(given.method),
                            .body = std::move(given.body)};
  // The default token is only for this datacenter's callers.
  request.set_header(std::string(token_header),
                     secret && !secret->empty() ? *secret : "anonymous");
  request.set_header(std::string(forwarded_header), std::move(datacenter));
  outbound::call_options how{.timeout = std::min(given.timeout, 2 * wait_max),
                             .body_bytes_max = response_bytes_max,
                             .tls = {.skip_verify = true}, // it is this process
                             .proxies = nullptr,
                             .stop = std::move(stop)};
  auto response = co_await outbound::fetch(std::move(request), std::move(how));
  MUSTER_CO_TRY(response);
  forwarded_message out{.status = response->status,
                        .headers = std::move(response->headers),
                        .body = std::move(response->body)};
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
                            .timeout = wait + response_time};
  message.headers.emplace_back(token_header, secret_of(request, c.query));
  std::stop_source gone;
  from.client.on_gone([gone]() mutable { gone.request_stop(); });
  const auto& parts = from.dependencies<http_dependencies>();
  auto pending = parts.datacenters->forward(c.remote->name, std::move(message),
                                            gone.get_token());
  auto response = co_await std::move(pending);
  from.client.on_gone({});
  auto out = v1::text_reply({}, 500).when(v1::news::at_once);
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

common::datacenters::call forwarded_requests_to(const std::string& address,
                                                std::uint16_t port,
                                                bool is_tls) {
  http_url own{.is_secure = is_tls, .host = address, .port = port};
  if (address == "0.0.0.0" || address == "::")
    own.host = "127.0.0.1";
  if (is_tls)
    outbound::trust_store::of_system(); // not on an I/O thread
  return [own](std::string datacenter, common::forwarded_message request,
               std::stop_token stop) {
    return forwarding::serve(own, std::move(datacenter), std::move(request),
                             std::move(stop));
  };
}

} // namespace muster::consul
