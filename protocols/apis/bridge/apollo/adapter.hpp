#pragma once

#include <memory>
#include <string>

#include "protocols/apis/bridge/remote/adapters.hpp"

/// Both sides of a bridge to Apollo. A scope is an environment, and an entry is
/// the latest release of a namespace. See README.md.
namespace muster::bridge {

extern const system_kind apollo_kind;

/// Reads a running Apollo through its portal's Open API. It refuses writes.
std::unique_ptr<remote_system> make_apollo(adapter_dependencies dependencies);

} // namespace muster::bridge
