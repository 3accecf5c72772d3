#pragma once

#include <string>

#include "actors/support/external/remote_system.hpp"
#include "protocols/outbound/message.hpp"

namespace muster::outbound {

/// Records the outcome of a call for the status. A redirect that was not
/// followed, refused credentials and server errors are failures. Other statuses
/// may be caused by what a user asked for.
inline void report(const external::remote_system& called,
                   const result<response>& outcome) {
  if (!outcome) {
    if (outcome.error().code != errc::cancelled)
      called.failed(outcome.error().message);
    return;
  }
  const auto status = outcome->status;
  const auto returned = "it returned HTTP " + std::to_string(status);
  if (status == 401 || status == 403 || status == 407)
    called.failed(returned + ", so the credentials were refused");
  else if (status >= 500 || status / 100 == 3)
    called.failed(returned);
  else
    called.succeeded();
}

} // namespace muster::outbound
