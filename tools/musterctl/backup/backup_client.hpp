#pragma once

#include <cstdint>
#include <string>
#include <vector>

#include "tools/musterctl/backup/archive/contents.hpp"
#include "tools/musterctl/client/node_client.hpp"

namespace muster::ctl {

/// What a member says of itself and of the partitions.
struct backup_survey {
  struct other {
    std::string address, process;
  };
  struct partition {
    log_index committed; ///< as a majority confirmed after it was asked
    bool held = false, leads = false;
  };

  archive::origin runs;
  std::string process;       ///< drawn at its start
  std::vector<other> others; ///< members that are not down
  std::vector<partition> partitions;
};

/// The requests of one back-up to one member (protocols/muster). Blocks.
class backup_client {
public:
  /// Of a new backup. Also sends CONSUL_HTTP_TOKEN and APOLLO_TOKEN.
  static result<backup_client> open(const node_options& wanted);
  /// Of the same back-up, at another member.
  result<backup_client> at(const std::string& address) const;

  const std::string& name() const noexcept { return node_.name(); }

  result<backup_survey> survey() const;
  /// 0 lets writes go.
  result<void> hold_writes(milliseconds at_most) const;
  /// One position for each.
  result<std::vector<raft::log_position>>
  pin(const std::vector<partition_id>& partitions) const;
  result<void> renew_pins() const;
  result<void> release_pins() const;
  result<std::string> part(partition_id partition, std::uint64_t number) const;

private:
  explicit backup_client(node_client node) : node_(std::move(node)) {}
  node_request request(const char* method, const char* path) const;
  result<void> order(const node_request& what) const;

  node_client node_;
  std::string id_;
  parameters headers_;
};

} // namespace muster::ctl
