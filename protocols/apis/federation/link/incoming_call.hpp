#pragma once

#include <string>
#include <string_view>
#include <vector>

#include "actors/core/audit/ports.hpp"
#include "actors/support/trace/span.hpp"
#include "protocols/apis/federation/site.hpp"
#include "protocols/frontend/pipeline/chain.hpp"

namespace muster::federation {

/// Rate-limits, traces and audits one call from another datacenter. The
/// listener authenticates the caller, by its certificate. The arguments of the
/// constructor must outlive the object.
class incoming_call final : private pipeline::request_view {
public:
  /// `context` holds the caller's trace, and receives the one to pass on.
  incoming_call(const wire::Hello& hello, std::string_view peer_ip,
                trace_context& context);

  /// Linked clusters are never limited, so that no setting can starve
  /// replication. A forwarded request counts later, against its own client.
  result<void> admit(const pipeline::chain& chain, bool is_linked);
  /// `audit_log` may be null.
  void finish(errc code, audit::recorder* audit_log);

private:
  common::shown_credentials credentials() const override { return {}; }
  std::vector<std::string> resources() const override;

  const wire::Hello& hello_;
  trace::span span_;
  const trace_context& trace_;
  bool is_admitted_ = false;
};

} // namespace muster::federation
