#pragma once

#include <string>

#include "tools/musterctl/conflux/command_options.hpp"

namespace muster::ctl::gitops {

/// Implements `apply --nacos`. Like `apply` for Conflux, it reads and validates
/// everything before it changes anything.
result<std::string> apply_nacos_folder(conflux::command_options options);

} // namespace muster::ctl::gitops
