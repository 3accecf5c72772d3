#include "protocols/apis/xds/server/rule_routes.hpp"

#include <functional>
#include <string>
#include <utility>
#include <vector>

#include "actors/core/accounts/resource_name.hpp"
#include "actors/core/base/split.hpp"
#include "protocols/apis/xds/mapping/explanation.hpp"
#include "protocols/apis/xds/mapping/rule_check.hpp"
#include "protocols/apis/xds/rules/istio_rules.hpp"
#include "protocols/apis/xds/server/hub.hpp"
#include "protocols/base/async/offload.hpp"
#include "protocols/base/text/json_out.hpp"
#include "protocols/frontend/routing/json_handler.hpp"

namespace muster::xds {

using boost::asio::awaitable;

namespace {
namespace rule_api {

using common::json_out;
using common::refusal_kind;

constexpr std::size_t example_bytes_max = std::size_t{64} << 10U;

http::response refuse(const common::context& c, refusal_kind kind,
                      std::string detail) {
  return common::plain_refusal(
      {.kind = kind, .detail = std::move(detail), .allow = {}}, c.request);
}

std::vector<std::string> values_of(const common::context& c,
                                   std::string_view wanted) {
  std::vector<std::string> out;
  for (const auto& [name, value] : c.request.params().all())
    if (name == wanted)
      out.emplace_back(value);
  return out;
}

/// Runs `write` on a worker, because its time depends on the registry.
awaitable<http::response>
respond(common::context& c,
        std::function<void(const snapshot_ptr&, json_out&)> write) {
  const auto snapshot = c.dependencies<api_context>().streams->latest();
  if (!snapshot)
    co_return refuse(c, refusal_kind::busy,
                     "this node has not loaded its services and rules yet");
  std::string json;
  std::function<void()> work = [&] {
    json_out to(json);
    write(snapshot, to.object());
    to.end();
  };
  if (const auto ran = co_await common::offload(std::move(work)); !ran)
    co_return refuse(c, refusal_kind::busy, ran.error().message);
  co_return frontend::json_response(std::move(json));
}

void write_explanation(const explanation& found, json_out& to) {
  to.member("service", found.service);
  to.key("steps").values(found.steps);
  to.key("destinations").array();
  for (const auto& one : found.destinations)
    to.object()
        .member("cluster", one.cluster)
        .member("share", percent_of(one.share))
        .member("instances", one.instances)
        .member("healthy", one.healthy_instances)
        .end();
  to.end();
}

} // namespace rule_api
} // namespace

awaitable<http::response> check_rule(common::context& c) {
  using namespace rule_api;
  const auto& params = c.request.params();
  const auto given = params.get("namespaceId");
  const auto space = given.empty() ? public_namespace : given;
  const auto data_id = params.get("dataId");
  const auto content = params.get("content");
  if (data_id.empty() || content.empty())
    co_return refuse(c, refusal_kind::malformed,
                     "dataId and content must not be empty");
  const auto resource =
      accounts::resource_name("config", {space, rule_group, data_id});
  if (!c.request.caller.may(common::action::write, resource))
    co_return refuse(c, refusal_kind::forbidden,
                     "checking a rule needs the permission to write "
                         + resource);
  const auto write = [&](const snapshot_ptr& snapshot, json_out& to) {
    const auto found = check_rule_config(*snapshot, space, data_id, content);
    to.member("valid", found.errors.empty());
    to.key("errors").values(found.errors);
    to.key("warnings").values(found.warnings);
    to.key("notes").values(found.notes);
    to.key("services").values(found.services);
  };
  co_return co_await respond(c, write);
}

awaitable<http::response> explain_request(common::context& c) {
  using namespace rule_api;
  if (c.request.body.size() + c.request.query.size() > example_bytes_max)
    co_return refuse(c, refusal_kind::body_too_large,
                     "the request is larger than 64 KiB");
  const auto& params = c.request.params();
  const auto example = parse_example(params.get("url"), params.get("method"),
                                     values_of(c, "header"));
  if (!example)
    co_return refuse(c, refusal_kind::malformed, example.error().message);
  auto scope = std::make_shared<client_scope>();
  scope->caller = c.request.caller.who;
  scope->kind = example->kind;
  scope->space = params.get("namespaceId");
  for (const auto& label : values_of(c, "label")) {
    std::string_view value = label;
    const std::string key(take_until(value, '='));
    scope->labels[key] = value;
  }
  const auto write = [&](const snapshot_ptr& snapshot, json_out& to) {
    write_explanation(explain(snapshot, scope, *example), to);
  };
  co_return co_await respond(c, write);
}

} // namespace muster::xds
