#include "actors/node/front_ends/backup_parts.hpp"

#include <utility>
#include <vector>

#include "actors/node/front_ends/module_ports.hpp"
#include "storage/rocksdb/data_dir.hpp"

namespace muster {

std::shared_ptr<const admin::backup_parts>
backup_parts_of(const front_end_parts& from) {
  auto& node = from.node;
  auto out = std::make_shared<admin::backup_parts>(from.tables, node.time());
  const auto& context = from.modules->context;
  std::vector<frontend::backup_check> checks;
  for (auto* each : context.all_modules)
    if (auto check = each->guard_backups(context))
      checks.push_back(std::move(check));
  out->admit = [checks = std::move(checks),
                on = context.auth](const http::request& asked) -> result<void> {
    if (on.metrics && !on.any())
      return fail(errc::permission_denied,
                  "only the metrics require a login, so no administrator can "
                  "log in for a backup: set core.auth.admin.enabled");
    for (const auto& check : checks)
      if (auto passed = check(asked); !passed)
        return passed;
    return {};
  };
  out->hold_writes = [&node](milliseconds at_most) {
    node.hold_writes(at_most);
  };
  out->has_tables = [&node](partition_id partition) {
    const auto& figures = node.figures().partitions.at(partition.value);
    return figures.held.get() != 0 && figures.rebuilding.get() == 0;
  };
  out->data_format = storage::data_dir::format_version;
  return out;
}

} // namespace muster
