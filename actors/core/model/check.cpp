#include "actors/core/model/check.hpp"

#include <string>

#include <google/protobuf/descriptor.h>
#include <google/protobuf/message.h>

#include "actors/core/model/domains.hpp"
#include "actors/core/model/texts.hpp"

namespace muster::model {

result<void> missing(const char* what) {
  return fail(errc::invalid_argument, std::string(what) + " is missing");
}

result<void> check_command(const pb::Command& command) {
  if (auto known = check_set(command.command_set(), "the write"); !known)
    return known;
  const auto fine = domains::check(command);
  if (!fine)
    return missing("body of the command");
  if (!*fine)
    return *fine;
  // The body is the only message in a command, which has no texts itself. What
  // is not a message there, its domain has looked at.
  const auto& access = *command.GetReflection();
  const auto* body = access.GetOneofFieldDescriptor(
      command, command.GetDescriptor()->FindOneofByName("body"));
  return body->message_type() != nullptr
             ? check_texts(access.GetMessage(command, body))
             : result<void>{};
}

} // namespace muster::model
