#pragma once

#include <memory>
#include <string>

#include "protocols/apis/bridge/sync/supervisor.hpp"
#include "protocols/base/metrics/metrics.hpp"
#include "protocols/frontend/store/questions.hpp"

/// The status, metrics and warnings of bridges. Only the leader has them.
namespace muster::bridge {

/// Asks the leader. The status lists the services that contain `filter`.
async<wire::Status> read_status(supervisor& bridges, std::string filter);
/// Has the leader release held changes. The result has only those changes.
async<wire::BridgeStatus> release_holds(supervisor& bridges, std::string id,
                                        std::string subject);
common::topic_handlers
make_topic_handlers(const std::shared_ptr<supervisor>& bridges);

std::shared_ptr<prometheus::Collectable>
make_metrics(std::shared_ptr<const supervisor> bridges);
common::warning_source make_warnings(std::weak_ptr<const supervisor> bridges);

} // namespace muster::bridge
