#include "protocols/apis/conflux/graphql/routes.hpp"

#include <algorithm>
#include <array>
#include <functional>
#include <string>
#include <utility>

#include <boost/json/serialize.hpp>

#include "actors/core/base/ascii.hpp"
#include "actors/core/base/utf8.hpp"
#include "protocols/apis/conflux/graphql/plan.hpp"
#include "protocols/apis/conflux/http/responses.hpp"
#include "protocols/apis/conflux/operations/request_fields.hpp"
#include "protocols/apis/conflux/operations/views.hpp"
#include "protocols/apis/conflux/watch/subscription.hpp"
#include "protocols/base/async/offload.hpp"
#include "protocols/base/fields/lenient_fields.hpp"
#include "protocols/base/text/words.hpp"

/// Source: https://graphql.github.io/graphql-over-http/draft/
namespace muster::conflux {

namespace {
namespace graphql_api {

constexpr std::size_t body_bytes_max = std::size_t{4} << 20;
constexpr milliseconds field_timeout{5'000};

awaitable<result<api_response>> fetch_content(const call& by,
                                              json::object all) {
  auto name = extract::name_parts(all);
  auto labels = extract::labels(all);
  MUSTER_CO_TRY(name);
  MUSTER_CO_TRY(labels);
  const auto got = co_await fetch(by, std::move(*name), std::move(*labels));
  MUSTER_CO_TRY(got);
  auto out = view_of(got->version, got->config.id());
  out["version_id"] = got->version.id();
  out["rule"] = view_of(got->rule);
  add_content(out, got->version.content());
  co_return api_response{.body = std::move(out)};
}

operation* operation_of(std::string_view field) {
  using row = std::pair<std::string_view, operation*>;
  static constexpr std::array all{
      row{"fetch", fetch_content},
      row{"config", get_config},
      row{"configs", list_configs},
      row{"version", get_version},
      row{"versions", list_versions},
      row{"releases", get_releases},
      row{"resolve", resolve},
      row{"proposal", get_proposal},
      row{"proposals", list_proposals},
      row{"createConfig", create_config},
      row{"updateConfig", update_config},
      row{"deleteConfig", delete_config},
      row{"createVersion", create_version},
      row{"setReleases", put_releases},
      row{"publish", publish},
      row{"rollback", rollback},
      row{"approve", approve},
      row{"reject", reject},
      row{"cancel", cancel},
  };
  const auto* found = std::ranges::find(all, field, &row::first);
  return found != all.end() ? found->second : nullptr;
}

/// Operations take the four parts of a key.
result<void> split_key(json::object& given) {
  if (value_at(given, "key").is_null())
    return {};
  if (!value_at(given, "id").is_null())
    return fail(errc::invalid_argument, "specify either id or key, not both");
  const auto name = name_of_key(stringify(given["key"]));
  MUSTER_TRY(name);
  given.erase("key");
  given["tenant"] = name->tenant();
  given["app"] = name->app();
  given["env"] = name->env();
  given["name"] = name->name();
  return {};
}

void add_failure(graphql::response_builder& to, const graphql::field& root,
                 const error& why) {
  const bool is_open =
      why.code == errc::unknown || why.code == errc::deadline_exceeded;
  const auto code =
      ascii::upper(is_open ? "outcome_unknown" : to_string(why.code));
  to.add_failure(root, code, to_utf8(why.message));
}

void add_introspection(graphql::response_builder& to, graphql::field& root,
                       bool is_mutation) {
  if (root.declared->name == "__schema")
    to.add(root, graphql::described_schema());
  else if (root.declared->name == "__type")
    to.add(root, graphql::described_type(stringify(root.given["name"])));
  else
    to.add(root, is_mutation ? "Mutation" : "Query");
}

awaitable<json::object> carry_out(common::context& c, graphql::plan wanted) {
  graphql::response_builder out;
  auto meta = c.request.meta;
  const auto key = c.request.header("X-Idempotency-Key");
  std::size_t count = 0;
  for (auto& root : wanted.roots) {
    auto* does = operation_of(root.declared->name);
    if (out.is_full()) {
      out.add_failure(root, "RESOURCE_EXHAUSTED",
                      "the operation was not executed because the response is "
                      "already too large");
    } else if (does == nullptr) {
      std::function<void()> describe = [&] {
        add_introspection(out, root, wanted.is_mutation);
      };
      const auto ran = co_await common::offload(std::move(describe));
      if (!ran)
        add_failure(out, root, ran.error());
    } else if (const auto named = split_key(root.given); !named) {
      add_failure(out, root, named.error());
    } else {
      meta.deadline = c.node.time().steady() + field_timeout;
      bool is_checked = false;
      call by{c.node,           api_context_of(c), meta,
              c.request.caller, std::string(key),  &is_checked};
      by.client_ip = c.request.source_ip();
      // Each mutation needs its own idempotency key.
      if (!key.empty() && count++ != 0)
        by.idempotency_key += "#" + std::to_string(count);
      const auto done = co_await does(by, std::move(root.given));
      if (!done)
        add_failure(out, root, done.error());
      else if (const auto checked = by.require_checked(root.declared->name);
               !checked)
        add_failure(out, root, checked.error());
      else
        out.add(root, done->body);
    }
  }
  co_return out.finish();
}

http::response refuse_with(unsigned status, const graphql::fault& why) {
  json::object out;
  out["errors"].emplace_array().push_back(graphql::error_of(why));
  return respond(status, std::move(out));
}

http::response refuse(const common::refusal& why,
                      const http::request& /*request*/) {
  return refuse_with(common::status_of(why.kind), {to_utf8(why.detail)});
}

bool has_type(const http::request& request, std::string_view wanted) {
  const auto type = request.header("Content-Type");
  return common::same_letters(common::trim(type.substr(0, type.find(';'))),
                              wanted);
}

std::expected<graphql::plan, graphql::fault>
plan_of(const http::request& request) {
  const auto bad = [](std::string why) {
    return std::unexpected(graphql::fault{std::move(why)});
  };
  json::object given;
  if (request.verb != http::method::post) {
    add_target(request, given);
  } else if (has_type(request, "application/graphql")) {
    add_target(request, given);
    given["query"] = request.body;
  } else if (auto read = request_fields_of(request)) {
    given = std::move(*read);
  } else {
    return bad(read.error().message);
  }
  auto variables = std::move(given["variables"]);
  if (const auto* text = variables.if_string()) {
    auto read = read_json(common::blank(*text) ? "{}" : text->subview());
    if (!read)
      return bad("'variables' is not valid JSON");
    variables = std::move(*read);
  }
  if (variables.is_null())
    variables.emplace_object();
  const auto name = std::move(given["operationName"]);
  const auto* query = given["query"].if_string();
  if (query == nullptr || !variables.is_object()
      || !(name.is_null() || name.is_string()))
    return bad("a request must have the string 'query', and can have the "
               "object 'variables' and the string 'operationName'");
  return graphql::make_plan(*query, stringify(name), variables.get_object());
}

awaitable<http::response> serve_graphql(common::context& c) {
  const bool is_post = c.request.verb == http::method::post;
  // Cross-origin pages can send the other types without a preflight request.
  if (is_post && !has_type(c.request, "application/json")
      && !has_type(c.request, "application/graphql"))
    co_return refuse_with(
        415, {"Content-Type must be application/json or application/graphql"});
  std::expected<graphql::plan, graphql::fault> wanted;
  std::function<void()> parse = [&] { wanted = plan_of(c.request); };
  const auto ran = co_await common::offload_if_large(c.request.body.size(),
                                                     std::move(parse));
  if (!ran)
    co_return refuse_with(503, {ran.error().message});
  if (!wanted)
    co_return refuse_with(400, wanted.error());
  if (wanted->is_mutation && !is_post) {
    auto out = refuse_with(405, {"mutations must be sent with POST"});
    out.headers.emplace_back("Allow", "POST");
    co_return out;
  }
  auto done = co_await carry_out(c, std::move(*wanted));
  co_return respond(200, std::move(done));
}

awaitable<http::response> serve_schema(common::context& /*request*/) {
  co_return http::reply(200, "text/plain; charset=utf-8",
                        std::string(graphql::schema_text()));
}

/// Each field of a request is authorized and audited separately.
constexpr std::array rows{
    common::route{
        http::method::get, "/api/v1/graphql", any_account, {}, &serve_graphql},
    common::route{http::method::post,
                  "/api/v1/graphql",
                  any_account,
                  {},
                  &serve_graphql,
                  body_bytes_max},
    common::route{http::method::get,
                  "/api/v1/graphql/schema",
                  any_account,
                  {},
                  &serve_schema},
};

} // namespace graphql_api
} // namespace

common::product graphql_product(std::shared_ptr<const api_context> shared) {
  auto out = product_of("", graphql_api::rows, std::move(shared));
  out.refuse = &graphql_api::refuse;
  return out;
}

} // namespace muster::conflux
