#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <vector>

#include "actors/core/base/clock.hpp"
#include "actors/core/base/result.hpp"
#include "tools/musterctl/client/node_client.hpp"

/// A node's own HTTP API as musterctl uses it (protocols/muster).
namespace muster::ctl {

/// One member as a node shows it. Numbers and flags are texts as they came:
/// they are for people first; "?" = the node is too old to say.
struct member_row {
  std::string address;
  std::string wish, state, held, votes, leads, drained, entered;
  std::optional<wall_time> since; ///< when `state` began
  std::string id;
};

struct member_table {
  std::vector<member_row> rows;
  /// False: partition 0 has no leader, and this is what the node knew last.
  bool confirmed = true;
  struct leaderless {
    std::uint64_t partition = 0;
    std::optional<wall_time> since;
  };
  std::vector<leaderless> without_leader;

  /// Null if there is no such member.
  const member_row* find(const std::string& address) const;
};

/// The table in an answer's body. `data_loss` if it is something else.
result<member_table> parse_members(const std::string& body);

/// A member's address in the table as one to connect to: nodes write IPv6
/// addresses without the brackets that keep the port apart.
std::string to_ask(const std::string& address);

/// One member's change, as the API names it.
struct member_change {
  std::string method;
  std::string path; ///< below /muster/v1/cluster/members
};

/// Asks the node it was given, and once it has seen the members, others too:
/// the one that is removed, for one, soon knows nothing.
class cluster_client {
public:
  explicit cluster_client(node_client node) : node_(std::move(node)) {}

  /// Of that node, whatever it knows.
  result<member_table> members();
  /// Of the first one that answers for the whole cluster.
  result<member_table> confirmed_members();
  /// True: something was changed; false: it was so already.
  result<bool> change(const member_change& what, const std::string& address);

private:
  void remember(const member_table& seen);

  node_client node_;
  std::vector<std::string> others_;
};

} // namespace muster::ctl
