#include "protocols/apis/bridge/api/routes.hpp"

#include <utility>

#include "protocols/apis/bridge/api/conflicts.hpp"
#include "protocols/apis/bridge/api/monitoring.hpp"
#include "protocols/apis/bridge/api/operations.hpp"
#include "protocols/base/text/words.hpp"
#include "protocols/frontend/routing/json_handler.hpp"
#include "protocols/frontend/routing/proto_json.hpp"

namespace muster::bridge {

namespace {
namespace bridge_routes {

using common::context;
using frontend::as_json;
using frontend::message_json;
using frontend::read_body;

constexpr std::size_t request_bytes_max = 1U << 20U;

supervisor& bridges_of(const context& call) {
  return *call.dependencies<api_context>().bridges;
}

std::string text_in(const context& call, std::string_view name) {
  return to_utf8(common::trim(call.request.params().get(name)).substr(0, 256));
}

bool is_set(const context& call, std::string_view name) {
  return common::same_letters(text_in(call, name), "true");
}

/// A bridge gives another system access to all data.
result<void> admit(const context& call) {
  MUSTER_TRY(frontend::require_all_data(call.dependencies<api_context>().admit,
                                        call.request));
  // A mistyped `dryRun` must not add the bridge.
  for (const std::string flag : {"dryRun", "undo", "force", "all",
                                 "consumersMoved", "abandon", "newSystem"})
    for (const auto& [name, value] : call.request.params().all())
      if (name == flag && !common::same_letters(value, "true")
          && !common::same_letters(value, "false"))
        return fail(errc::invalid_argument, flag + " must be true or false");
  return {};
}

using operation = async<std::string> (*)(context&, const wire::Bridge&);

async<std::string> run_on_bridge(context& call, operation run) {
  MUSTER_CO_TRY(admit(call));
  const records stored(call.node);
  const auto name = text_in(call, "name");
  const auto bridge = co_await stored.bridge_named(name);
  MUSTER_CO_TRY(bridge);
  co_return co_await run(call, *bridge);
}

template <operation Run>
async<std::string> on_bridge(context& call) {
  return run_on_bridge(call, Run);
}

async<std::string> status(context& call) {
  const auto filter = text_in(call, "filter");
  const auto all = co_await read_status(bridges_of(call), filter);
  const auto name = text_in(call, "name");
  if (!all || name.empty())
    co_return as_json(all);
  result<wire::Status> named =
      fail(errc::not_found, "there is no bridge \"" + name + '"');
  for (const auto& bridge : all->bridges())
    if (bridge.name() == name) {
      named = wire::Status();
      *named->add_bridges() = bridge;
    }
  co_return as_json(named);
}

async<std::string> add(context& call) {
  MUSTER_CO_TRY(admit(call));
  wire::Bridge bridge;
  MUSTER_CO_TRY(read_body(call, bridge));
  bridge.set_name(text_in(call, "name"));
  const bool is_dry_run = is_set(call, "dryRun");
  co_return as_json(co_await add_bridge(bridges_of(call), bridge, is_dry_run));
}

async<std::string> update(context& call, const wire::Bridge& bridge) {
  update_request request;
  MUSTER_CO_TRY(read_body(call, request.connection));
  request.is_dry_run = is_set(call, "dryRun");
  request.is_new_system = is_set(call, "newSystem");
  const auto report =
      co_await update_connection(bridges_of(call), bridge, request);
  if (!report || request.is_dry_run)
    co_return as_json(report);
  co_return message_json("the bridge uses the new connection");
}

async<std::string> verify(context& call, const wire::Bridge& bridge) {
  auto sides = inspection::open(bridges_of(call), bridge);
  MUSTER_CO_TRY(sides);
  MUSTER_CO_TRY(co_await sides->choose_servers());
  co_return as_json(co_await sides->verify());
}

async<std::string> cutover(context& call, const wire::Bridge& bridge) {
  cutover_request request;
  for (const auto& [name, value] : call.request.params().all())
    if (name == "scope")
      request.scopes.push_back(to_utf8(value));
  request.writable = is_set(call, "undo") ? wire::REMOTE : wire::MUSTER;
  request.is_forced = is_set(call, "force");
  const auto outcome = co_await cut_over(bridges_of(call), bridge, request);
  MUSTER_CO_TRY(outcome);
  co_return message_json(*outcome);
}

async<std::string> confirm(context& call, const wire::Bridge& bridge) {
  std::string subject;
  for (const auto& [name, value] : call.request.params().all())
    if (name == "subject") {
      // A mistake in a script must not release more than it names.
      if (value.empty() || !subject.empty())
        co_return fail(errc::invalid_argument,
                       "pass one subject that is not empty, or none");
      subject = to_utf8(value);
    }
  const auto outcome =
      co_await confirm_changes(bridges_of(call), bridge, subject);
  MUSTER_CO_TRY(outcome);
  co_return message_json(*outcome);
}

async<std::string> conflicts(context& call, const wire::Bridge& bridge) {
  const auto id = text_in(call, "id");
  co_return as_json(co_await list_conflicts(bridges_of(call), bridge, id));
}

async<std::string> settle(context& call, const wire::Bridge& bridge) {
  const auto id = text_in(call, "id");
  if (id.empty() != is_set(call, "all"))
    co_return fail(errc::invalid_argument, "pass either id or all=true");
  const bool applies = call.request.verb == http::method::post;
  const auto run = applies ? &apply_conflicts : &discard_conflicts;
  const auto count = co_await run(bridges_of(call), bridge, id);
  MUSTER_CO_TRY(count);
  co_return message_json(
      (applies ? "conflicts applied: " : "conflicts discarded: ")
      + std::to_string(*count));
}

async<std::string> remove(context& call, const wire::Bridge& bridge) {
  const removal_request request{is_set(call, "force"),
                                is_set(call, "consumersMoved"),
                                is_set(call, "abandon")};
  MUSTER_CO_TRY(co_await start_removal(bridges_of(call), bridge, request));
  co_return message_json("the bridge is being removed");
}

template <async<std::string> (*Run)(context&)>
constexpr common::route row(http::method verb, std::string_view pattern) {
  return {.verb = verb,
          .pattern = pattern,
          .needs = {common::scope::accounts,
                    verb == http::method::get ? common::action::read
                                              : common::action::write,
                    common::resource::fixed, "console/bridges"},
          .call = &frontend::json_handler<Run>,
          .body_bytes_max = request_bytes_max,
          .long_poll = true}; // they wait for the old system or the leader
}

using enum http::method;
constexpr common::route rows[] = {
    row<status>(get, "/v1/bridges/status"),
    row<add>(post, "/v1/bridges"),
    row<on_bridge<update>>(put, "/v1/bridges"),
    row<on_bridge<remove>>(del, "/v1/bridges"),
    row<on_bridge<verify>>(get, "/v1/bridges/verify"),
    row<on_bridge<cutover>>(post, "/v1/bridges/cutover"),
    row<on_bridge<confirm>>(post, "/v1/bridges/confirm"),
    row<on_bridge<conflicts>>(get, "/v1/bridges/conflicts"),
    row<on_bridge<settle>>(post, "/v1/bridges/conflicts/apply"),
    row<on_bridge<settle>>(del, "/v1/bridges/conflicts")};

constexpr std::string_view audited_params[] = {
    "name",    "dryRun", "scope", "undo",    "force",    "consumersMoved",
    "abandon", "id",     "all",   "subject", "newSystem"};

} // namespace bridge_routes
} // namespace

common::product routes_product(std::shared_ptr<const api_context> shared) {
  return {.name = "bridge",
          .context_path = "/muster",
          .routes = bridge_routes::rows,
          .parts = std::move(shared),
          .audit = {.params = bridge_routes::audited_params}};
}

} // namespace muster::bridge
