#include "protocols/apis/admin/debug.hpp"

#include <algorithm>
#include <string_view>
#include <utility>

#include "actors/api/node.hpp"
#include "actors/core/base/text.hpp"
#include "protocols/apis/admin/members.hpp"
#include "protocols/apis/admin/routes.hpp"
#include "protocols/apis/admin/status.hpp"
#include "protocols/base/async/wait_for.hpp"
#include "protocols/base/text/json_out.hpp"
#include "protocols/frontend/routing/json_handler.hpp"

namespace muster::admin {

namespace {
namespace debug_api {

constexpr unsigned seconds_max = 60;

/// Unlike the other member lists, this one needs neither an actor nor a leader.
awaitable<response> list_members(context& c) {
  const auto members = c.node.members();
  std::string json;
  common::json_out out(json);
  out.object().key("members").array();
  for (const auto& each : members->all)
    out.object()
        .member("address", cluster::address_text(each.host, each.http_port))
        .member("state", cluster::name_of(each.state))
        .member("version", each.version)
        .member("isSelf", each.id == members->self)
        .end();
  out.end().end();
  co_return frontend::json_response(std::move(json));
}

awaitable<response> show_cluster_status(context& c) {
  const auto routes = status_product().routes;
  return std::ranges::find(routes, std::string_view("/v1/cluster/status"),
                           &common::route::pattern)
      ->call(c);
}

awaitable<response> record(context& c) {
  const auto seconds =
      parse_number<unsigned>(c.request.params().get("seconds")).value_or(0);
  if (seconds == 0 || seconds > seconds_max)
    co_return answer_of(
        {errc::invalid_argument,
         "the parameter seconds must be a number from 1 to 60"});
  const auto start = [&c, seconds](auto done) {
    c.dependencies<debug_dependencies>().record(std::chrono::seconds(seconds),
                                                std::move(done));
  };
  auto archive = co_await common::wait_for<std::string>(start);
  if (!archive)
    co_return answer_of(archive.error());
  co_return http::reply(200, "application/zip", std::move(*archive));
}

/// Every route goes through here, so that none can forget `admit`.
template <common::handler Handler>
awaitable<response> admit_and_call(context& c) {
  const auto admitted = c.dependencies<debug_dependencies>().admit(c.request);
  if (!admitted)
    co_return error_answer(
        403, "permission_denied",
        "a debug archive needs the same credentials as a backup. "
            + admitted.error().message);
  auto out = co_await Handler(c);
  out.headers.emplace_back("Cache-Control", "no-store");
  co_return out;
}

/// Resources below `console/` are for administrators only. A recording counts
/// as a write, so the audit log has it.
template <common::handler Handler>
constexpr common::route row(http::method verb, std::string_view path) {
  const auto action =
      verb == http::method::get ? common::action::read : common::action::write;
  return {.verb = verb,
          .pattern = path,
          .needs = {.where = common::scope::accounts,
                    .what = action,
                    .of = common::resource::fixed,
                    .fixed_name = "console/debug",
                    .served = common::availability::always},
          .call = &admit_and_call<Handler>};
}

/// The worker loops of a sick node may be stuck, so only the status uses them.
constexpr common::route rows[] = {
    row<list_members>(http::method::get, "/v1/debug/members")
        .with(common::route_trait::io_thread),
    row<show_cluster_status>(http::method::get, "/v1/debug/status"),
    row<record>(http::method::post, "/v1/debug/recording")
        .with(common::route_trait::io_thread)};

constexpr std::string_view audited_params[] = {"seconds"};

} // namespace debug_api
} // namespace

common::product
debug_product(std::shared_ptr<const debug_dependencies> dependencies) {
  auto out = http_product();
  out.routes = debug_api::rows;
  out.parts = std::move(dependencies);
  out.audit = {.params = debug_api::audited_params};
  return out;
}

} // namespace muster::admin
