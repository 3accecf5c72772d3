#pragma once

#include <memory>
#include <vector>

#include "actors/node/front_ends/front_end.hpp"
#include "actors/node/settings/modules.hpp"
#include "protocols/apis/console/redirects.hpp"
#include "protocols/frontend/module/api_module.hpp"

/// Runs the API modules, and opens the HTTP and gRPC ports that they declare.
namespace muster {

struct enabled_module {
  const frontend::module_spec* spec;
  frontend::api_module* api;
};

/// The modules of a running node, in the order of the list. The front ends own
/// it together, and only the main thread uses it.
struct module_set {
  std::vector<std::unique_ptr<frontend::api_module>> all;
  std::vector<enabled_module> enabled;
  frontend::module_context context;
  /// Where the console is, for the ports that redirect to it.
  std::shared_ptr<console::redirect_dependencies> signpost =
      std::make_shared<console::redirect_dependencies>();
};

} // namespace muster
