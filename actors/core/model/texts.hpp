#pragma once

#include "actors/core/base/result.hpp"

namespace google::protobuf {
class Message;
} // namespace google::protobuf

namespace muster::model {

/// The limit on message nesting, including the outermost message. It is a third
/// of protobuf's limit, so that messages that contain a command also parse.
inline constexpr int nesting_max = 32;

/// Checks that a message can be parsed again after serialization. Protobuf
/// writes invalid UTF-8 and unlimited nesting, but does not read them.
///
/// It checks singular, repeated and map fields at every depth, and fails with
/// `invalid_argument` naming the first bad field. It is pure and can run on any
/// thread.
result<void> check_texts(const google::protobuf::Message& message);

} // namespace muster::model
