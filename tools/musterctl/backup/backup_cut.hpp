#pragma once

#include <functional>
#include <string>
#include <vector>

#include "tools/musterctl/backup/backup_client.hpp"

namespace muster::ctl {

/// All partitions as they were at one moment, each pinned at one member.
///
/// A pin has only what was committed before it was made. If a barrier that
/// began after the last pin finds each partition still at its pin's position,
/// the pins also have all that was committed up to then. That is the whole
/// proof: holding writes only makes it likely to succeed, so a hold that ends
/// early or misses a new leader costs another try, never a wrong archive.
///
/// One try; blocks. The pins are released with it.
class backup_cut {
public:
  /// `tell` hears of members that are left out.
  backup_cut(const backup_client& first,
             std::function<void(const std::string&)> tell)
      : members_{{first}}, tell_(std::move(tell)) {}
  backup_cut(const backup_cut&) = delete;
  ~backup_cut();

  /// `unavailable`, `deadline_exceeded`: another try may succeed.
  result<archive::manifest> make();
  /// As `archive::part_source`, once it is made.
  result<std::string> part(partition_id partition, std::uint64_t number);

  /// For how long `make` had writes wait, at most.
  milliseconds held() const noexcept { return held_; }

private:
  struct member {
    backup_client client;
    backup_survey said = {};
    std::vector<partition_id> pins = {};
  };

  result<void> find_members();
  result<void> choose_sources();
  result<void> pin_all();
  result<void> pin_until_proven(steady_time latest);
  /// Asks all at once, and gives the first error.
  result<void>
  with_each(const std::function<result<void>(const member&)>& ask) const;

  std::vector<member> members_; ///< first the one that was named
  std::function<void(const std::string&)> tell_;
  std::vector<const member*> sources_; ///< by partition
  archive::manifest about_;
  milliseconds held_{};
  steady_time renewed_{};
};

} // namespace muster::ctl
