#pragma once

#include <cstdint>
#include <memory>
#include <string_view>

#include "actors/core/base/result.hpp"
#include "actors/core/model/state_view.hpp"

namespace google::protobuf {
class Message;
} // namespace google::protobuf

namespace muster::pb {
class Command;
} // namespace muster::pb

/// Raft commands come in numbered sets, and a Muster version applies all up to
/// its own. A set is *active* in a partition once one of its commands was
/// applied there. Older versions must then not use the partition's data.
namespace muster::model {

inline constexpr std::uint32_t newest_commands = 10;

/// Commands of older sets do not name their set, and never make it active.
/// Their versions skip unknown commands instead of stopping.
inline constexpr std::uint32_t first_recorded_set = 9;

/// Its only row holds the active set. Snapshots and archives carry it along.
inline constexpr table_id active_set_table{221};

/// Returns the set of a command, or 0 if this version does not know it.
std::uint32_t command_set(const pb::Command& command);

/// Returns the command as it goes into a log: with its set, if that is
/// recorded.
std::shared_ptr<const pb::Command>
with_command_set(std::shared_ptr<const pb::Command> command);

/// Fails with the reason `newer_command_set` if a newer version wrote the
/// command. Skipping such a command would make this replica differ from others.
result<void> check_known(const pb::Command& command);

/// Whether the message selects a `oneof` field that this version does not know.
bool has_unknown_variant(const google::protobuf::Message& message);

/// Makes `set` the active one, unless a newer one is active already.
void activate_set(state_writer& state, std::uint32_t set);

/// Whether `apply` may have an effect that only versions with that set know.
bool is_set_active(const state_reader& state, std::uint32_t set);

/// Decodes the row of `active_set_table`. Fails with the reason
/// `newer_command_set` if this version does not apply that set.
result<std::uint32_t> read_active_set(std::string_view row);

/// Fails with the reason `newer_command_set` if this version does not apply the
/// set. `subject` is the subject of the message, such as "the data".
result<void> check_set(std::uint64_t set, std::string_view subject);

} // namespace muster::model
