#pragma once

#include <string>

#include "actors/core/base/result.hpp"

namespace muster::ctl {

struct local_node {
  std::string address; ///< HOST:PORT of the main port
  bool requires_tls = false;
};

/// Works out where the node of this container or host listens. If musterd is
/// the container's main process, its arguments, variables and settings file
/// count, and the working directory becomes that of musterd. Otherwise this
/// process's variables and the default settings file do.
result<local_node> find_local_node();

} // namespace muster::ctl
