#include "protocols/apis/apollo/responses.hpp"

#include <chrono>
#include <utility>

#include <boost/json/serialize.hpp>

#include "actors/core/base/utc_text.hpp"
#include "actors/core/base/utf8.hpp"
#include "protocols/apis/apollo/access/authorization.hpp"
#include "protocols/base/http/error_status.hpp"
#include "protocols/base/http/status_text.hpp"

namespace muster::apollo {

namespace {

std::uint64_t now_ms() {
  return to_unix_ms(std::chrono::time_point_cast<wall_time::duration>(
      std::chrono::system_clock::now()));
}

http::response reply(unsigned status, const json::value& body) {
  auto out = http::reply(status, "application/json;charset=UTF-8",
                         json::serialize(body));
  out.headers.emplace_back("X-Content-Type-Options", "nosniff");
  return out;
}

unsigned status_of(errc code) {
  const auto usual = common::http_status_of(code);
  if (code == errc::unknown)
    return 504;
  return usual == 409 ? 400 : usual;
}

std::string exception_of(unsigned status) {
  if (status == 403)
    return "org.springframework.security.access.AccessDeniedException";
  const std::string package = "com.ctrip.framework.apollo.common.exception.";
  if (status == 400)
    return package + "BadRequestException";
  return package + (status == 404 ? "NotFoundException" : "ServiceException");
}

http::response refuse(const common::refusal& why,
                      const http::request& request) {
  if (why.kind == common::refusal_kind::wrong_method)
    return respond({errc::invalid_argument, why.detail});
  if (why.is_closed)
    return respond({errc::unavailable,
                    "this server is starting, is unfit or cannot write to its "
                    "storage; retry on another node"});
  return framework_error(common::status_of(why.kind), why.detail, request);
}

} // namespace

http::response ok() {
  return {};
}

http::response ok(const json::value& body) {
  return reply(200, body);
}

http::response respond(const error& why) {
  const auto status = status_of(why.code);
  auto out = reply(status, json::object{{"status", status},
                                        {"message", to_utf8(why.message)},
                                        {"timestamp", utc_text(now_ms())},
                                        {"exception", exception_of(status)}});
  if (status == 503)
    out.headers.emplace_back("Retry-After", "1");
  return out;
}

http::response framework_error(unsigned status, std::string_view cause,
                               const http::request& request) {
  return reply(status, json::object{{"timestamp", date_text(now_ms())},
                                    {"status", status},
                                    {"error", http::status_text(status)},
                                    {"message", to_utf8(cause)},
                                    {"path", to_utf8(request.raw_path)}});
}

std::string date_text(std::uint64_t unix_ms) {
  return utc_text(unix_ms) + "+0000";
}

common::product product_of(std::span<const common::route> rows,
                           std::shared_ptr<const api_context> shared) {
  return {.name = "apollo",
          .context_path = {},
          .routes = rows,
          .refuse = &refuse,
          .parts = std::move(shared),
          .paths = {.slashes_in_values = true, .ignores_last_slash = true},
          .name_resources = &audit_resources};
}

common::product open_api_product(std::span<const common::route> rows,
                                 std::shared_ptr<const api_context> shared) {
  auto out = product_of(rows, std::move(shared));
  out.authenticate = &identify;
  return out;
}

} // namespace muster::apollo
