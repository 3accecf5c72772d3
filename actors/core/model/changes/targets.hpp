#pragma once

#include <cstdint>
#include <string>
#include <string_view>

#include "actors/core/base/ids.hpp"
#include "actors/core/base/result.hpp"
#include "muster/change.pb.h"

namespace muster::pb {
class ConfigKey;
} // namespace muster::pb

/// The names of configs and changes. Pure; any thread.
namespace muster::model::changes {

namespace wire = pb::changes;

pb::policies::Scope scope_of(const wire::Target& target);
/// What a policy's patterns match, such as `GROUP/DATAID`.
std::string path_of(const wire::Target& target);
/// The inverse of those two.
result<wire::Target> target_named(const pb::policies::Scope& scope,
                                  std::string_view path);
/// Equal for the same config. It starts with the key of its scope.
std::string target_key(const wire::Target& target);

pb::ConfigKey nacos_key(const wire::Target& target);
partition_id partition_of(const wire::Target& target, std::uint64_t partitions);

/// The arguments that select the config in `musterctl change create`.
std::string target_as_arguments(const wire::Target& target);

/// Users see it as `PARTITION-NUMBER`.
struct change_id {
  std::uint64_t number = 0;
  std::uint64_t partition = 0;
  auto operator<=>(const change_id&) const = default;
};
std::string id_text(change_id id);
/// Also accepts the ID of a Conflux proposal, `prop-NUMBER`.
result<change_id> id_named(std::string_view text);

/// `PENDING`, `APPROVED`, `RUNNING`, `PAUSED`, `COMPLETED`, `REJECTED`,
/// `CANCELED`, `ROLLED_BACK`, `STALE` or `FAILED`.
std::string state_name(const wire::Change& row);
/// The name of a step in the history, and in the event `change.NAME`.
std::string event_name(const wire::Change& row, const wire::Change::Step& step);
std::string event_name(const wire::Change::Event& event);
/// The approvals that accounts have given.
std::uint32_t count_approvals(const wire::Change& row);

} // namespace muster::model::changes
