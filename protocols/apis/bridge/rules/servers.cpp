#include "protocols/apis/bridge/rules/servers.hpp"

#include <algorithm>
#include <ranges>
#include <string_view>
#include <utility>

namespace muster::bridge {

namespace {
namespace judging {

constexpr milliseconds slow_response{2'000};
constexpr int slower_factor = 4;

bool overlap(const system_identity& left, const system_identity& right) {
  return std::ranges::any_of(
      left, [&right](const std::string& name) { return right.contains(name); });
}

system_identity most_common(const std::vector<result<server_report>>& reports) {
  system_identity best;
  std::ptrdiff_t best_count = 0;
  for (const auto& report : reports) {
    const auto count = std::ranges::count_if(reports, [&](const auto& other) {
      return report && other && overlap(report->members, other->members);
    });
    if (count > best_count) {
      best_count = count;
      best = report->members;
    }
  }
  return best;
}

std::string_view text_in(const server_report& report,
                         const std::string& subject) {
  const auto found = report.contents.find(subject);
  return found == report.contents.end() ? std::string_view() : found->second;
}

/// A server that has lost its disk can found a new cluster at its old address.
bool knows_minority(const server_report& report,
                    const system_identity& identity) {
  const auto known =
      std::ranges::count_if(report.members, [&identity](const auto& name) {
        return identity.contains(name);
      });
  return !report.members.empty() && 2 * known <= std::ssize(identity);
}

bool is_unanimous(const std::vector<result<server_report>>& reports) {
  return std::ranges::all_of(reports, [&](const auto& report) {
    return report && report->members == reports.front()->members;
  });
}

/// Returns why a server that belongs to the system is doubtful, if it is.
std::string doubt_about(const server_report& report,
                        const std::string& disagreement, milliseconds fastest) {
  if (!report.reaches_majority)
    return "it does not reach a majority of its cluster";
  if (!disagreement.empty())
    return "it disagrees with the other servers about " + disagreement;
  if (report.took > slow_response && report.took > slower_factor * fastest)
    return "it responds much more slowly than the other servers";
  return {};
}

} // namespace judging
} // namespace

/// Changes reach the servers at different times, so only a deviation that is
/// the same in two comparisons counts.
void server_judge::compare(const std::vector<const server_report*>& members) {
  using judging::text_in;
  auto present = members;
  // An outdated server would decide between two that differ only for a moment.
  std::erase_if(present, [](const server_report* report) {
    return report == nullptr || !report->reaches_majority;
  });
  std::set<std::string> subjects;
  for (const auto* report : present)
    subjects.insert_range(report->contents | std::views::keys);
  std::map<std::string, std::string_view> agreed;
  for (const auto& subject : subjects)
    for (const auto* report : present) {
      const auto text = text_in(*report, subject);
      const auto votes = std::ranges::count_if(present, [&](const auto* other) {
        return text_in(*other, subject) == text;
      });
      if (2 * votes > std::ssize(present))
        agreed[subject] = text;
    }
  for (auto&& [known, report] : std::views::zip(servers_, members)) {
    const auto earlier = std::exchange(known.deviations, {});
    known.disagreement.clear();
    for (const auto& [subject, text] : agreed) {
      if (report == nullptr || text_in(*report, subject) == text)
        continue;
      const auto& deviation = known.deviations[subject] =
          std::string(text) + ' ' + std::string(text_in(*report, subject));
      if (const auto same = earlier.find(subject);
          same != earlier.end() && same->second == deviation)
        known.disagreement = subject;
    }
    known.is_unproven = !has_compared_ && !known.deviations.empty();
  }
  has_compared_ = true;
}

void server_judge::judge(const std::vector<result<server_report>>& reports,
                         bool has_contents) {
  using enum server_standing;
  const bool may_have_moved = follows_moves_ && identity_.size() == 1
                              && reports.front()
                              && reports.front()->members.size() == 1;
  if (identity_.empty() || may_have_moved)
    identity_ = judging::most_common(reports);
  std::vector<const server_report*> members;
  system_identity current;
  auto fastest = milliseconds::max();
  for (const auto& report : reports) {
    const bool belongs = report
                         && (report->members.empty()
                             || judging::overlap(report->members, identity_));
    members.push_back(belongs ? &*report : nullptr);
    if (belongs)
      fastest = std::min(fastest, report->took);
  }
  if (has_contents)
    compare(members);
  for (auto&& [known, report, member] :
       std::views::zip(servers_, reports, members)) {
    auto& [standing, reason] = known.verdict;
    if (member != nullptr) {
      reason = judging::doubt_about(*member, known.disagreement, fastest);
      if (judging::knows_minority(*member, identity_)
          && !judging::is_unanimous(reports))
        reason = "it knows only a minority of its cluster's members";
      standing = reason.empty() ? good : doubtful;
      // A server that is in trouble may know only some of the members.
      if (standing == good)
        current.insert_range(member->members);
    } else if (report) {
      standing = foreign;
      reason = "it belongs to another system, with the member "
               + *report->members.begin() + " instead of " + *identity_.begin();
    } else if (standing != foreign) {
      standing = standing == unknown ? unknown : doubtful;
      reason = report.error().message;
    }
  }
  if (!current.empty())
    identity_ = std::move(current);
}

std::vector<server_verdict> server_judge::verdicts() const {
  return servers_ | std::views::transform(&server::verdict)
         | std::ranges::to<std::vector>();
}

std::vector<bool> server_judge::usable() const {
  const auto rank = [](const server& known) {
    return std::pair{known.verdict.standing, known.is_unproven};
  };
  const auto best = std::ranges::min(servers_ | std::views::transform(rank));
  std::vector<bool> out;
  out.reserve(servers_.size());
  for (const auto& known : servers_)
    out.push_back(rank(known) == best
                  && best.first <= server_standing::doubtful);
  return out;
}

bool server_judge::has_suspect() const {
  return std::ranges::any_of(
      servers_, [](const server& known) { return !known.deviations.empty(); });
}

} // namespace muster::bridge
