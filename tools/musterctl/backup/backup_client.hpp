#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <vector>

#include "tools/musterctl/backup/archive/contents.hpp"
#include "tools/musterctl/client/node_client.hpp"

namespace muster::ctl {

/// A member's report about itself and the partitions.
struct backup_survey {
  struct other {
    std::string address, process;
  };
  struct partition {
    log_index committed; ///< Confirmed by a majority after the request arrived.
    bool held = false, leads = false;
  };

  archive::origin runs;
  std::string process;       ///< random ID, generated at startup
  std::vector<other> others; ///< members that are not down
  std::vector<partition> partitions;
  std::optional<sealing::public_key> public_key; ///< for which it encrypts
  bool records_backups = false;
};

/// Sends the requests of one backup to one member (protocols/apis/admin). All
/// calls block the calling thread.
class backup_client {
public:
  /// Starts a backup. Requests also carry CONSUL_HTTP_TOKEN and APOLLO_TOKEN.
  static result<backup_client> open(const node_options& options);
  /// Returns a client for the same backup at another member.
  result<backup_client> at(const std::string& address) const;

  const std::string& name() const noexcept { return node_.name(); }

  result<backup_survey> survey() const;
  /// A duration of 0 resumes writes.
  result<void> hold_writes(milliseconds at_most) const;
  /// Returns one position per partition.
  result<std::vector<raft::log_position>>
  pin(const std::vector<partition_id>& partitions) const;
  result<void> renew_pins() const;
  result<void> release_pins() const;
  result<std::string> part(partition_id partition, std::uint64_t number) const;
  /// Tells the cluster that a good archive was written.
  result<void> record() const;

private:
  explicit backup_client(node_client node) : node_(std::move(node)) {}
  node_request request(const char* method, const char* path) const;
  result<void> order(const node_request& request) const;

  node_client node_;
  std::string id_;
  parameters headers_;
};

/// The headers with Consul's and Apollo's tokens from the environment, which
/// requests for all data need.
result<parameters> product_tokens();

} // namespace muster::ctl
