#include <algorithm>
#include <array>

#include "actors/core/base/host_port.hpp"
#include "protocols/apis/nacos/core/handlers.hpp"
#include "protocols/base/text/json_out.hpp"
#include "protocols/frontend/store/leadership.hpp"

/// Nacos' cluster operations, where Muster has an equivalent.
namespace muster::nacos {

namespace {

using common::json_out;
using member_change = api::change_member::what;

/// The data of these Nacos groups is in partition 0. An empty name means all.
constexpr std::array<std::string_view, 7> first_group_names{
    "",
    "0",
    "naming_persistent_service",
    "naming_persistent_service_v2",
    "naming_service_metadata",
    "naming_instance_metadata",
    "lock_acquire_service_v2"};

/// Finds a member by its main port or its `raftPort`.
or_error<api::member> find_member(const context& c,
                                  const std::string& address) {
  const auto members = c.node.members();
  if (const auto at = parse_host_port(address))
    for (const auto& each : members->all)
      if (each.host == at->host
          && (each.http_port == at->port || each.cluster_port == at->port))
        return each;
  return refuse(
      invalid("value '" + address + "' is not the host:port of a member"));
}

or_error<member_change> read_kind(const std::string& command,
                                  const std::string& group) {
  if (command == "doSnapshot")
    return refuse(
        invalid("doSnapshot is not needed, because logs are compacted "
                "automatically; to copy the data, use musterctl backup FILE"));
  if (command != "transferLeader" && command != "removePeer")
    return refuse(invalid("command '" + command
                          + "' is neither transferLeader nor removePeer; for "
                            "other changes see musterctl member --help"));
  if (command == "removePeer") {
    if (!group.empty())
      return refuse(invalid(
          "a member cannot be removed from a single group; omit groupId"));
    return member_change::remove;
  }
  if (std::ranges::find(first_group_names, group) == first_group_names.end())
    return refuse(invalid("groupId '" + group
                          + "': only the leader of partition 0 can be chosen"));
  return member_change::lead;
}

or_error<api::change_member> read_order(const context& c) {
  const auto sent = read_operands(c.request, {"command", "groupId", "value"});
  MUSTER_TRY(sent);
  const auto kind = read_kind(sent->at(0), sent->at(1));
  MUSTER_TRY(kind);
  if (c.node.facts().standalone)
    return refuse(
        invalid("this command needs a cluster, but the node is standalone"));
  auto who = find_member(c, sent->at(2));
  MUSTER_TRY(who);
  return api::change_member{c.request.meta, *kind, std::move(*who)};
}

awaitable<result<void>> carry_out(context& c, api::change_member order) {
  if (order.kind == member_change::lead) {
    const common::call_scope by{c.node, order.meta};
    common::leadership_transfer wanted{
        {order.who},
        order.meta.deadline,
        {errc::unavailable, order.who.address()
                                + " did not become the leader; check that it "
                                  "is running and try again"}};
    const auto led =
        co_await common::transfer_leadership(by, std::move(wanted));
    co_return led ? result<void>{} : std::unexpected(led.error());
  }
  const auto done = co_await common::ask(c.node.placement(), order);
  MUSTER_CO_TRY(done);
  if (done->code != errc::ok)
    co_return std::unexpected(done->to_error());
  co_return result<void>{};
}

/// Each partition derives IDs from its log, and none exceeds `currentId`.
template <class Take>
void for_each_source(const context& c, Take take) {
  for (std::uint64_t p = 0; p <= c.node.facts().partitions; ++p) {
    const log_index applied{c.node.group(partition_id{p}).applied};
    if (applied.value == 0)
      continue;
    std::string info;
    json_out(info)
        .object()
        .member("currentId", model::make_id(partition_id{p}, applied))
        .member("workerId", p)
        .end();
    take("partition-" + std::to_string(p), info);
  }
}

} // namespace

handled raft_operate(context& c) {
  const auto order = read_order(c);
  MUSTER_CO_TRY(order);
  auto& details = c.request.change_details;
  details.add(order->kind == member_change::lead     ? "leader"
              : order->kind == member_change::remove ? "removed"
                                                     : "member",
              order->who.address());
  const auto done = co_await carry_out(c, *order);
  MUSTER_CO_TRY(done);
  co_return is_of_v1(c) ? rest_result(200, {}, "null") : envelope("null");
}

awaitable<response> id_map_v1(context& c) {
  std::string body;
  json_out out(body);
  out.object();
  for_each_source(c, [&out](std::string_view name, std::string_view info) {
    out.member_raw(name, info);
  });
  out.end();
  co_return rest_result(200, {}, body);
}

awaitable<response> id_list(context& c) {
  std::string body;
  json_out out(body);
  out.array();
  for_each_source(c, [&out](std::string_view name, std::string_view info) {
    out.object().member("resource", name).member_raw("info", info).end();
  });
  out.end();
  co_return c.row->pattern.starts_with("/v2/") ? rest_result(200, {}, body)
                                               : envelope(body);
}

awaitable<response> log_level_core(context& c) {
  auto answer = co_await log_level_admin(c);
  if (answer.status == 200 && is_of_v1(c))
    co_return rest_result(200, {}, "null");
  co_return answer;
}

handled member_update(context& /*c*/) {
  co_return refuse(
      invalid("member information cannot be updated through this API; to add "
              "or remove a member, see musterctl member --help"));
}

/// Nacos has disabled these routes and responds with this message.
awaitable<response> member_leave(context& c) {
  co_return rest_result(
      405, std::string{c.row->pattern} + " API not allow to use temporarily.",
      "null");
}

awaitable<response> member_lines(context& c) {
  std::string body;
  const auto members = c.node.members();
  for (const auto& each : members->all)
    body += cluster::address_text(each.host, each.http_port) + '\n';
  co_return text_reply(200, std::move(body));
}

} // namespace muster::nacos
