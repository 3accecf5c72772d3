#pragma once

#include <cstdint>

#include "actors/core/base/result.hpp"
#include "muster/command.pb.h"

namespace muster::model {

/// Whether a command may stand in a log. To be asked before it is appended:
/// what is in the log must parse on every replica for ever, and protobuf
/// refuses to read a text that is not UTF-8, though it writes one.
///
/// `invalid_argument` naming the field: no body, no key where one is needed, or
/// a text that is not UTF-8. Rules of single protocols are theirs. Pure, any
/// thread.
result<void> check_command(const pb::Command& command);

/// Nodes skip the commands that they do not know. So kinds of commands come in
/// sets, and one of a newer set has to wait until all members apply that.
inline constexpr std::uint32_t newest_commands = 9;
std::uint32_t command_set(const pb::Command& command);

/// What a domain's check says of a field that is empty.
result<void> missing(const char* what);

} // namespace muster::model
