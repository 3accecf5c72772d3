#pragma once

#include <functional>
#include <memory>
#include <optional>
#include <span>
#include <string>
#include <vector>

#include "actors/node/front_ends/front_end.hpp"
#include "protocols/frontend/http/server.hpp"

namespace muster {

/// Serves some of the main port's routes and nothing else: people open it to
/// networks that must not reach the API of SDKs.
class side_port {
public:
  struct plan {
    std::string label;
    std::string setting;
    std::uint16_t port = 0;   ///< 0: none
    std::string context_path; ///< empty: the main port's
    std::function<bool(const common::route&)> serves;
  };
  /// Includes the routes for logging in.
  static plan for_console(const settings& s);
  static plan for_mcp_registry(const settings& s);

  explicit side_port(plan plan) : plan_(std::move(plan)) {}

  /// A port that cannot be had is only a warning: the main port has the same
  /// APIs, and the first release started whatever these settings said. `own`
  /// is served here alone.
  void open(const front_end_dependencies& deps,
            std::span<const common::product> of_main_port,
            std::optional<common::product> own = {});
  /// 0 if it is not open.
  std::uint16_t port() const { return http_ ? http_->port() : 0; }
  /// What goes behind the main port's words in the log; empty if it is not
  /// open.
  std::string where() const;
  void stop(milliseconds grace);

private:
  const plan plan_;
  std::vector<std::vector<common::route>> rows_;
  std::vector<common::product> products_;
  std::unique_ptr<http::server> http_;
};

} // namespace muster
