#pragma once

#include <string>

#include <caf/error.hpp>
#include <caf/exit_reason.hpp>
#include <caf/sec.hpp>

#include "actors/api/errors.hpp"

namespace muster::runtime {

/// Why an actor stopped, for the log.
inline std::string exit_text(const caf::error& reason) {
  if (!reason || reason == caf::exit_reason::normal)
    return "it finished";
  if (reason == caf::exit_reason::user_shutdown
      || reason == caf::exit_reason::kill)
    return "it was asked to stop";
  if (reason == caf::exit_reason::unhandled_exception
      || reason == caf::sec::runtime_error)
    return "it or a component that it needs failed";
  return api::from_caf(reason).message;
}

} // namespace muster::runtime
