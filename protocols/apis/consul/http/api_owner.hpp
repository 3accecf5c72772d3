#pragma once

#include <memory>

namespace muster::consul {

struct http_dependencies;

/// Implemented by the Consul module. The port for host agents is a module of
/// its own, which serves the same catalog with the same tokens.
class api_owner {
public:
  virtual ~api_owner() = default;

  /// Null if the module has not been started.
  virtual std::shared_ptr<const http_dependencies> api_dependencies() const = 0;
};

} // namespace muster::consul
