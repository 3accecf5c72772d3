#pragma once

#include <cstdint>
#include <memory>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "actors/core/catalog/table_snapshot.hpp"
#include "protocols/apis/consul/agents/failure_detector.hpp"
#include "protocols/apis/consul/agents/service.hpp"
#include "protocols/base/metrics/metrics.hpp"
#include "protocols/frontend/jobs/job.hpp"

namespace muster::agents {

/// The topic under which the leader asks the members for their reports.
inline constexpr std::string_view report_topic = "agent-contacts";

/// This member's report, as of now.
wire::ContactReport own_report(const api::node& node, contact_table& contacts);

/// The rounds of the job that fails and removes the nodes of silent host
/// agents. It runs on the leader of partition 0.
class host_monitor {
public:
  host_monitor(std::shared_ptr<const service_dependencies> dependencies,
               std::uint32_t mass_failure_percent)
      : dependencies_(std::move(dependencies)),
        mass_failure_percent_(mass_failure_percent) {}

  boost::asio::awaitable<bool> run(frontend::job_round& round);

private:
  const std::shared_ptr<const service_dependencies> dependencies_;
  const std::uint32_t mass_failure_percent_;
  std::optional<failure_detector> detector_;
  /// The live hosts, which are listed again only if the catalog has changed.
  std::vector<std::string> alive_;
  std::weak_ptr<const catalog::table_snapshot> surveyed_;
  steady_time survey_expires_at_{};
};

/// Adds the warnings about held hosts and the problems of agents.
void add_host_warnings(const api::node& node,
                       const service_dependencies& dependencies,
                       std::vector<common::warning>& to);

} // namespace muster::agents
