#pragma once

#include <cstdint>
#include <map>
#include <set>
#include <string>
#include <vector>

#include "actors/core/base/clock.hpp"
#include "actors/core/base/result.hpp"

namespace muster::bridge {

/// Names of the members of one system, such as their addresses or IDs.
using system_identity = std::set<std::string>;

/// What one server of the remote side says about itself.
struct server_report {
  /// Empty if it does not tell.
  system_identity members;
  bool reaches_majority = true;
  /// Texts that all servers should agree on, by subject. Empty unless asked.
  std::map<std::string, std::string> contents = {};
  milliseconds took{0};
};

/// From best to worst.
enum class server_standing : std::uint8_t {
  good,
  /// It is cut off, slow or failing, or it disagrees with the others.
  doubtful,
  /// It has never responded, so it may belong to any system.
  unknown,
  foreign,
};

struct server_verdict {
  server_standing standing = server_standing::unknown;
  std::string reason = {}; ///< empty for a good one
};

/// Decides which servers of the remote side a bridge believes. Pure.
///
/// Invariants:
/// - A server is used only after it has named a known member, or none at all.
/// - A doubtful server is used only while there is no good one.
/// - The identity changes only to what servers that belong to it report.
class server_judge {
public:
  /// Without an identity, it takes the one that most servers report.
  server_judge(std::size_t servers, system_identity identity)
      : servers_(servers), identity_(std::move(identity)) {}

  /// From now on, the only server of a system may change its name, as a
  /// standalone Nacos does when its container gets a new address.
  void follow_moves() { follows_moves_ = servers_.size() == 1; }

  /// `reports` has one element for each server.
  void judge(const std::vector<result<server_report>>& reports,
             bool has_contents);

  std::vector<server_verdict> verdicts() const;
  std::vector<bool> usable() const;
  const system_identity& identity() const { return identity_; }
  /// Whether a server differed from the majority in the last comparison.
  bool has_suspect() const;

private:
  struct server {
    server_verdict verdict;
    /// Where it differed from the majority, and how.
    std::map<std::string, std::string> deviations;
    std::string disagreement; ///< a subject that stayed among those
    /// It has differed in the only comparison so far.
    bool is_unproven = false;
  };

  void compare(const std::vector<const server_report*>& members);

  std::vector<server> servers_;
  system_identity identity_;
  bool follows_moves_ = false;
  bool has_compared_ = false;
};

} // namespace muster::bridge
