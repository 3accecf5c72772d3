#pragma once

#include <memory>
#include <span>
#include <string>
#include <vector>

#include "actors/node/front_ends/front_end.hpp"
#include "protocols/http/server.hpp"

namespace muster {

/// Serves the console's API and log-ins, and nothing else: people open it to
/// networks that must not reach the API of SDKs.
class console_port {
public:
  /// A port that cannot be had is only a warning: the main port has the same
  /// routes, and the first release started with any `console.port`.
  void open(const front_end_parts& parts,
            std::span<const common::product> of_main_port);
  /// What goes behind the main port's words in the log; empty if it is not
  /// open.
  std::string where() const;
  void stop(milliseconds grace);

private:
  std::vector<std::vector<common::route>> rows_;
  std::vector<common::product> products_;
  std::unique_ptr<http::server> http_;
};

} // namespace muster
