#include "tools/musterctl/cluster/member_text.hpp"

#include <algorithm>
#include <array>
#include <ctime>

#include "actors/core/cluster/leaderless.hpp"

namespace muster::ctl {

namespace {

std::string text_of(std::optional<wall_time> since) {
  if (!since)
    return {};
  const auto at = std::chrono::system_clock::to_time_t(*since);
  std::tm fields{};
  gmtime_r(&at, &fields);
  std::array<char, 32> out{};
  std::strftime(out.data(), out.size(), " since %Y-%m-%dT%H:%M:%SZ", &fields);
  return out.data();
}

/// `ISOLATION` is Nacos' word for a member that drains.
bool is_missing(const member_row& row) {
  return row.state != "UP" && row.state != "ISOLATION" && row.state != "?";
}

} // namespace

std::string table_text(const member_table& from) {
  constexpr std::size_t first_width = 32;
  constexpr std::size_t width = 12;
  std::string out;
  const auto put = [&](std::string text, std::size_t wide) {
    text.resize(std::max(text.size() + 1, wide), ' ');
    out += text;
  };
  put("address", first_width);
  for (const auto* name :
       {"wish", "state", "held", "votes", "leads", "drained"})
    put(name, width);
  out += '\n';
  for (const auto& row : from.rows) {
    put(row.address, first_width);
    for (const auto* cell : {&row.wish, &row.state, &row.held, &row.votes,
                             &row.leads, &row.drained})
      put(*cell, width);
    out += '\n';
  }
  return out;
}

std::string trouble_text(const member_table& from, const std::string& node) {
  std::string out;
  if (!from.confirmed)
    out += "partition 0 has no leader: this is what " + node
           + " knew last of the members\n";
  for (const auto& row : from.rows)
    if (is_missing(row))
      out += row.address + " is " + row.state + text_of(row.since) + "\n";
  std::vector<std::size_t> lost;
  std::optional<wall_time> earliest;
  for (const auto& each : from.without_leader) {
    lost.push_back(each.partition);
    if (each.since && (!earliest || *each.since < *earliest))
      earliest = each.since;
  }
  if (!lost.empty())
    out += "without a leader" + text_of(earliest) + ": partitions "
           + cluster::ranges_of(lost) + "\n";
  return out;
}

wish_state state_of(member_wish what, const std::string& address,
                    const member_table& now) {
  const auto* row = now.find(address);
  if (what == member_wish::removed)
    return {row == nullptr,
            row == nullptr ? "" : "is still in " + row->held + " groups"};
  if (row == nullptr)
    return {false, "is no member"};
  if (what == member_wish::drained)
    return {row->drained == "true",
            "still votes in " + row->votes + " groups and leads " + row->leads};
  if (row->entered != "true")
    return {false, "is expected: it has to be started with --members, naming a "
                   "member and itself"};
  return {row->state == "UP" && row->held != "0",
          "is " + row->state + " and has " + row->held + " groups"};
}

} // namespace muster::ctl
