#pragma once

#include <optional>
#include <stop_token>
#include <string>

#include "actors/core/base/backoff.hpp"
#include "protocols/apis/federation/follow/copies.hpp"

namespace muster::federation {

/// Replicates a linked datacenter's services and configs, as a job of partition
/// 0's leader. A round is one connection. Used on the module's event loop.
class follower {
public:
  follower(site_ptr here, std::string peer)
      : here_(std::move(here)), peer_(std::move(peer)) {}

  boost::asio::awaitable<bool> run(frontend::job_round& round);

private:
  class session;

  /// What it knows in one term of the leader.
  struct memory {
    std::stop_token term;
    wire::Progress progress;
    /// Writes of an earlier leader, or with an unknown outcome, can still
    /// arrive late. A comparison after that time finds them.
    steady_time compare_at;
    bool must_compare = false;
    bool has_marked_stale = false;
    steady_time noted_at{};
    entry_problems of_entries = {};
    std::vector<std::string> of_homes = {};
    backoff retries{milliseconds{2'000}};
  };

  async<void> attempt(const records& stored, const std::stop_token& term);
  /// Stores the identity and the addresses that the peer has sent.
  async<void> update_link(const records& stored, const wire::State& state,
                          const wire::Link& link,
                          const wire::Welcome& from) const;
  async<void> remove_link(const records& stored) const;
  async<void> handle_outage(const records& stored, const error& cause);
  async<void> note_progress(const records& stored);

  const site_ptr here_;
  const std::string peer_;
  std::optional<memory> known_;
};

} // namespace muster::federation
