#include "protocols/http/request_log.hpp"

#include <spdlog/spdlog.h>

namespace muster::http {

namespace {

constexpr std::size_t logged_bytes_max = 256;
constexpr unsigned first_error = 400;

} // namespace

void log_request(const request& asked, const response& answer,
                 unsigned status) {
  if (!spdlog::should_log(spdlog::level::debug))
    return;
  const auto refused = status >= first_error && !answer.rendered;
  spdlog::debug("HTTP {} {} of {} ({}): {}{}{}", to_string(asked.verb),
                asked.path.substr(0, logged_bytes_max), asked.source_ip(),
                asked.header("User-Agent").substr(0, logged_bytes_max), status,
                refused ? " " : "",
                refused ? answer.body_view().substr(0, logged_bytes_max)
                        : std::string_view{});
}

void log_cut_off(const request& asked, std::string_view why) {
  spdlog::error("HTTP {}: the answer was cut off: {}", asked.path, why);
}

} // namespace muster::http
