#pragma once

#include <string>
#include <vector>

#include "protocols/base/text/json.hpp"
#include "protocols/frontend/routing/route.hpp"

namespace muster::nacos::remote {

/// Returns the resources for which a gRPC request needs permission, named as
/// for HTTP. `body` must be an object. Members of the wrong type count as
/// absent, because the handler rejects them.
std::vector<std::string> resources_of(common::resource kind,
                                      const common::json_value& body);

struct message_type;
std::vector<std::string> resources_of(const message_type& type,
                                      const common::json_value& body);

} // namespace muster::nacos::remote
