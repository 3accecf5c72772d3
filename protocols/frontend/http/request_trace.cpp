#include "protocols/frontend/http/request_trace.hpp"

#include <string>

#include "protocols/base/http/loggable_path.hpp"
#include "protocols/frontend/http/request_dispatcher.hpp"

namespace muster::http {

void describe_span(trace::span& traced, const common::bound_route* to,
                   const request& request, unsigned status,
                   std::uint16_t port) {
  constexpr unsigned first_server_error = 500;
  const std::string verb(to_string(request.verb));
  traced.name(verb)
      .set("http.request.method", verb)
      .set("http.response.status_code", status)
      .set("url.scheme", request.is_tls ? "https" : "http")
      .set("network.protocol.version", request.version)
      .set("network.peer.address", request.peer_ip)
      .set("client.address", request.source_ip())
      .set("server.port", port)
      .set("user_agent.original", request.header("User-Agent"));
  if (status >= first_server_error)
    traced.fail(std::to_string(status));
  if (to == nullptr)
    return;
  const auto route = to->owner->context_path + std::string(to->row->pattern);
  traced.name(verb + " " + route)
      .set("http.route", route)
      .set("muster.door", to->owner->name);
  if (request.path_values.empty())
    traced.set("url.path", request.path);
  else
    traced.set_sensitive("url.path", common::loggable_path(request.path));
  const auto resources = request_dispatcher::name_resources(*to, request);
  if (!resources.empty())
    traced.set_sensitive("muster.resource", resources.front());
}

} // namespace muster::http
