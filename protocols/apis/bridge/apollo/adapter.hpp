#pragma once

#include <memory>
#include <string>

#include "protocols/apis/bridge/remote/adapters.hpp"
#include "protocols/frontend/store/store.hpp"

/// Both sides of a bridge to Apollo. A scope is an environment, and an entry is
/// the latest release of a namespace. See README.md.
namespace muster::bridge {

/// Reads a running Apollo through its portal's Open API. It refuses writes.
std::unique_ptr<remote_system> make_apollo(adapter_dependencies dependencies);

/// Muster's side.
std::unique_ptr<entry_store>
make_apollo_releases(frontend::store partition_zero, std::string bridge_id);

} // namespace muster::bridge
