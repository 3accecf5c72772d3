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

void log_request(const request& asked, const response& answer,
                 unsigned status) {
  if (!spdlog::should_log(spdlog::level::debug))
    return;
  const auto path = common::loggable_path(asked.path);
  // An error's body may repeat the path.
  const auto refused =
      has_loggable_reason(status) && !answer.rendered && path == asked.path;
  spdlog::debug("HTTP {} {} from {} ({}): {}{}{}", to_string(asked.verb),
                path.substr(0, logged_bytes_max), asked.source_ip(),
                asked.header("User-Agent").substr(0, logged_bytes_max), status,
                refused ? " " : "",
                refused ? answer.body_view().substr(0, logged_bytes_max)
                        : std::string_view{});
}

void log_aborted_response(const request& asked, std::string_view why) {
  spdlog::error("HTTP {}: the response was aborted: {}",
                common::loggable_path(asked.path), why);
}

} // namespace muster::http
