#pragma once

#include <string_view>

#include "protocols/apis/consul/v1/base/json.hpp"

namespace muster::consul::v1 {

/// A live entry of `/v1/agent/members`, with the tags that all entries have.
json::object gossip_member(const call& c, std::string_view name,
                           std::string_view address, json::object tags);

} // namespace muster::consul::v1
