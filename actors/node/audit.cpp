#include "actors/node/audit.hpp"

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
  return std::make_shared<audit::journal>(
      std::make_unique<storage::audit_table>(directory / "table"),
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
  });
}

} // namespace muster
