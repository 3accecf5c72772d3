#pragma once

#include <functional>

#include "protocols/apis/consul/v1/base/call.hpp"
#include "protocols/apis/consul/v1/base/json.hpp"

/// These compile `?filter=` for responses that are built as JSON objects. They
/// reject an invalid expression.
namespace muster::consul::v1 {

using json_test = std::function<bool(const json::object&)>;

json_test member_filter(const call& c);
json_test intention_filter(const call& c);
json_test entry_filter(const call& c);
json_test node_summary_filter(const call& c);
json_test service_summary_filter(const call& c);

} // namespace muster::consul::v1
