#pragma once

#include <memory>

#include "actors/core/base/clock.hpp"
#include "protocols/apis/bridge/remote/http_endpoint.hpp"

namespace muster::bridge {

struct adapter_dependencies {
  wire::Bridge bridge;
  std::unique_ptr<http_endpoint> endpoint;
  const clock& time;
};

std::unique_ptr<remote_system> make_nacos(adapter_dependencies dependencies);
std::unique_ptr<remote_system> make_consul(adapter_dependencies dependencies);

} // namespace muster::bridge
