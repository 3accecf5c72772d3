#include "actors/core/compare/comparison.hpp"

#include <algorithm>
#include <utility>

namespace muster::compare {

namespace {

/// Returns the checksum that a majority of the voters reports, if there is one.
std::optional<tables_checksum> majority_of(const std::vector<node_id>& voters,
                                           const answers& responses) {
  for (const auto& [_, sum] : responses) {
    const auto says_so = [&](node_id voter) {
      const auto at = responses.find(voter);
      return at != responses.end() && at->second == sum;
    };
    const auto count = std::ranges::count_if(voters, says_so);
    if (2 * count > std::ssize(voters))
      return sum;
  }
  return std::nullopt;
}

} // namespace

verdict judge(const members& asked, const answers& responses) {
  verdict out;
  out.agreed = majority_of(asked.voters, responses);
  const tables_checksum* before = nullptr;
  for (const auto* kind : {&asked.voters, &asked.learners})
    for (const auto member : *kind) {
      const auto at = responses.find(member);
      if (at == responses.end()) {
        out.silent.push_back(member);
        continue;
      }
      const auto& sum = at->second;
      if (out.agreed)
        (sum == *out.agreed ? out.equal : out.differing).push_back(member);
      else if (before != nullptr && *before != sum)
        out.undecided = true;
      before = &sum;
    }
  return out;
}

void comparisons::on_response(node_id from, const tables_checksum& sum) {
  open_[sum.at.index].responses.insert_or_assign(from, sum);
}

void comparisons::on_checksum_computed(node_id self, const tables_checksum& sum,
                                       members asked, steady_time until) {
  auto& c = open_[sum.at.index];
  c.responses.insert_or_assign(self, sum);
  c.asked = std::move(asked);
  c.until = until;
}

std::optional<comparisons::findings>
comparisons::conclude(log_index at, comparison& c, bool ends) {
  if (!c.asked)
    return std::nullopt;
  findings out{at, judge(*c.asked, c.responses), {}, false};
  for (const auto node : out.now.differing)
    if (c.reported.insert(node).second)
      out.differing.push_back(node);
  if (!c.is_over && (ends || out.now.silent.empty()))
    out.is_over = c.is_over = true;
  if (out.differing.empty() && !out.is_over)
    return std::nullopt;
  return out;
}

std::vector<comparisons::findings> comparisons::take_findings(steady_time now) {
  std::vector<findings> out;
  while (open_.size() > open_max) {
    const auto oldest = open_.begin();
    if (auto last = conclude(oldest->first, oldest->second, true))
      out.push_back(std::move(*last));
    open_.erase(oldest);
  }
  for (auto& [at, c] : open_)
    if (auto one = conclude(at, c, now >= c.until))
      out.push_back(std::move(*one));
  return out;
}

} // namespace muster::compare
