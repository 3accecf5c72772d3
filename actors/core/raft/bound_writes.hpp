#pragma once

#include <cstdint>
#include <map>
#include <set>
#include <utility>
#include <vector>

#include "actors/core/base/ids.hpp"

/// Lets a follower retry a forwarded write without any rows in the tables.
///
/// The follower binds the write to its current term, under a new *ticket*. Only
/// that term's leader appends it, and at most once. So a follower that applies
/// an entry of a later term without having seen the ticket knows that the write
/// will never be applied, and can bind it again.
namespace muster::raft {

/// The follower's side. `Write` is a handle whose default value is null.
template <class Write>
class bound_writes {
public:
  /// Begins the first attempt. Tickets must rise, and `applied` is how far the
  /// follower has applied its log.
  void bind(std::uint64_t ticket, Write write, term_id term,
            log_index applied) {
    bindings_.emplace(ticket, binding{std::move(write), term, applied});
  }
  /// Begins another attempt, and returns false if the term is another one.
  bool repeat(std::uint64_t ticket, term_id term) {
    auto& bound = bindings_.at(ticket);
    bound.open_attempts += bound.term == term ? 1U : 0U;
    return bound.term == term;
  }
  /// One attempt had no effect. Returns true, and ends the binding, if that is
  /// now known of all.
  bool refuse(std::uint64_t ticket) {
    const auto found = bindings_.find(ticket);
    if (found == bindings_.end() || --found->second.open_attempts > 0)
      return false;
    bindings_.erase(found);
    return true;
  }
  /// Ends the binding, if there is one, and returns its write.
  Write take(std::uint64_t ticket) {
    auto bound = bindings_.extract(ticket);
    return bound ? std::move(bound.mapped().write) : Write{};
  }

  /// Ends the bindings whose writes can no longer be applied. The follower has
  /// applied an entry of `applied_term`, and has called `take` for all tickets
  /// in the entries after `watched_since`. It may have skipped earlier ones.
  std::vector<Write> take_lost(term_id applied_term, log_index watched_since) {
    std::vector<Write> lost;
    // Terms rise with the tickets.
    for (auto next = bindings_.begin();
         next != bindings_.end() && next->second.term < applied_term;) {
      if (next->second.applied_before < watched_since) {
        ++next;
        continue;
      }
      lost.push_back(std::move(next->second.write));
      next = bindings_.erase(next);
    }
    return lost;
  }

  /// Returns the lowest ticket that is bound. There must be one.
  std::uint64_t oldest_ticket() const { return bindings_.begin()->first; }

private:
  struct binding {
    Write write;
    term_id term;
    log_index applied_before;
    /// Each of these may have been appended.
    std::uint64_t open_attempts = 1;
  };

  std::map<std::uint64_t, binding> bindings_;
};

/// The leader's side. It needs no disk, because a restart ends its term.
class appended_tickets {
public:
  /// Returns false if the ticket was appended in this term, or if its follower
  /// has since said that it uses only newer ones.
  bool is_new(term_id term, std::uint64_t client, std::uint64_t ticket) const {
    const auto found = clients_.find(client);
    return term != term_ || found == clients_.end()
           || (ticket >= found->second.oldest
               && !found->second.appended.contains(ticket));
  }

  void add(term_id term, std::uint64_t client, std::uint64_t ticket,
           std::uint64_t oldest_ticket) {
    if (std::exchange(term_, term) != term)
      clients_.clear();
    auto& [oldest, appended] = clients_[client];
    appended.insert(ticket);
    if (oldest_ticket <= oldest)
      return;
    oldest = oldest_ticket;
    appended.erase(appended.begin(), appended.lower_bound(oldest));
  }

private:
  struct tickets {
    std::uint64_t oldest = 0;
    std::set<std::uint64_t> appended;
  };

  term_id term_;
  std::map<std::uint64_t, tickets> clients_;
};

} // namespace muster::raft
