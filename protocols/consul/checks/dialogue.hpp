#pragma once

#include <memory>
#include <optional>
#include <string>
#include <string_view>

#include "actors/core/base/host_port.hpp"
#include "actors/core/base/result.hpp"
#include "protocols/consul/checks/finding.hpp"

namespace muster::consul::checks {

/// What a probe says to its target, and what it makes of the answers. No I/O.
class dialogue {
public:
  dialogue() = default;
  dialogue(const dialogue&) = delete;
  dialogue& operator=(const dialogue&) = delete;
  virtual ~dialogue() = default;

  /// Each of these ends the probe if it gives a finding.
  virtual std::optional<finding> connected() { return std::nullopt; }
  virtual std::optional<finding> hear(std::string_view bytes) = 0;
  virtual finding broken(const std::string& why) { return {critical, why}; }
  /// It was connected, and the time is over.
  virtual finding unanswered() { return broken("context deadline exceeded"); }

  /// What is to be sent now; may be nothing.
  virtual std::string say() = 0;
};

/// One run of a check.
struct plan {
  host_port to;
  bool is_udp = false;
  bool uses_tls = false;
  bool is_http2 = false;
  std::unique_ptr<dialogue> talk;
};

/// `invalid_argument`: it cannot be run as it is written.
result<plan> plan_of(const pb::CheckRecord& check);

/// Parts of `plan_of`.
result<plan> http_plan(const pb::Probe& probe);
std::unique_ptr<dialogue> ping_dialogue();
std::unique_ptr<dialogue> grpc_dialogue(const pb::Probe& probe,
                                        const std::string& authority,
                                        const std::string& service);

inline constexpr std::string_view user_agent = "Consul Health Check";

} // namespace muster::consul::checks
