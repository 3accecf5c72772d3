#pragma once

#include <memory>
#include <string_view>

#include "actors/core/base/trace_context.hpp"

namespace muster::pb {
class Command;
} // namespace muster::pb

namespace muster::trace {

/// A copy that carries the context, if that is sampled; else the command
/// itself.
std::shared_ptr<const pb::Command>
with_context(std::shared_ptr<const pb::Command> command,
             const trace_context& context);

/// None for a command from before this process began: a log that is applied
/// again adds nothing to old traces.
trace_context context_of(const pb::Command& command);
/// The same of a serialized one, of which only the first bytes are read.
trace_context context_of_entry(std::string_view payload);

} // namespace muster::trace
