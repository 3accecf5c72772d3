#include "protocols/frontend/http/request_trace.hpp"

#include <string>

#include "protocols/base/http/loggable_path.hpp"
#include "protocols/frontend/http/request_dispatcher.hpp"

namespace muster::http {

void describe_span(trace::span& traced, const common::bound_route* to,
                   const request& asked, unsigned status, std::uint16_t port) {
  constexpr unsigned first_server_error = 500;
  const std::string verb(to_string(asked.verb));
  traced.name(verb)
      .set("http.request.method", verb)
      .set("http.response.status_code", status)
      .set("url.scheme", asked.is_tls ? "https" : "http")
      .set("network.protocol.version", asked.version)
      .set("network.peer.address", asked.peer_ip)
      .set("client.address", asked.source_ip())
      .set("server.port", port)
      .set("user_agent.original", asked.header("User-Agent"));
  if (status >= first_server_error)
    traced.fail(std::to_string(status));
  if (to == nullptr)
    return;
  const auto route = to->owner->context_path + std::string(to->row->pattern);
  traced.name(verb + " " + route)
      .set("http.route", route)
      .set("muster.door", to->owner->name);
  if (asked.path_values.empty())
    traced.set("url.path", asked.path);
  else
    traced.set_sensitive("url.path", common::loggable_path(asked.path));
  const auto resources = request_dispatcher::name_resources(*to, asked);
  if (!resources.empty())
    traced.set_sensitive("muster.resource", resources.front());
}

} // namespace muster::http
