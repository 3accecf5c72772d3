#pragma once

#include <cstdint>
#include <optional>
#include <string>

#include <absl/time/time.h>

namespace muster::storage::mysql {

/// Converts the values of DATETIME columns, which have no time zone. Immutable.
class local_time {
public:
  /// An empty zone is the host's. Throws `state_error` for an unknown one.
  explicit local_time(const std::string& zone);

  /// Takes "2024-01-31 10:00:00.123". Returns "" for NULL and for zero dates.
  std::string unix_ms_of(const std::string& local) const;
  std::string text_of(std::int64_t unix_ms) const;

private:
  /// Absent for the host's, because only the C library knows all forms of TZ.
  std::optional<absl::TimeZone> zone_;
};

} // namespace muster::storage::mysql
