#include "actors/core/audit/search.hpp"

#include <string_view>

#include "actors/core/audit/indexed_table.hpp"
#include "actors/core/model/memquorum/audit_records.hpp"

namespace muster::audit {

namespace {

bool has_filter(const question& query) {
  return query.operation || !query.user.empty() || !query.resource.empty();
}

/// Judges the records that a table presents, and sums them up.
struct record_scanner {
  const question& query;
  std::uint64_t after;
  const std::function<void(const pb::AuditRecord&)>& on_page;
  scan_summary summary = {};
  std::size_t seen = 0;

  /// Returns whether the scan continues.
  bool take(const pb::AuditRecord& record) {
    if (after != 0 && record.id() <= after)
      return false;
    if (seen == query.seen_max) {
      summary.stopped_at = record.id();
      return false;
    }
    ++seen;
    if (!fits(query, record))
      return true;
    if (summary.total >= query.skipped && !is_page_full())
      on_page(record);
    ++summary.total;
    summary.oldest_match = record.id();
    return true;
  }

  bool is_page_full() const {
    return summary.total >= query.skipped + query.size;
  }
};

/// Continues a scan that has reached its limit, without the data writes.
result<void> scan_administrative(indexed_table& in, record_scanner& scanner,
                                 std::uint64_t from_id) {
  scanner.seen = 0;
  scanner.summary.stopped_at.reset();
  scanner.summary.skipped_data_writes = true;
  // Record IDs are timestamps in microseconds.
  const wall_time last{
      milliseconds{static_cast<std::int64_t>(from_id / 1'000)}};
  return in.visit_administrative(
      scanner.query.first, last, [&](const pb::AuditRecord& record) {
        return record.id() > from_id || scanner.take(record);
      });
}

} // namespace

bool is_data_write(const pb::AuditRecord& record) noexcept {
  if (record.outcome() == pb::AuditRecord::DENIED)
    return false;
  const std::string_view request = record.request();
  return model::is_about_memory_data(record) || request == "InstanceRequest"
         || request == "BatchInstanceRequest"
         || request == "LockOperationRequest";
}

bool fits(const question& query, const pb::AuditRecord& record) noexcept {
  return (!query.operation || *query.operation == record.operation())
         && (query.user.empty() || query.user == record.user())
         && (query.resource.empty()
             || record.resource().contains(query.resource)
             || record.detail().contains(query.resource));
}

result<scan_summary>
scan(table& in, const question& query, std::uint64_t after,
     const std::function<void(const pb::AuditRecord&)>& on_page) {
  auto* indexed = dynamic_cast<indexed_table*>(&in);
  std::optional<range_count> counted;
  if (indexed != nullptr && !has_filter(query)) {
    const auto known =
        indexed->count_range({query.first, query.last, after}, query.seen_max);
    MUSTER_TRY(known);
    counted = *known;
  }
  record_scanner scanner{query, after, on_page};
  MUSTER_TRY(
      in.visit(query.first, query.last, [&](const pb::AuditRecord& record) {
        return scanner.take(record) && !(counted && scanner.is_page_full());
      }));
  if (counted) {
    scan_summary summary{counted->records, counted->oldest};
    if (counted->next != 0)
      summary.stopped_at = counted->next;
    return summary;
  }
  if (const auto from_id = scanner.summary.stopped_at;
      from_id && has_filter(query) && indexed != nullptr
      && indexed->separates_data_writes())
    MUSTER_TRY(scan_administrative(*indexed, scanner, *from_id));
  return scanner.summary;
}

result<page> search(table& in, const question& query) {
  page out;
  const auto summary =
      scan(in, query, 0, [&out](const pb::AuditRecord& record) {
        out.records.push_back(record);
      });
  MUSTER_TRY(summary);
  out.total = summary->total;
  out.complete = !summary->stopped_at && !summary->skipped_data_writes;
  return out;
}

} // namespace muster::audit
