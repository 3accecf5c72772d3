
#include "actors/core/base/ascii.hpp"
#include "protocols/apis/nacos/codec/names.hpp"
#include "protocols/apis/nacos/configs/capacity.hpp"
#include "protocols/apis/nacos/http/configs/handlers.hpp"
#include "protocols/frontend/store/store.hpp"

/// Routes that concern no single config: capacities, health and `cs/ops`.
namespace muster::nacos::configs {

namespace {

using capacity_change = pb::ConfigChange::Capacity;

/// v1 returns these errors in its envelope.
std::unexpected<api_error> lacking(const context& c, std::string text) {
  if (is_v3(c))
    return refuse({400, wire_code::parameter_missing, std::move(text)});
  const auto answer = rest_result(
      400, text, c.request.verb == http::method::post ? "false" : "null");
  return refuse({400, wire_code::parameter_missing,
                 std::string(answer.body_view()), api_error::form::fixed});
}

/// The namespace takes precedence over the group. A blank group is the cluster.
or_error<pb::CapacityName> read_owner(const context& c) {
  const auto names = names_of(c.request);
  const auto space = c.request.params().find(names.space);
  const auto group = c.request.params().find(names.group);
  pb::CapacityName out;
  out.set_is_namespace(space && !blank(*space));
  if (!group && !out.is_namespace()) {
    if (is_v3(c))
      return lacking(c, "At least one of the parameters (groupName or "
                        "namespaceId) must be provided");
    return lacking(c, space ? "tenant cannot be an empty string"
                            : "The parameter group and tenant cannot be empty "
                              "at the same time");
  }
  MUSTER_TRY(check_key(c, {space.value_or(""), group.value_or(""), {}}));
  out.set_name(std::string(trim(out.is_namespace() ? *space : *group)));
  return out;
}

or_error<capacity_change> read_limits(const context& c) {
  capacity_change out;
  for (const auto& [name, set] :
       {std::pair{"quota", &capacity_change::set_quota},
        {"maxSize", &capacity_change::set_max_size},
        {"maxAggrCount", &capacity_change::set_max_aggr_count},
        {"maxAggrSize", &capacity_change::set_max_aggr_size}}) {
    if (blank(c.request.params().get(name)))
      continue;
    const auto number = read_int(c, name, 0);
    MUSTER_TRY(number);
    if (*number < 0)
      return refuse(invalid(std::string(name) + " is negative"));
    (out.*set)(static_cast<std::uint64_t>(*number));
  }
  if (out.ByteSizeLong() == 0)
    return lacking(c, "The parameters quota, maxSize, maxAggrCount, "
                      "maxAggrSize cannot be empty at the same time");
  return out;
}

response done_answer(const context& c, std::string_view text) {
  return is_v3(c) ? envelope(json_text(text)) : text_reply(200, "200");
}

} // namespace

handled get_capacity(context& c) {
  const auto of = read_owner(c);
  MUSTER_CO_TRY(of);
  const auto found =
      co_await capacity_of(scope_of(c), *of, parts_of(c).rules.capacity);
  MUSTER_CO_TRY(found);
  std::string out;
  common::json_out(out)
      .object()
      .member("id", std::to_string(found->revision()))
      .member("quota", found->quota())
      .member("usage", found->usage())
      .member("maxSize", found->max_size())
      .member("maxAggrCount", found->max_aggr_count())
      .member("maxAggrSize", found->max_aggr_size())
      .member("gmtCreate", nullptr)
      .member("gmtModified", nullptr)
      .member(of->is_namespace() ? "namespaceId" : "groupName", of->name())
      .end();
  co_return wrapped_response(c, out);
}

handled put_capacity(context& c) {
  const auto of = read_owner(c);
  const auto limits = read_limits(c);
  MUSTER_CO_TRY(of);
  MUSTER_CO_TRY(limits);
  pb::ConfigChange what;
  *what.mutable_capacity() = *limits;
  *what.mutable_capacity()->mutable_of() = *of;
  const auto done = co_await change(scope_of(c), what);
  MUSTER_CO_TRY(done);
  const std::string kind = of->is_namespace() ? "tenant" : "group";
  co_return wrapped_response(
      c, "true",
      "successfully updated the capacity information configuration of " + kind
          + " to " + of->name());
}

handled get_health(context& c) {
  if (c.node.state() == api::node_state::serving)
    co_return text_reply(200, "UP");
  co_return text_reply(200, "DOWN:this node is not accepting writes");
}

/// Memory is updated together with the tables, so only the replicas can lag.
handled catch_up(context& c) {
  for (std::uint64_t p = 1; p <= c.node.facts().partitions; ++p) {
    const frontend::store partition(c.node, c.request.meta, partition_id{p});
    const auto done = co_await partition.barrier();
    MUSTER_CO_TRY(done);
  }
  co_return done_answer(c, "Local cache updated from store successfully!");
}

/// Muster has one log, so `logName` does not select anything.
handled put_log_level(context& c) {
  const std::string name(c.request.params().get("logName"));
  const std::string level(c.request.params().get("logLevel"));
  if (name.empty() || level.empty())
    co_return refuse(
        missing_typed(c, name.empty() ? "logName" : "logLevel", "String"));
  MUSTER_CO_TRY(c.node.set_log_level(ascii::lower(level)));
  co_return done_answer(c, "Log level updated successfully! Module: " + name
                               + ", Log Level: " + level);
}

/// Responds as Nacos does when its store is not Derby.
handled refuse_derby(context& c) {
  const auto* why = c.request.verb == http::method::post
                        ? "Limited to embedded storage mode"
                        : "The current storage mode is not Derby";
  if (is_v3(c))
    co_return refuse(coded_error(200, 30000, why, "null"));
  co_return wrapped_response(c, "null", why, 500);
}

} // namespace muster::nacos::configs
