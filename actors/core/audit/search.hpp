#pragma once

#include <cstddef>
#include <cstdint>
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

result<page> search(table& in, const question& query);

} // namespace muster::audit
