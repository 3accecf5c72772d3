#pragma once

#include <cstddef>
#include <cstdint>
#include <functional>
#include <optional>
#include <string>
#include <vector>

#include "actors/core/audit/ports.hpp"

/// Searches the audit log, one page at a time.
namespace muster::audit {

struct question {
  std::optional<pb::AuditRecord::Operation> operation = {};
  std::string user = {}; ///< empty matches any user
  /// A substring of the resource name or the details. Empty matches anything.
  std::string resource = {};
  wall_time first{};
  wall_time last = wall_time::max();
  std::size_t skipped = 0; ///< matches to skip before the page
  std::size_t size = 20;   ///< page size
  /// The most records scanned. To find older ones, use an earlier `last`.
  std::size_t seen_max = 100'000;
};

struct page {
  std::vector<pb::AuditRecord> records; ///< newest first
  std::uint64_t total = 0;              ///< matches among the scanned records
  bool complete = true;                 ///< whether all records were scanned
};

bool fits(const question& query, const pb::AuditRecord& record) noexcept;

/// What a search found, apart from the records.
struct scan_summary {
  std::uint64_t total = 0;
  std::uint64_t oldest_match = 0; ///< an ID
  /// The newest ID of the range that was not scanned, if the scan ended early.
  std::optional<std::uint64_t> stopped_at = {};
  /// Whether the scan omitted older data writes to reach other records.
  bool skipped_data_writes = false;
};

/// Passes the records of the page to `on_page`, newest first. Only IDs above
/// `after` count.
result<scan_summary>
scan(table& in, const question& query, std::uint64_t after,
     const std::function<void(const pb::AuditRecord&)>& on_page);

result<page> search(table& in, const question& query);

} // namespace muster::audit
