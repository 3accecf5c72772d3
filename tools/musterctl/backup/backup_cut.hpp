#pragma once

#include <functional>
#include <string>
#include <vector>

#include "tools/musterctl/backup/backup_client.hpp"

namespace muster::ctl {

/// A consistent backup snapshot of all partitions, each pinned at one member.
///
/// A pin contains only entries that were committed before it was made. If a
/// barrier that starts after the last pin finds each partition still at its
/// pinned position, the pins also contain everything committed up to then.
/// Correctness depends only on this check. Holding writes just makes it likely
/// to pass, so a hold that ends early or misses a new leader costs a retry but
/// never produces a wrong archive.
///
/// One object is one attempt. Calls block; the destructor releases the pins.
class backup_cut {
public:
  /// `on_notice` receives a message for each member that is skipped.
  backup_cut(const backup_client& first,
             std::function<void(const std::string&)> on_notice)
      : members_{{first}}, on_notice_(std::move(on_notice)) {}
  backup_cut(const backup_cut&) = delete;
  ~backup_cut();

  /// After `unavailable` or `deadline_exceeded`, a retry may succeed.
  result<archive::manifest> make();
  /// Implements `archive::part_source`. Call it after `make` has succeeded.
  result<std::string> part(partition_id partition, std::uint64_t number);

  /// The members that warn when backups are too old.
  std::vector<backup_client> recorders() const;

  /// An upper limit on how long `make` held writes.
  milliseconds held() const noexcept { return held_; }

private:
  struct member {
    backup_client client;
    backup_survey survey_result = {};
    std::vector<partition_id> pins = {};
  };

  result<void> find_members();
  result<void> choose_public_key();
  result<void> choose_sources();
  result<void> pin_all();
  result<void> pin_until_proven(steady_time latest);
  /// Calls all members in parallel and returns the first error.
  result<void>
  with_each(const std::function<result<void>(const member&)>& ask) const;

  std::vector<member> members_; ///< the node that the user named is first
  std::function<void(const std::string&)> on_notice_;
  std::vector<const member*> sources_; ///< by partition
  archive::manifest about_;
  milliseconds held_{};
  steady_time renewed_{};
};

} // namespace muster::ctl
