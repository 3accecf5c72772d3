#pragma once

#include <cstddef>
#include <cstdint>
#include <deque>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <utility>
#include <vector>

#include "actors/core/catalog/book.hpp"
#include "actors/core/cluster/members.hpp"
#include "protocols/consul/checks/finding.hpp"

namespace muster::consul::checks {

/// Decides which check this node runs when, and what it proposes. Pure.
class schedule {
public:
  /// Probes at once; the others wait in the order in which they became due.
  static constexpr std::size_t running_max = 1024;
  /// With that many a step ends, and leaves the rest to the next.
  static constexpr std::size_t changes_max = 256;

  struct order {
    std::uint64_t ticket = 0;
    muster::catalog::check_ptr check;
    std::string host_address;
  };
  struct effects {
    std::vector<order> probes; ///< each is to be answered by `found`
    std::vector<pb::CatalogChange> changes;
  };

  /// Without a book or members all checks are forgotten.
  effects step(muster::catalog::book_ptr book,
               const cluster::member_list_ptr& members, steady_time now,
               wall_time wall);
  /// Without a finding: this node could not try, which is not the target's
  /// fault.
  void found(std::uint64_t ticket, std::optional<finding> what,
             steady_time now);

  bool empty() const noexcept { return entries_.empty(); }

private:
  using host = muster::catalog::host;
  using place = std::pair<std::string, std::string>; ///< host and id
  static constexpr steady_time never = steady_time::max();

  struct entry {
    std::uint64_t ticket = 0;
    std::uint64_t hash = 0;
    muster::catalog::check_ptr record;
    bool is_mine = false;
    bool is_probing = false;     ///< or waits for its turn
    bool is_restarted = false;   ///< registered again since its last result
    std::uint64_t successes = 0; ///< in a row, as `failures`
    std::uint64_t failures = 0;
    std::optional<finding> wanted; ///< what the book should show
    steady_time wakes_at = never;  ///< its place in `due_`
    steady_time runs_at = never;   ///< or expires
    steady_time repeats_at{};      ///< no proposal before
    steady_time output_at{};       ///< none of the output alone before
    steady_time removes_at = never;
  };

  void follow(const cluster::member_list& members);
  void follow(muster::catalog::book_ptr book);
  void compare(const host* was, const host* is);
  void note(const place& where, const muster::catalog::check_ptr& record);
  entry& add(const place& where, const muster::catalog::check_ptr& record);
  void remove(const place& where);
  void assign(entry& one);
  void plan_removal(entry& one) const;
  void wake(entry& one, steady_time at);
  void run(entry& one);
  void attend(entry& one, effects& out);
  static void want(entry& one, finding what);
  static steady_time proposes_at(const entry& one);

  steady_time now_{};
  wall_time wall_{};
  node_id self_;
  std::vector<node_id> live_;
  muster::catalog::book_ptr book_;
  std::vector<const host*> hosts_; ///< of `book_`, in its order

  std::uint64_t last_ticket_ = 0;
  std::map<std::uint64_t, entry> entries_; ///< by ticket
  std::map<place, std::uint64_t> tickets_;
  std::set<std::pair<steady_time, std::uint64_t>> due_;
  /// By the host that they mirror.
  std::set<std::pair<std::string, std::uint64_t>> aliases_;
  std::deque<std::uint64_t> waiting_;
  std::size_t running_ = 0;
};

} // namespace muster::consul::checks
