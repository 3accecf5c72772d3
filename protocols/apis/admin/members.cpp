#include "protocols/apis/admin/members.hpp"

#include <string>
#include <utility>
#include <vector>

#include "actors/api/node.hpp"
#include "actors/api/readiness.hpp"
#include "actors/core/cluster/member_address.hpp"
#include "protocols/base/async/ask.hpp"
#include "protocols/base/http/error_status.hpp"
#include "protocols/base/text/json_out.hpp"

namespace muster::admin {

namespace {

using common::json_out;
using change_kind = api::change_member::what;

response json(std::string body) {
  response out;
  out.content_type = "application/json;charset=UTF-8";
  out.body = std::move(body);
  return out;
}

std::string_view name_of(pb::MemberRecord::State state) {
  switch (state) {
  case pb::MemberRecord::DRAINING:
    return "draining";
  case pb::MemberRecord::LEAVING:
    return "leaving";
  default:
    return "active";
  }
}

void write_partition_list(json_out& out, const std::vector<partition_id>& all) {
  out.array();
  for (const auto each : all)
    out.value(each.value);
  out.end();
}

void write_row(json_out& out, const api::member_survey::row& row,
               bool all_known) {
  const auto& record = row.record;
  out.object()
      .member("address", cluster::address_text(record.address().host(),
                                               record.address().http_port()))
      .member("id", std::to_string(record.node()))
      .member("wish", name_of(record.state()))
      .member("state", cluster::name_of(row.state))
      .member("since", to_unix_ms(row.since))
      .member("entered", !record.incarnation().empty())
      .member("held", row.held)
      .member("votes", row.votes)
      .member("leads", row.leads)
      .member("drained", record.state() != pb::MemberRecord::ACTIVE && all_known
                             && row.votes == 0 && row.leads == 0);
  write_partition_list(out.key("awaitedIn"), row.awaited_in);
  write_partition_list(out.key("neededBy"), row.needed_by);
  out.end();
}

awaitable<response> change(context& c, change_kind kind) {
  const auto members = c.node.members();
  auto who = cluster::member_like(c.request.params().get("address"), members->own());
  if (!who)
    co_return answer_of(who.error());
  const auto placement = c.node.placement();
  if (!placement && c.node.facts().standalone)
    co_return answer_of(
        {errc::failed_precondition,
         "this node is standalone; to make it a cluster, restart it with "
         "--members HOST:PORT, naming only itself"});
  const auto address = cluster::address_text(who->host, who->http_port);
  api::change_member message{c.request.meta, kind, std::move(*who)};
  const auto done = co_await common::ask(placement, std::move(message));
  if (!done) {
    // A removed node finds no leader, although the cluster has one.
    const auto excluded = api::exclusion_reason(c.node);
    co_return answer_of({done.error().code,
                         excluded.empty() ? done.error().message : excluded});
  }
  // The text of a refusal is stored with the command, so it cannot change.
  if (done->code == errc::not_found)
    co_return answer_of(
        {done->code, address + " is not a member of this cluster"});
  if (done->code != errc::ok)
    co_return answer_of(done->to_error());
  std::string body;
  json_out(body).object().member("changed", !done->existed).end();
  co_return json(std::move(body));
}

} // namespace

response error_answer(unsigned status, std::string_view code,
                      std::string_view message) {
  std::string body;
  json_out(body)
      .object()
      .member("error", code)
      .member("message", message)
      .end();
  auto out = json(std::move(body));
  out.status = status;
  return out;
}

response answer_of(const error& why) {
  return error_answer(common::http_status_of(why.code), to_string(why.code),
                      why.message);
}

awaitable<response> members_list(context& c) {
  const auto placement = c.node.placement();
  if (!placement && c.node.facts().standalone)
    co_return answer_of({errc::failed_precondition,
                         "this node is standalone and has no cluster members"});
  api::survey_members message{c.request.meta};
  const auto seen = co_await common::ask(placement, std::move(message));
  if (!seen)
    co_return answer_of(seen.error());
  const bool all_known = seen->groups_known == seen->groups;
  std::string body;
  json_out out(body);
  out.object()
      .member("groups", seen->groups)
      .member("groupsKnown", seen->groups_known)
      .member("confirmed", seen->confirmed);
  out.key("leaderless").array();
  for (const auto& each : seen->leaderless) {
    out.object().member("partition", each.group.value);
    if (each.since)
      out.member("since", to_unix_ms(*each.since));
    out.end();
  }
  out.end();
  out.key("members").array();
  for (const auto& row : seen->rows)
    write_row(out, row, all_known);
  out.end().end();
  co_return json(std::move(body));
}

awaitable<response> member_add(context& c) {
  return change(c, change_kind::add);
}

awaitable<response> member_drain(context& c) {
  return change(c, change_kind::drain);
}

awaitable<response> member_remove(context& c) {
  return change(c, change_kind::remove);
}

} // namespace muster::admin
