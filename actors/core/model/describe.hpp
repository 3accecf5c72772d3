#pragma once

#include <string>

#include "muster/command.pb.h"

namespace muster::model {

/// Describes a command's action, target and author for the log. It includes
/// only names, and never contents, encryption keys or metadata.
std::string describe(const pb::Command& command);

/// Does the same for one command body, named `subject`. Only the first few
/// values of a repeated field are listed.
std::string describe(const google::protobuf::Message& body,
                     std::string subject);

} // namespace muster::model
