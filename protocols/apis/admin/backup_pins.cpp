#include "protocols/apis/admin/backup_pins.hpp"

#include <utility>

namespace muster::admin {

namespace {

constexpr std::size_t part_bytes = std::size_t{1} << 20;

} // namespace

result<std::vector<raft::log_position>>
backup_pins::pin(std::uint64_t backup,
                 std::span<const partition_id> partitions) {
  if (!backups_.contains(backup) && backups_.size() >= backups_max)
    return fail(errc::resource_exhausted,
                std::to_string(backups_max)
                    + " other backups are in progress; try again later");
  pinned made{{}, time_.steady()};
  std::vector<raft::log_position> positions;
  for (const auto each : partitions) {
    if (made.sources.contains(each))
      return fail(errc::invalid_argument, "a partition is listed twice");
    auto rows = tables_.export_group(each);
    MUSTER_TRY(rows);
    positions.push_back((*rows)->position());
    made.sources.try_emplace(each, std::move(*rows), part_bytes);
  }
  backups_[backup] = std::move(made);
  return positions;
}

result<void> backup_pins::renew(std::uint64_t backup) {
  const auto found = backups_.find(backup);
  if (found == backups_.end())
    return fail(errc::not_found, "the backup's snapshot has expired, or the "
                                 "node was restarted; start the backup again");
  found->second.used = time_.steady();
  return {};
}

result<std::string> backup_pins::part(std::uint64_t backup,
                                      partition_id partition,
                                      std::uint64_t number) {
  MUSTER_TRY(renew(backup));
  auto& sources = backups_.at(backup).sources;
  const auto found = sources.find(partition);
  if (found == sources.end())
    return fail(errc::not_found,
                "partition " + std::to_string(partition.value)
                    + " is not part of the backup's snapshot on this node");
  return found->second.part(number);
}

void backup_pins::expire() {
  std::erase_if(backups_, [now = time_.steady()](const auto& each) {
    return now - each.second.used >= idle_max;
  });
}

} // namespace muster::admin
