#include "actors/core/base/released_errors.hpp"

namespace muster {

// These are the texts of released versions. They must not follow when today's
// messages are reworded.
error_reason reason_of_released_error(errc code, std::string_view text) {
  if (code == errc::failed_precondition && text.ends_with(": update it first"))
    return error_reason::member_too_old;
  if (code == errc::unavailable && text.ends_with("its version yet; try again"))
    return error_reason::member_version_unknown;
  if (code == errc::failed_precondition
      && (text.starts_with("this config is managed by ")
          || text.starts_with("this namespace is ")))
    return error_reason::config_managed_elsewhere;
  if (code == errc::resource_exhausted
      && (text.contains("quota") || text.contains("tenant has at most")
          || text.contains("tenant declares at most")
          || text.contains("open proposals")))
    return error_reason::tenant_quota;
  return error_reason::none;
}

} // namespace muster
