#include "tools/musterctl/cluster/member_text.hpp"

#include <algorithm>

#include "actors/core/base/utc_text.hpp"
#include "actors/core/cluster/leaderless.hpp"

namespace muster::ctl {

namespace {

std::string text_of(std::optional<wall_time> since) {
  return since ? " since " + rfc3339_seconds(to_unix_ms(*since)) : "";
}

/// `ISOLATION` is Nacos' word for a member that drains.
bool is_missing(const member_row& row) {
  return row.state != "UP" && row.state != "ISOLATION" && row.state != "?";
}

bool has_unfit_member(const member_table& from) {
  return std::ranges::any_of(from.rows, [](const member_row& row) {
    return !row.unfit_cause.empty();
  });
}

/// A healthy cluster keeps the columns that scripts know.
void add_unfit_column(text_table& table, const member_table& from,
                      const char* title) {
  if (!has_unfit_member(from))
    return;
  table.names.emplace_back(title);
  for (std::size_t row = 0; row < from.rows.size(); ++row)
    table.rows[row].push_back(from.rows[row].unfit_cause);
}

std::vector<std::size_t> leaderless_partitions(const member_table& from) {
  std::vector<std::size_t> out;
  out.reserve(from.without_leader.size());
  for (const auto& each : from.without_leader)
    out.push_back(each.partition);
  return out;
}

/// A member that does not respond reports no replicas, and a partition without
/// a leader reports no votes. Neither means that the member is no longer
/// needed.
std::string removal_progress(const member_table& now, const member_row& row) {
  if (auto needed = needed_data_text(now, row); !needed.empty())
    return needed;
  if (!now.without_leader.empty())
    return "cannot leave until these partitions have a leader: "
           + cluster::ranges_of(leaderless_partitions(now));
  if (row.held != "0")
    return "still holds " + row.held + " partitions";
  if (row.votes != "0")
    return "still votes in " + row.votes + " partitions";
  return "votes in no partition and is leaving the cluster";
}

} // namespace

std::string needed_data_text(const member_table& from, const member_row& row) {
  const auto needed = row.needed_by.value_or(leaderless_partitions(from));
  return needed.empty() ? std::string()
                        : "may be needed by partitions without a leader ("
                              + cluster::ranges_of(needed)
                              + "); keep its data directory, and start the "
                                "members that are down";
}

std::string table_text(const member_table& from) {
  std::size_t first_width = 32;
  for (const auto& row : from.rows)
    first_width = std::max(first_width, row.address.size() + 1);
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
  out += has_unfit_member(from) ? "unfit\n" : "\n";
  for (const auto& row : from.rows) {
    put(row.address, first_width);
    for (const auto* cell : {&row.wish, &row.state, &row.held, &row.votes,
                             &row.leads, &row.drained})
      put(*cell, width);
    out += printable(row.unfit_cause) + '\n';
  }
  return out;
}

std::string titled_table_text(const member_table& from) {
  text_table out{{"Member", "Desired state", "State", "Replicas", "Voter",
                  "Leader", "Drained"},
                 {}};
  for (const auto& row : from.rows)
    out.rows.push_back({row.address, row.wish, row.state, row.held, row.votes,
                        row.leads, row.drained});
  add_unfit_column(out, from, "Unfit");
  return as_table(out);
}

text_table typed_table(const member_table& from) {
  text_table out{
      {"address", "wish", "state", "held", "votes", "leads", "drained", "id",
       "replicaCount", "voterCount", "leaderCount", "isDrained", "hasJoined"},
      {},
      {"replicaCount", "voterCount", "leaderCount", "isDrained", "hasJoined"}};
  const auto typed = [](const std::string& cell) {
    return cell == "?" ? "null" : cell;
  };
  for (const auto& row : from.rows)
    out.rows.push_back({row.address, row.wish, row.state, row.held, row.votes,
                        row.leads, row.drained, row.id, typed(row.held),
                        typed(row.votes), typed(row.leads), typed(row.drained),
                        typed(row.entered)});
  add_unfit_column(out, from, "unfit");
  return out;
}

std::string quorum_warning(const member_table& from,
                           const std::string& address) {
  const auto voters = std::ranges::count_if(from.rows, [&](const auto& row) {
    return row.address != address && row.wish == "active"
           && row.entered != "false";
  });
  if (voters >= 3 || from.find(address) == nullptr)
    return {};
  return voters == 1 ? "only 1 voting member remains; if it fails, writes stop"
                     : "only " + std::to_string(voters)
                           + " voting members remain; if one of them fails, "
                             "writes stop";
}

std::string trouble_text(const member_table& from, const std::string& node) {
  std::string out;
  if (!from.confirmed)
    out += "partition 0 has no leader: this is the last member list that "
           + node + " knows\n";
  for (const auto& row : from.rows)
    if (!row.unfit_message.empty())
      out += printable(row.unfit_message) + '\n';
    else if (is_missing(row))
      out += row.address + " is " + row.state + text_of(row.since) + "\n";
  const auto lost = leaderless_partitions(from);
  std::optional<wall_time> earliest;
  for (const auto& each : from.without_leader)
    if (each.since && (!earliest || *each.since < *earliest))
      earliest = each.since;
  if (!lost.empty())
    out += "without a leader" + text_of(earliest) + ": partitions "
           + cluster::ranges_of(lost) + "\n";
  return out;
}

membership_progress state_of(desired_member_state what,
                             const std::string& address,
                             const member_table& now) {
  const auto* row = now.find(address);
  if (what == desired_member_state::removed)
    return {row == nullptr, row == nullptr ? "" : removal_progress(now, *row)};
  if (row == nullptr)
    return {false, "is not a member"};
  if (what == desired_member_state::drained && !now.without_leader.empty())
    return {false, "cannot be drained until these partitions have a leader: "
                       + cluster::ranges_of(leaderless_partitions(now))};
  if (what == desired_member_state::drained)
    return {row->drained == "true", "still votes in " + row->votes
                                        + " partitions and leads "
                                        + row->leads};
  if (row->entered != "true")
    return {false, "has not joined yet; if it is not running, start it with "
                   "--join, or with --members set to its own address and that "
                   "of a member"};
  if (row->state == "UP" && !row->awaited_in.empty())
    return {false, "does not vote yet in partitions "
                       + cluster::ranges_of(row->awaited_in)};
  return {row->state == "UP" && row->held != "0",
          row->state == "UP" || row->state == "ISOLATION"
              ? "is becoming active and holds " + row->held + " partitions"
              : "is " + row->state + " and holds " + row->held + " partitions"};
}

} // namespace muster::ctl
