#pragma once

#include <string>
#include <vector>

#include "protocols/common/requests/route.hpp"
#include "protocols/common/text/json.hpp"

namespace muster::nacos::remote {

/// What a message with that body asks for, in the words that HTTP requests are
/// checked with. `body` is an object; members of other types count as absent,
/// the handler refuses them.
std::vector<std::string> resources_of(common::resource kind,
                                      const common::json_value& body);

struct message_type;
std::vector<std::string> resources_of(const message_type& type,
                                      const common::json_value& body);

} // namespace muster::nacos::remote
