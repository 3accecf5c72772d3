#include "tools/musterctl/operator/run/kube_client.hpp"

#include <cstdio>
#include <exception>
#include <utility>

#include <boost/asio/co_spawn.hpp>
#include <boost/asio/io_context.hpp>
#include <boost/json/parse.hpp>

#include "actors/core/base/utc_text.hpp"
#include "protocols/outbound/blocking.hpp"
#include "tools/musterctl/io/shown_text.hpp"

namespace muster::k8s_operator {

result<boost::json::value> kube_client::call(const k8s::api_request& request) {
  using prepared = result<k8s::api_client::prepared>;
  const auto failure = [&](errc code, const std::string& reason) {
    return fail(code, request.method + ' ' + request.path + ": " + reason);
  };
  boost::asio::io_context io(1);
  prepared ready = fail(errc::internal, "cannot prepare the request");
  boost::asio::co_spawn(io, client_.prepare(request, {}),
                        [&](const std::exception_ptr& thrown, prepared got) {
                          if (!thrown)
                            ready = std::move(got);
                        });
  io.run();
  if (!ready)
    return failure(errc::unavailable, ready.error().message);
  ready->options.timeout = timeout_;
  const auto response = outbound::fetch_blocking(std::move(ready->request),
                                                 std::move(ready->options));
  if (!response)
    return failure(errc::unavailable, response.error().message);
  if (response->status == 401)
    client_.forget_credentials();
  if (response->status / 100 != 2)
    return failure(response->status == 404   ? errc::not_found
                   : response->status == 409 ? errc::aborted
                                             : errc::unavailable,
                   k8s::refusal_text(*response));
  boost::json::parse_options options;
  options.max_depth = 128; // managedFields nest deeply
  boost::json::error_code ignored;
  auto body = boost::json::parse(response->body, ignored, {}, options);
  if (!body.is_object())
    return failure(errc::data_loss, "the response is not a JSON object");
  return body;
}

result<boost::json::value> kube_client::find(const std::string& path) {
  auto found = call({.path = path});
  if (!found && found.error().code == errc::not_found)
    return boost::json::value();
  return found;
}

void log_line(const std::string& text) {
  std::fprintf(stderr, "%sZ %s\n",
               utc_text(to_unix_ms(system_clock().wall())).c_str(),
               ctl::printable(text).c_str());
}

} // namespace muster::k8s_operator
