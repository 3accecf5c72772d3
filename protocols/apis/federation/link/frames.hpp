#pragma once

#include <cstddef>
#include <string>

#include <google/protobuf/message_lite.h>

#include "actors/core/base/result.hpp"

/// Framing between datacenters: 4-byte length, then protobuf. Pure, any thread.
namespace muster::federation {

std::string to_frame(const google::protobuf::MessageLite& message);

/// Moves the first frame of `input` into a message. Returns false if the frame
/// is incomplete. A message above `bytes_max` fails before it has arrived.
result<bool> take_frame(std::string& input, std::size_t bytes_max,
                        google::protobuf::MessageLite& into);

} // namespace muster::federation
