#pragma once

#include <cstddef>

#include "protocols/consul/v1/base/call.hpp"

/// Services and checks as agents are told of them.
namespace muster::consul::v1 {

/// Of what a check has to say, unless its definition asks for another size.
inline constexpr std::uint32_t output_bytes_default = 4'096;

/// Adds the body's service with its checks, and then its sidecar.
void read_service_definition(const call& c, pb::Registration& into);

pb::CheckRecord read_check_definition(const call& c);

} // namespace muster::consul::v1
