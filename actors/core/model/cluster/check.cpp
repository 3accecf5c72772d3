#include <string>

#include "actors/core/model/check.hpp"
#include "actors/core/model/cluster/domain.hpp"
#include "actors/core/model/cluster/tables.hpp"

namespace muster::model {

result<void> cluster_domain::check(const pb::EnterCluster& command) {
  if (command.node() == 0)
    return missing("node");
  if (command.incarnation().empty())
    return missing("incarnation");
  if (command.founders_size() > members_max)
    return fail(errc::invalid_argument, "too many members");
  return command.cluster().empty() ? missing("cluster") : result<void>{};
}

result<void> cluster_domain::check(const pb::MemberAdd& command) {
  if (command.member().node() == 0)
    return missing("node");
  const auto& at = command.member().address();
  if (at.host().empty())
    return missing("host");
  for (const auto port : {at.http_port(), at.sdk_port(), at.cluster_port()})
    if (port == 0 || port > 65535)
      return fail(errc::invalid_argument,
                  std::to_string(port) + " is not a valid port");
  return {};
}

result<void> cluster_domain::check(const pb::MemberChange& command) {
  if (!pb::MemberChange::Kind_IsValid(command.kind()))
    return fail(errc::invalid_argument, "unknown membership change type");
  return command.node() == 0 ? missing("node") : result<void>{};
}

result<void> cluster_domain::check(const pb::CompareTables& command,
                                   const pb::Command& whole) {
  if (whole.sequence() != 0)
    return fail(errc::invalid_argument,
                "a replica comparison must not have a sequence number");
  return command.voters().empty() ? missing("voters") : result<void>{};
}

} // namespace muster::model
