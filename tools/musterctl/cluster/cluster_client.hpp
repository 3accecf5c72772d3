#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <vector>

#include "actors/core/base/clock.hpp"
#include "actors/core/base/result.hpp"
#include "tools/musterctl/client/node_client.hpp"

/// Client for a node's cluster API (protocols/apis/admin).
namespace muster::ctl {

constexpr const char* members_path = "/muster/v1/cluster/members";

/// One member as a node reports it. Numbers and flags stay text, for display.
/// "?" means that the node is too old to report the field.
struct member_row {
  std::string address;
  std::string wish, state, held, votes, leads, drained, entered;
  std::optional<wall_time> since; ///< when `state` began
  std::string id;
  /// Partitions that have too few voters until it votes in them.
  std::vector<std::size_t> awaited_in{};
  /// Partitions without a leader that may need its data. Older nodes do not
  /// report them.
  std::optional<std::vector<std::size_t>> needed_by{};
  /// From the status. Both are empty for a fit member.
  std::string unfit_cause{}, unfit_message{};
};

struct member_table {
  std::vector<member_row> rows;
  /// False if partition 0 has no leader; the rows are then the node's last
  /// known state.
  bool confirmed = true;
  struct leaderless {
    std::uint64_t partition = 0;
    std::optional<wall_time> since;
  };
  std::vector<leaderless> without_leader;

  /// Null if there is no such member.
  const member_row* find(const std::string& address) const;
};

/// Parses a response body. Fails with `data_loss` if it is not a member list.
result<member_table> parse_members(const std::string& body);

/// Converts an address from the member table to one that can be connected to.
/// Older nodes write IPv6 addresses without brackets.
std::string connectable_address(const std::string& address);

/// The API request for one membership change.
struct member_change {
  std::string method;
  std::string path; ///< below /muster/v1/cluster/members
};

/// Queries the given node. Once it has seen the member list, it can fall back
/// to the other members, which it needs when that node is being removed.
class cluster_client {
public:
  explicit cluster_client(node_client node) : node_(std::move(node)) {}

  /// Returns this node's member list, even if it is unconfirmed.
  result<member_table> members();
  /// Returns the list of the first member that can confirm it.
  result<member_table> confirmed_members();
  /// Returns false if the member was already in the requested state.
  result<bool> change(const member_change& update, const std::string& address);

private:
  void remember(const member_table& seen);

  node_client node_;
  std::vector<std::string> others_;
};

} // namespace muster::ctl
