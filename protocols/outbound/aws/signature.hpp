#pragma once

#include <string_view>

#include "actors/core/base/clock.hpp"
#include "protocols/outbound/aws/credentials.hpp"
#include "protocols/outbound/message.hpp"

namespace muster::aws {

/// Signs the host, the headers and the body with Signature Version 4, and adds
/// the headers for that. It covers what AWS's JSON APIs need: the target is
/// `/`, and headers are unique and have no extra spaces. Pure; any thread.
void sign(outbound::request& request, const credentials& signer,
          std::string_view region, std::string_view service, wall_time now);

} // namespace muster::aws
