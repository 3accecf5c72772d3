#include "actors/core/cluster/leaderless.hpp"

#include <algorithm>
#include <utility>

namespace muster::cluster {

namespace {

std::string seconds(milliseconds time) {
  const auto tenths = time.count() / 100;
  return std::to_string(tenths / 10) + "." + std::to_string(tenths % 10) + " s";
}

/// Returns a text such as "partition 3 has" or "partitions 0-4 have".
std::string subject(const std::vector<std::size_t>& which) {
  const bool one = which.size() == 1;
  return (one ? "partition " : "partitions ") + ranges_of(which)
         + (one ? " has" : " have");
}

} // namespace

std::string ranges_of(const std::vector<std::size_t>& numbers) {
  std::string out;
  for (std::size_t i = 0; i < numbers.size();) {
    auto last = i;
    while (last + 1 < numbers.size() && numbers[last + 1] == numbers[last] + 1)
      ++last;
    out += (out.empty() ? "" : ", ") + std::to_string(numbers[i]);
    if (last > i)
      out += "-" + std::to_string(numbers[last]);
    i = last + 1;
  }
  return out;
}

leader_watch::report
leader_watch::look(const std::vector<std::optional<steady_time>>& since,
                   steady_time now) {
  reported_.resize(since.size());
  std::vector<std::size_t> lost;
  std::vector<std::size_t> back;
  milliseconds longest{0};
  for (std::size_t p = 0; p < since.size(); ++p) {
    if (reported_[p] && !since[p]) {
      longest = std::max(longest, now - *std::exchange(reported_[p], {}));
      back.push_back(p);
    } else if (!reported_[p] && since[p] && now - *since[p] >= timeout_) {
      reported_[p] = since[p];
      lost.push_back(p);
    }
  }
  report out;
  if (!lost.empty())
    out.lost = subject(lost) + " had no leader for " + seconds(timeout_)
               + "; writes to these partitions fail until a majority of their "
                 "replicas is connected";
  if (!back.empty())
    out.back = subject(back) + " a leader again, after " + seconds(longest);
  return out;
}

} // namespace muster::cluster
