#include "actors/node/audit.hpp"

#include <algorithm>
#include <chrono>
#include <filesystem>
#include <utility>

#include "actors/node/accounts.hpp"
#include "protocols/base/metrics/metric_list.hpp"
#include "storage/journal/line_file.hpp"
#include "storage/rocksdb/audit_table.hpp"

namespace muster {

std::shared_ptr<audit::journal>
open_audit(const settings& s, const clock& time,
           std::function<bool()> is_time_confirmed) {
  if (!s.audit.enabled.value_or(switches_of(s).any()))
    return nullptr;
  const auto directory = std::filesystem::path(s.storage.data_dir) / "audit";
  std::unique_ptr<storage::line_file> lines;
  if (s.audit.files_max != 0)
    lines = std::make_unique<storage::line_file>(storage::line_file_options{
        .path = s.audit.file.empty() ? directory / "audit.log"
                                     : std::filesystem::path(s.audit.file),
        .bytes_max = s.audit.file_bytes_max,
        .files_max = s.audit.files_max});
  audit::journal_limits limits;
  limits.kept = std::chrono::days(s.audit.retention_days);
  limits.is_time_confirmed = std::move(is_time_confirmed);
  // A forgotten unit must not empty the log.
  constexpr std::uint64_t table_bytes_min = 1U << 20U;
  const auto table_bytes_max =
      s.audit.table_bytes_max == 0
          ? 0
          : std::max(s.audit.table_bytes_max, table_bytes_min);
  return std::make_shared<audit::journal>(
      std::make_unique<storage::audit_table>(directory / "table",
                                             table_bytes_max),
      std::move(lines), limits, time);
}

std::shared_ptr<prometheus::Collectable>
audit_metrics(std::shared_ptr<const audit::journal> of) {
  return common::make_collector([of](common::metric_list& out) {
    const auto& now = of->figures();
    out.counter("muster_audit_records_total", "Audit records created",
                static_cast<double>(now.records));
    for (const auto& [where, count] : {std::pair{"queue", &now.lost_full},
                                       {"table", &now.lost_table},
                                       {"file", &now.lost_file}})
      out.counter("muster_audit_lost_total",
                  "Audit records lost because the queue was full or a "
                  "write to the table or file failed",
                  static_cast<double>(*count), {{"where", where}});
    for (const auto& [kind, count] :
         {std::pair{"data", &now.evicted_data_writes},
          {"administrative", &now.evicted_administrative}})
      out.counter("muster_audit_evicted_total",
                  "Audit records deleted from the table by audit.size-limit",
                  static_cast<double>(*count), {{"kind", kind}});
  });
}

} // namespace muster
