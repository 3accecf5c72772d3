#include "tools/musterctl/cluster/cluster_client.hpp"

#include <algorithm>

#include <boost/json.hpp>

#include "protocols/base/fields/lenient_fields.hpp"
#include "tools/musterctl/io/shown_text.hpp"

namespace muster::ctl {

namespace {

namespace json = boost::json;

std::string cell_text(const json::object& row, const char* name) {
  const auto* value = row.if_contains(name);
  if (!value)
    return "?";
  return value->is_string() ? std::string(value->as_string())
                            : json::serialize(*value);
}

std::optional<wall_time> time_in(const json::object& row) {
  const auto since = number_at(row, "since");
  if (since == 0)
    return std::nullopt;
  return wall_time(milliseconds(since));
}

std::optional<std::vector<std::size_t>> partitions_in(const json::object& row,
                                                      const char* name) {
  const auto* value = row.if_contains(name);
  if (!value || !value->is_array())
    return std::nullopt;
  std::vector<std::size_t> out;
  for (const auto& each : value->get_array())
    if (each.is_int64())
      out.push_back(static_cast<std::size_t>(each.get_int64()));
  return out;
}

member_row member_of(const json::object& row) {
  // Older nodes write IPv6 addresses without brackets.
  return {
      .address = connectable_address(cell_text(row, "address")),
      .wish = cell_text(row, "wish"),
      .state = cell_text(row, "state"),
      .held = cell_text(row, "held"),
      .votes = cell_text(row, "votes"),
      .leads = cell_text(row, "leads"),
      .drained = cell_text(row, "drained"),
      .entered = cell_text(row, "entered"),
      .since = time_in(row),
      .id = cell_text(row, "id"),
      .awaited_in =
          partitions_in(row, "awaitedIn").value_or(std::vector<std::size_t>{}),
      .needed_by = partitions_in(row, "neededBy")};
}

} // namespace

const member_row* member_table::find(const std::string& address) const {
  const auto found = std::ranges::find(rows, address, &member_row::address);
  return found != rows.end() ? &*found : nullptr;
}

result<member_table> parse_members(const std::string& body) {
  const auto parsed = parse_or_null(body);
  const auto* rows = value_at(parsed, "members").if_array();
  if (!rows)
    return fail(errc::data_loss, "unexpected response: not a member list");
  member_table out;
  for (const auto& each : *rows)
    if (each.is_object())
      out.rows.push_back(member_of(each.get_object()));
  std::ranges::sort(out.rows, natural_less, &member_row::address);
  // Older nodes omit the field; they respond only with a confirmed list.
  out.confirmed = cell_text(parsed.get_object(), "confirmed") != "false";
  for (const auto& group : items_at(parsed, "leaderless"))
    if (const auto* number = value_at(group, "partition").if_int64())
      out.without_leader.push_back(
          {static_cast<std::uint64_t>(*number), time_in(group.get_object())});
  return out;
}

std::string connectable_address(const std::string& address) {
  const auto port = address.rfind(':');
  return address.starts_with('[') || address.find(':') == port
             ? address
             : '[' + address.substr(0, port) + ']' + address.substr(port);
}

void cluster_client::remember(const member_table& seen) {
  others_.clear();
  for (const auto& each : seen.rows)
    if (const auto other = connectable_address(each.address);
        other != node_.name())
      others_.push_back(other);
}

result<member_table> cluster_client::members() {
  const auto response = node_.send({.path = members_path});
  MUSTER_TRY(response);
  if (response->status == 409)
    return fail(errc::failed_precondition,
                node_.name()
                    + " is a standalone node and has no member list. Use "
                      "'musterctl status' to inspect it, or start it with "
                      "--members to form a cluster");
  if (response->status != 200)
    return std::unexpected(node_.failure(*response));
  auto table = parse_members(response->body);
  if (!table)
    return fail(table.error().code,
                node_.name() + ": " + table.error().message);
  return table;
}

result<member_table> cluster_client::confirmed_members() {
  auto first = members();
  if (first && first->confirmed) {
    remember(*first);
    return first;
  }
  for (const auto& other : others_) {
    const auto node = node_.at(other);
    const auto body = node ? node->ask({.path = members_path})
                           : std::unexpected(node.error());
    if (auto table =
            body ? parse_members(*body) : std::unexpected(body.error());
        table && table->confirmed)
      return table;
  }
  MUSTER_TRY(first);
  return fail(errc::unavailable, "partition 0 has no leader");
}

result<bool> cluster_client::change(const member_change& update,
                                    const std::string& address) {
  const auto body = node_.ask({.method = update.method,
                               .path = members_path + update.path,
                               .query = {{"address", address}}});
  MUSTER_TRY(body);
  const auto parsed = parse_or_null(*body);
  const auto* fields = parsed.if_object();
  if (fields == nullptr)
    return fail(errc::data_loss,
                node_.name() + " returned an unexpected response");
  return cell_text(*fields, "changed") == "true";
}

} // namespace muster::ctl
