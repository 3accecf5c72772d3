#pragma once

#include <algorithm>
#include <cstddef>
#include <optional>
#include <string>
#include <utility>
#include <vector>

#include "actors/core/base/join.hpp"
#include "protocols/apis/consul/agents/timing.hpp"
#include "protocols/base/limits/keyed_table.hpp"

namespace muster::agents {

/// The text of a warning about a few of the agents that keep running into one
/// kind of problem on this member. Thread-safe.
class recent_problems {
public:
  /// `node` is in lower case, and `text` names it.
  void record(const std::string& node, std::string text, steady_time now) {
    problems_.update(node, [&](std::optional<problem>& last) {
      last.emplace(std::move(text), now);
    });
  }

  /// Returns "" if there are none.
  std::string describe(steady_time now) {
    // An agent tries again well within this time.
    problems_.erase_oldest_while([now](const problem& last) {
      return now - last.seen_at > reconnect_grace;
    });
    std::vector<std::string> texts;
    problems_.for_each(
        [&texts](const problem& last) { texts.push_back(last.text); });
    std::ranges::sort(texts);
    return join(texts, ". Also, ");
  }

private:
  static constexpr std::size_t problems_max = 3;

  struct problem {
    std::string text;
    steady_time seen_at;
  };

  common::keyed_table<std::string, problem> problems_{problems_max, 1};
};

} // namespace muster::agents
