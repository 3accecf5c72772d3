#pragma once

#include <memory>
#include <string_view>

#include "actors/core/base/trace_context.hpp"

namespace muster::pb {
class Command;
} // namespace muster::pb

/// Carries trace contexts in Raft commands, so that traces span nodes.
namespace muster::trace {

/// Returns a copy that carries the context if it is sampled, or else `command`.
std::shared_ptr<const pb::Command>
with_context(std::shared_ptr<const pb::Command> command,
             const trace_context& context);

/// Returns an empty context for a command from before this process started, so
/// that replaying the log adds nothing to old traces.
trace_context context_of(const pb::Command& command);
/// The same for a serialized command. Only its first bytes are read.
trace_context context_of_entry(std::string_view payload);

} // namespace muster::trace
