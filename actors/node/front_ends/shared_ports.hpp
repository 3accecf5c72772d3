#pragma once

#include <memory>
#include <vector>

#include "actors/node/settings/modules.hpp"
#include "protocols/frontend/module/api_module.hpp"

/// The modules, which share one HTTP port by path and one gRPC port by service.
namespace muster {

struct enabled_module {
  const frontend::module_spec* spec;
  /// Started by the shared ports, which open before all others.
  std::shared_ptr<frontend::api_module> api;
};

std::vector<enabled_module> make_modules(const settings& chosen);

} // namespace muster
