#include "protocols/frontend/http/request_log.hpp"

#include <spdlog/spdlog.h>

#include "protocols/base/http/loggable_path.hpp"

namespace muster::http {

namespace {

constexpr std::size_t logged_bytes_max = 256;

/// Errors about permissions and limits name users and resources. Other errors
/// may quote the request's content, such as the text at a syntax error.
bool has_loggable_reason(unsigned status) {
  return status == 401 || status == 403 || status == 429 || status == 503;
}

} // namespace

void log_request(const request& request, const response& response,
                 unsigned status) {
  if (!spdlog::should_log(spdlog::level::debug))
    return;
  const auto path = common::loggable_path(request.path);
  // An error's body may repeat the path.
  const auto refused =
      has_loggable_reason(status) && !response.rendered && path == request.path;
  spdlog::debug("HTTP {} {} from {} ({}): {}{}{}", to_string(request.verb),
                path.substr(0, logged_bytes_max), request.source_ip(),
                request.header("User-Agent").substr(0, logged_bytes_max),
                status, refused ? " " : "",
                refused ? response.body_view().substr(0, logged_bytes_max)
                        : std::string_view{});
}

void log_aborted_response(const request& request, std::string_view why) {
  spdlog::error("HTTP {}: the response was aborted: {}",
                common::loggable_path(request.path), why);
}

} // namespace muster::http
