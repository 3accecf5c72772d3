#pragma once

#include <string>

#include "tools/musterctl/conflux/command_options.hpp"

namespace muster::ctl::gitops {

/// Implements `musterctl apply --nacos`, which publishes a folder of files as
/// Nacos configs. It validates everything before it changes anything.
result<std::string> apply_nacos_folder(conflux::command_options options);

} // namespace muster::ctl::gitops
