#include "protocols/base/text/times.hpp"

#include "actors/core/base/utc_text.hpp"

namespace muster::common {

std::string iso_time(wall_time when) {
  return utc_text(to_unix_ms(when)) + "+00:00";
}

} // namespace muster::common
