#include "actors/node/front_ends/backup_dependencies.hpp"

#include "actors/node/front_ends/module_ports.hpp"
#include "storage/rocksdb/data_dir.hpp"

namespace muster {

std::shared_ptr<const admin::backup_parts>
backup_dependencies_of(const front_end_dependencies& from) {
  auto& node = from.node;
  auto out = std::make_shared<admin::backup_parts>(from.tables, node.time());
  out->admit = frontend::guard_of_all_data(from.modules->context);
  out->hold_writes = [&node](milliseconds at_most) {
    node.hold_writes(at_most);
  };
  out->has_tables = [&node](partition_id partition) {
    const auto& figures = node.figures().partitions.at(partition.value);
    return figures.held.get() != 0 && figures.rebuilding.get() == 0;
  };
  out->data_format = storage::data_dir::format_version;
  out->public_key = sealing::public_key::parse(from.chosen.backup.public_key);
  out->records_backups = from.chosen.backup.max_age.count() != 0;
  return out;
}

} // namespace muster
