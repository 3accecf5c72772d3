#pragma once

#include <cstdint>
#include <functional>
#include <map>
#include <memory>
#include <optional>
#include <stop_token>
#include <string>
#include <vector>

#include "actors/core/base/host_port.hpp"
#include "agents/agents.pb.h"
#include "protocols/outbound/client.hpp"
#include "tools/agent/grpc_client.hpp"

namespace muster::agent {

namespace wire = agents::wire;

/// The agent's connection to one member.
struct member_link {
  host_port address;
  std::shared_ptr<grpc_channel> channel;
  std::unique_ptr<grpc_stream> stream;
  wire::ClusterInfo cluster;
  /// For HTTP requests that can be repeated. The forwarder creates it.
  std::unique_ptr<outbound::connection_pool> pool;
  /// The agent has left this member, so reads should be sent again.
  std::stop_source replaced;
  /// It has also stopped responding, so waiting for a write is pointless.
  std::stop_source abandoned;

  std::optional<wire::Ack> last_ack;
  std::optional<steady_time> unacknowledged_since;
  steady_time heartbeat_at{};
  std::optional<error> end;
  /// It was opened to spread the agents, although the current member works.
  bool is_for_balance = false;
  /// The configuration has named other nodes since, perhaps of another cluster.
  bool is_from_old_servers = false;
};
using member_ptr = std::shared_ptr<member_link>;

inline bool is_token_refusal(const error& why) {
  return why.code == errc::unauthenticated
         || why.code == errc::permission_denied;
}

struct link_settings {
  wire::Identity identity;
  std::vector<std::string> servers;
  channel_security security;
};

/// Sends the host's heartbeats to one member, and moves to another one when
/// that member stops responding or loses the leader.
class cluster_link {
public:
  /// `known` is what an earlier run has learned about the cluster.
  cluster_link(asio::any_io_executor executor, link_settings settings,
               std::optional<wire::ClusterInfo> known);

  awaitable<void> run();
  /// The current member is used until a connection with these settings exists.
  void reconfigure(link_settings settings);
  /// Announces a clean stop, and waits briefly for a majority to confirm it.
  awaitable<void> announce_leave();

  /// Null while no member responds.
  const member_ptr& current() const { return current_; }
  /// The current member, or else one that refuses only the agent's own token.
  /// That one still serves requests that have a token of their own.
  const member_ptr& serving() const { return current_ ? current_ : refusing_; }
  /// Waits for a serving member other than `avoided`. Returns null at the
  /// deadline.
  awaitable<member_ptr> wait_for_member(steady_time deadline,
                                        member_ptr avoided = nullptr);
  /// Makes a call that changes nothing, and repeats it on the next member if
  /// the current one is lost.
  awaitable<result<std::string>> read(std::string method, std::string request,
                                      milliseconds timeout);
  /// A member that acknowledges heartbeats has failed another request.
  void report_failure(const member_ptr& member);
  /// Asks the member at once whether the agent should move, and returns whether
  /// it has moved shortly afterward.
  awaitable<bool> move_if_advised(member_ptr member);
  /// Whether the address is that of a member of the connected cluster.
  bool is_joined_with(std::string_view address) const;
  const wire::Identity& identity() const { return settings_.identity; }
  const std::optional<wire::ClusterInfo>& cluster() const { return cluster_; }
  /// Why there is no member, for a client's error message.
  std::string describe_outage() const;

  /// Called after each acknowledgment of the current member.
  std::function<void()> on_ack;
  /// Heartbeats report this, so that the cluster warns.
  bool cannot_save = false;

private:
  void follow_current(steady_time now);
  void follow_attempts(steady_time now);
  void search(steady_time now);
  void balance(steady_time now);
  void learn_cluster();
  bool needs_member(steady_time now) const;
  std::vector<host_port> candidates() const;
  member_ptr connect(const host_port& address, steady_time now);
  void send_heartbeat(member_link& member, steady_time now);
  void replace_current(member_ptr next, steady_time now);
  void note_failed_attempt(member_ptr attempt);
  void forget_refusing();
  void note_failure(const host_port& address, const std::string& reason);
  steady_time next_wake(steady_time now) const;

  asio::any_io_executor executor_;
  link_settings settings_;
  std::optional<wire::ClusterInfo> cluster_;
  member_ptr current_, refusing_;
  std::vector<member_ptr> attempts_;
  std::vector<host_port> untried_;
  steady_time attempt_at_{}, search_at_{};
  milliseconds search_delay_{};
  /// The current member is replaced by the first one that responds.
  bool is_outdated_ = false;
  steady_time replaced_at_{};
  std::uint32_t members_up_ = 0; ///< 0: not known yet
  std::optional<steady_time> balance_at_;
  bool is_leaving_ = false;
  /// By address. A reason is logged only when it changes.
  std::map<std::string, std::string> failures_;
  notifier wake_, changed_;
};

} // namespace muster::agent
