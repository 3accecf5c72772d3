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

/// An extra HTTP port that serves only the console's or the MCP registry's
/// routes, for networks that must not reach the SDK API on the main port.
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

  explicit side_port(plan options) : plan_(std::move(options)) {}

  /// Failing to bind is only a warning: the main port has the same APIs, and
  /// the first release started regardless. Only this port serves `own`.
  void open(const front_end_dependencies& deps,
            std::span<const common::product> of_main_port,
            std::optional<common::product> own = {});
  /// 0 if it is not open.
  std::uint16_t port() const { return http_ ? http_->port() : 0; }
  /// Text to append to the main port's log line; empty if it is not open.
  std::string where() const;
  void stop(milliseconds grace);

private:
  const plan plan_;
  std::vector<std::vector<common::route>> rows_;
  std::vector<common::product> products_;
  std::unique_ptr<http::server> http_;
};

} // namespace muster
