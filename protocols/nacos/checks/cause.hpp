#pragma once

#include <string_view>

namespace muster::nacos::checks {

/// Why a probe did not pass. It holds nothing that the checker sent, and no
/// text of the target's: whoever may read the service is shown it.
struct cause {
  /// A literal; deploy/docs/apis/nacos/services.md lists them. Empty: it
  /// passed.
  std::string_view word = {};
  /// An HTTP status, or the system's or MySQL's number of an error.
  unsigned number = 0;
};

} // namespace muster::nacos::checks
