#pragma once

#include <functional>

#include "protocols/apis/consul/v1/base/call.hpp"

/// These compile `?filter=` for each response format, or reject it.
namespace muster::consul::v1 {

template <class Thing>
using test = std::function<bool(const Thing&)>;

test<pb::HostRecord> node_filter(const call& c);
test<pb::HostedServiceRecord> service_filter(const call& c);
test<pb::CheckRecord> check_filter(const call& c);
test<catalog::instance> health_filter(const call& c);
test<catalog::instance> flat_filter(const call& c);

} // namespace muster::consul::v1
