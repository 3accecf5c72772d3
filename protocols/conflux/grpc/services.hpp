#pragma once

#include <memory>
#include <string_view>
#include <vector>

#include "protocols/common/limits/traffic_control.hpp"
#include "protocols/conflux/door.hpp"
#include "protocols/grpc/server.hpp"

namespace muster::conflux {

/// Those of proto/doors/conflux_v1.proto. `traffic` may be null.
void add_services(rpc::method_table& to, api::node& node,
                  std::shared_ptr<const door> shared,
                  std::shared_ptr<common::traffic_control> traffic);

/// The paths that `add_services` adds, such as `/package.Service/Method`.
std::vector<std::string_view> grpc_method_paths();

} // namespace muster::conflux
