#include "protocols/apis/nacos/ai/http/routes.hpp"

#include <limits>
#include <set>

#include <boost/json/serialize.hpp>

#include "actors/core/base/base64.hpp"
#include "protocols/apis/nacos/ai/http/call.hpp"
#include "protocols/apis/nacos/codec/names.hpp"
#include "protocols/apis/nacos/http/read.hpp"
#include "protocols/apis/nacos/http/routes.hpp"

/// MCP servers and agents over HTTP, and the tables of all AI routes.
namespace muster::nacos::ai {

namespace {

using http::method;
using response = awaitable<http::response>;

constexpr std::size_t number_max = std::numeric_limits<std::int32_t>::max();
constexpr std::size_t page_rows_max = 1000;
constexpr std::size_t official_rows_max = 100;

// -- errors -------------------------------------------------------------------

api_error error_of(const rejection& why) {
  const auto& text = why.cause.message;
  if (why.kind == fault::missing)
    return {400, wire_code::parameter_missing, text};
  if (why.kind == fault::conflict)
    return {409, wire_code::resource_conflict, text};
  return to_api_error(why.cause);
}

http::response rejected(const context& c, const rejection& why) {
  const auto not_found = [&why](int code, std::string_view message) {
    return coded_error(404, code, message, why.cause.message);
  };
  switch (why.kind) {
  case fault::no_server:
    return not_found(50000, "MCP server not found");
  case fault::no_server_version:
    return not_found(50001, "MCP server version not found");
  case fault::no_agent:
    return not_found(50100, "Agent not found");
  case fault::no_agent_version:
    return not_found(50101, "Agent version not found");
  default:
    return error_reply(family::envelope, c.request, error_of(why));
  }
}

bool is_official(const common::route& row) {
  return row.pattern.starts_with("/v0");
}

http::response official_reply(const object& body, unsigned status = 200) {
  auto out = http::reply(status, json_type, serialize(body));
  out.headers.emplace_back("Access-Control-Allow-Origin", "*");
  return out;
}

http::response official_error(const rejection& why) {
  const auto status = error_of(why).status;
  object body;
  body["error"] = status == 404 ? "Server not found" : why.cause.message;
  return official_reply(body, status);
}

// -- MCP servers --------------------------------------------------------------

void require_id_or_name(const call& in) {
  if (in.get("mcpId").empty() && in.get("mcpName").empty())
    reject(fault::missing, "Required parameter 'mcpId' or 'mcpName' type "
                           "String at lease one is not present");
}

mcp::release read_release(const call& in) {
  auto out = release_in_form(in);
  if (!mcp::is_local(out.spec))
    in.required("endpointSpecification");
  out.as_latest = in.flag("latest", true);
  out.replaces_endpoints = in.flag("overrideExisting", false);
  return out;
}

response list_servers(const call& in) {
  auto found = co_await search_entries(in, mcp::stored_as, "mcpName");
  array rows;
  for (auto& one : found)
    rows.push_back(mcp::summary(std::move(one.index), in.s.space));
  co_return page_reply(in, std::move(rows));
}

response get_server(const call& in) {
  require_id_or_name(in);
  auto shown = co_await server_detail(in.s, in.get("mcpId"), in.get("mcpName"),
                                      in.get("version"));
  co_return data_reply(std::move(shown));
}

response write_server(const call& in) {
  const bool is_new = in.c.request.verb == method::post;
  const auto mode = is_new ? pb::AiPut::CREATE : pb::AiPut::UPDATE;
  auto given = read_release(in);
  const auto id = co_await put_server(in.s, std::move(given), mode);
  co_return data_reply(is_new ? id.c_str() : "ok");
}

response delete_server(const call& in) {
  require_id_or_name(in);
  co_await remove_server(in.s, in.get("mcpId"), in.get("mcpName"),
                         in.get("version"));
  co_return data_reply("ok");
}

// -- agents -------------------------------------------------------------------

response list_agents(const call& in) {
  auto found = co_await search_entries(in, agent::stored_as, "agentName");
  array rows;
  for (auto& one : found)
    rows.push_back(std::move(one.index));
  co_return page_reply(in, std::move(rows));
}

response list_agent_versions(const call& in) {
  const auto name = in.required("agentName");
  const auto found = co_await open_agent(in.s, name);
  co_return data_reply(array_in(found.index, "versionDetails"));
}

response get_agent(const call& in) {
  const auto name = in.required("agentName");
  auto shown = co_await agent_detail(in.s, name, in.get("version"),
                                     in.get("registrationType"));
  co_return data_reply(std::move(shown));
}

response write_agent(const call& in) {
  const auto mode =
      in.c.request.verb == method::post ? pb::AiPut::CREATE : pb::AiPut::UPDATE;
  agent::release given;
  given.card = parse_object(in.required("agentCard"), "agentCard");
  given.registration = agent::registration_of(in.get("registrationType"));
  given.as_latest = in.flag("setAsLatest", false);
  co_await put_agent(in.s, std::move(given), mode);
  co_return data_reply("ok");
}

response delete_agent(const call& in) {
  const auto name = in.required("agentName");
  co_await remove_agent(in.s, name, in.get("version"));
  co_return data_reply("ok");
}

// -- the official registry's read API -----------------------------------------

struct offered {
  session at;
  entry server;
};

/// One version in a list.
struct listed {
  std::string place; ///< the sort key and cursor
  std::string version;
  const offered* of;
};

bool is_v01(const call& in) {
  return in.c.row->pattern.starts_with("/v0.1/");
}

/// Returns the requested namespace, or else all namespaces that have configs.
awaitable<std::set<std::string>> spaces_of(const call& in) {
  std::set<std::string> out;
  out.insert(in.s.space);
  if (!in.get("namespaceId").empty())
    co_return out;
  pb::Query what;
  what.set_config_counts(true);
  auto got = co_await common::ask_partitions(in.s.by, std::move(what));
  const auto answers = answered(std::move(got));
  for (const auto& one : answers)
    for (const auto& row : one.what->config_counts().rows())
      out.insert(row.space());
  co_return out;
}

/// Returns the name that an exact search asks for, or "".
std::string_view exact_name(const call& in) {
  return in.get("searchMode") == "accurate" ? in.get("serverName") : "";
}

/// Returns the servers with that name or id. If it is empty, returns those with
/// the searched name, or else all servers.
awaitable<std::vector<entry>> servers_matching(const session& at,
                                               std::string_view named,
                                               std::string_view searched) {
  if (named.empty() && searched.empty())
    co_return co_await list_entries(at, mcp::stored_as);
  if (named.empty())
    co_return co_await entries_named(at, mcp::stored_as, searched);
  auto found = co_await entries_named(at, mcp::stored_as, named);
  auto by_id = co_await find_server(at, named, {});
  if (!by_id.index.empty())
    found.push_back(std::move(by_id));
  co_return found;
}

/// Enabled servers that the caller may read; only the first of that name or id
/// if one is given.
awaitable<std::vector<offered>> offered_servers(const call& in,
                                                std::string_view named) {
  const auto spaces = co_await spaces_of(in);
  std::vector<offered> out;
  auto at = in.s;
  for (const auto& space : spaces) {
    at.space = space;
    auto found = co_await servers_matching(at, named, exact_name(in));
    for (auto& one : found)
      if ((named.empty() || out.empty()) && flag_in(one.index, "enabled", true)
          && at.may_read(one.name()))
        out.push_back({at, std::move(one)});
  }
  if (out.empty() && !named.empty())
    reject(fault::no_server, {});
  co_return out;
}

/// Returns the time truncated to seconds, a format that sorts as text.
std::string_view updated_since(const call& in) {
  constexpr std::string_view form = "0000-00-00T00:00:00";
  const auto sent = in.get("updated_since");
  const auto fits = [](char c, char wanted) {
    return wanted == '0' ? c >= '0' && c <= '9' : c == wanted;
  };
  const auto seconds = sent.substr(0, form.size());
  const bool is_utc = sent.ends_with('Z') || sent.ends_with("+00:00");
  if (!sent.empty() && !(is_utc && std::ranges::equal(seconds, form, fits)))
    reject(fault::invalid, "`updated_since` must be like 2026-01-31T10:00:00Z");
  return seconds;
}

bool is_searched(const call& in, const std::string& name) {
  if (!exact_name(in).empty())
    return name == exact_name(in);
  return matches_name_pattern(name, in.get("serverName"))
         && matches_name_pattern(name, in.get("search"));
}

std::vector<listed> versions_listed(const call& in,
                                    const std::vector<offered>& all) {
  auto wanted = in.get("version");
  if (wanted.empty() && !is_v01(in))
    wanted = "latest";
  const auto since = updated_since(in);
  std::vector<listed> out;
  for (const auto& one : all) {
    const auto& index = one.server.index;
    if (!is_searched(in, one.server.name()))
      continue;
    const auto only = wanted == "latest"
                          ? text_in(index, "latestPublishedVersion")
                          : std::string(wanted);
    for (const auto& row : array_in(index, "versionDetails")) {
      const auto version = text_in(object_of(row), "version");
      const auto date = text_in(object_of(row), "release_date");
      if ((only.empty() || only == version) && (date.empty() || date >= since))
        out.push_back({one.at.space + ' ' + one.server.name() + ' ' + version,
                       version, &one});
    }
  }
  std::ranges::sort(out, {}, &listed::place);
  return out;
}

common::page_range window_of(const call& in, const std::vector<listed>& all,
                             std::size_t usual_rows) {
  const auto after = decode(base64::url, in.get("cursor"));
  if (!after)
    reject(fault::invalid,
           "invalid `cursor`; use the value from the previous page");
  const auto behind = static_cast<std::size_t>(
      std::ranges::upper_bound(all, *after, {}, &listed::place) - all.begin());
  const auto begin =
      std::min(all.size(), behind + in.number("offset", 0, 0, number_max));
  const auto rows = in.number("limit", usual_rows, 1, official_rows_max);
  return {begin, std::min(all.size(), begin + rows)};
}

object official_form(const call& in, const object& shown) {
  return is_v01(in) ? mcp::official_v01(shown) : mcp::official_v0(shown);
}

response list_official(const call& in) {
  const auto named = in.c.request.path_value("name");
  const auto servers = co_await offered_servers(in, named);
  const auto all = versions_listed(in, servers);
  const auto window = window_of(in, all, named.empty() ? 30 : versions_max);
  const auto hosts = hosts_at(in.c.node, true);
  array rows;
  for (auto i = window.begin; i < window.end; ++i) {
    const auto& of = *all[i].of;
    auto spec = co_await server_spec(of.at, of.server, all[i].version);
    if (!spec.empty()) // otherwise it was deleted after the listing
      rows.push_back(
          official_form(in, mcp::detail(of.server.index, std::move(spec),
                                        of.at.space, hosts)));
  }
  object out;
  object_at(out, "metadata")["count"] = rows.size();
  if (window.end < all.size())
    object_at(out, "metadata")[is_v01(in) ? "nextCursor" : "next_cursor"] =
        encode(base64::url, all[window.end - 1].place);
  if (!is_v01(in))
    out["total_count"] = all.size();
  out["servers"] = std::move(rows);
  co_return official_reply(out);
}

response get_official(const call& in) {
  const auto& request = in.c.request;
  auto version = is_v01(in) ? request.path_value("version") : in.get("version");
  if (version == "latest")
    version = {};
  const auto found = co_await offered_servers(in, request.path_value("name"));
  const auto& one = found.front();
  const auto shown =
      co_await server_detail(one.at, one.server.stem, "", version, true);
  if (in.c.row->pattern.ends_with("/tools"))
    co_return official_reply(object_in(shown, "toolSpec"));
  co_return official_reply(official_form(in, shown));
}

/// A node that cannot serve rejects the request before this handler runs.
response tell_alive(context& c) {
  object out;
  out["status"] = "ok";
  out["version"] = c.node.facts().version;
  co_return official_reply(out);
}

// -- tables -------------------------------------------------------------------

bool takes_specification(const common::route& row) {
  return row.pattern.ends_with("/mcp") || row.pattern.ends_with("/mcp/draft");
}

/// The handlers check the permission again for each entry that they find.
std::string entry_named(const common::route& row,
                        const http::request& request) {
  const auto& params = request.params();
  const bool is_sent = row.verb == method::post || row.verb == method::put;
  if (is_official(row))
    return std::string(request.path_value("name"));
  if (row.pattern.contains("/ai/mcp"))
    return is_sent && takes_specification(row)
               ? name_within(params, "serverSpecification", "mcpName")
               : std::string(trim(params.get("mcpName")));
  if (row.pattern.contains("/ai/a2a"))
    return is_sent ? name_within(params, "agentCard", "agentName")
                   : std::string(trim(params.get("agentName")));
  return asset_named(row, params);
}

std::vector<std::string> name_resources(const common::route& row,
                                        const http::request& request) {
  return {resource_of(request.params().get("namespaceId"),
                      entry_named(row, request))};
}

route_table nacos_rows() {
  route_table out;
  out.add(method::get, "/mcp/list", served<list_servers>);
  out.add(method::get, "/mcp", served<get_server>);
  out.add(method::post, "/mcp", served<write_server>);
  out.add(method::put, "/mcp", served<write_server>);
  out.add(method::del, "/mcp", served<delete_server>);
  out.add(method::get, "/a2a/list", served<list_agents>);
  out.add(method::get, "/a2a/version/list", served<list_agent_versions>);
  out.add(method::get, "/a2a", served<get_agent>);
  out.add(method::post, "/a2a", served<write_agent>);
  out.add(method::put, "/a2a", served<write_agent>);
  out.add(method::del, "/a2a", served<delete_agent>);
  out.add_open("/v3/client/ai/mcp", served<get_server>);
  add_mcp_client_routes(out);
  add_mcp_draft_routes(out);
  add_asset_routes(out);
  return out;
}

route_table official_rows() {
  route_table out;
  for (const auto* path :
       {"/v0/servers", "/v0.1/servers", "/v0.1/servers/{name}/versions"})
    out.add_open(path, served<list_official>);
  for (const auto* path : {"/v0/servers/{name}", "/v0/servers/{name}/tools",
                           "/v0.1/servers/{name}/versions/{version}"})
    out.add_open(path, served<get_official>);
  for (const auto* path : {"/v0/ping", "/v0/health"})
    out.rows.push_back({.verb = method::get,
                        .pattern = path,
                        .needs = common::always_public,
                        .call = tell_alive,
                        .traits = common::route_trait::probe});
  out.rows.push_back({.verb = method::get,
                      .pattern = "/v0/version",
                      .needs = common::public_unless_strict,
                      .call = tell_alive});
  return out;
}

} // namespace

std::string_view call::get(std::string_view name) const {
  return trim(c.request.params().get(name));
}

std::string_view call::required(std::string_view name) const {
  if (get(name).empty())
    reject(fault::missing, missing_form(name).text);
  return get(name);
}

bool call::flag(std::string_view name, bool fallback) const {
  return get(name).empty() ? fallback : truth(get(name));
}

std::size_t call::number(std::string_view name, std::size_t fallback,
                         std::size_t least, std::size_t most) const {
  if (get(name).empty())
    return fallback;
  const auto sent = parse_number<std::size_t>(get(name));
  if (!sent || *sent < least || *sent > most)
    reject(fault::invalid, in_backticks(name) + " must be between "
                               + std::to_string(least) + " and "
                               + std::to_string(most));
  return *sent;
}

response serve(context& c, call_handler handler) {
  try {
    auto space = checked_space(c.request.params().get("namespaceId"));
    const call in{
        c,
        {scope_of(c), parts_of(c).rules, c.request.caller, std::move(space)}};
    co_return co_await handler(in);
  } catch (const rejection& why) {
    if (is_official(*c.row))
      co_return official_error(why);
    co_return rejected(c, why);
  }
}

http::response data_reply(const value& data) {
  return envelope(serialize(data));
}

http::response coded_error(unsigned status, int code, std::string_view message,
                           std::string_view detail) {
  const object body{{"code", code}, {"message", message}, {"data", detail}};
  return http::reply(status, json_type, serialize(body));
}

mcp::release release_in_form(const call& in) {
  constexpr std::string_view what = "serverSpecification or toolSpecification";
  if (in.get("serverSpecification").empty())
    reject(fault::missing,
           missing_form("serverSpecification", "McpServerBasicInfo").text);
  mcp::release out;
  out.spec = parse_object(in.get("serverSpecification"), what);
  if (text_in(out.spec, "name").empty())
    out.spec["name"] = in.get("mcpName");
  if (const auto tools = in.get("toolSpecification"); !tools.empty())
    out.tools = parse_object(tools, what);
  if (const auto sent = in.get("resourceSpecification");
      !sent.empty() && sent != "null")
    out.resources = parse_object(sent, "resourceSpecification");
  if (const auto sent = in.get("endpointSpecification");
      !sent.empty() && !mcp::is_local(out.spec))
    out.endpoint = parse_object(sent, "endpointSpecification");
  return out;
}

http::response page_reply(const call& in, array all) {
  const page wanted{
      in.number("pageNo", 1, 1, number_max),
      std::min(in.number("pageSize", 100, 1, number_max), page_rows_max)};
  object out{{"totalCount", all.size()},
             {"pageNumber", wanted.number},
             {"pagesAvailable", (all.size() + wanted.size - 1) / wanted.size}};
  auto& items = array_at(out, "pageItems");
  const auto [begin, end] = common::range_of(wanted, all.size());
  for (auto i = begin; i < end; ++i)
    items.push_back(std::move(all[i]));
  return data_reply(std::move(out));
}

awaitable<std::vector<entry>> search_entries(const call& in, const layout& kind,
                                             std::string_view parameter) {
  const auto how = in.get("search");
  const bool is_exact = same_letters(how, "accurate");
  if (!how.empty() && !is_exact && !same_letters(how, "blur"))
    reject(fault::invalid,
           "Request parameter `search` should be `accurate` or `blur`.");
  const auto wanted = in.get(parameter);
  std::vector<entry> all;
  if (is_exact && !wanted.empty())
    all = co_await entries_named(in.s, kind, wanted);
  else
    all = co_await list_entries(in.s, kind);
  std::erase_if(all, [&](const entry& one) {
    const auto name = one.name();
    return !matches_name_pattern(name, wanted) || !in.s.may_read(name)
           || !is_visible(in.s, one);
  });
  co_return all;
}

std::string name_within(const common::params& params, std::string_view json,
                        std::string_view otherwise) {
  const auto parsed = common::parse_json(trim(params.get(json)));
  const auto* name = parsed ? (*parsed)->find("name") : nullptr;
  return std::string(name && !name->text().empty()
                         ? name->text()
                         : trim(params.get(otherwise)));
}

void route_table::add(method verb, std::string_view path,
                      common::handler handler,
                      std::string_view fixed_resource) {
  using common::scope;
  const auto what =
      verb == method::get ? access::action::read : access::action::write;
  const auto of = fixed_resource.empty() ? common::resource::config
                                         : common::resource::fixed;
  for (const auto where : {scope::admin, scope::console}) {
    auto& whole = paths.emplace_back(where == scope::admin ? "/v3/admin/ai"
                                                           : "/v3/console/ai");
    rows.push_back(
        {.verb = verb,
         .pattern = whole.append(path),
         .needs = {where, what, of, fixed_resource},
         .call = handler,
         .body_bytes_max = verb == method::get ? 0 : change_bytes_max});
  }
}

void route_table::add_open(std::string_view path, common::handler handler,
                           method verb) {
  const auto what =
      verb == method::get ? access::action::read : access::action::write;
  rows.push_back(
      {.verb = verb,
       .pattern = paths.emplace_back(path),
       .needs = {common::scope::open, what, common::resource::config},
       .call = handler,
       .body_bytes_max = verb == method::get ? 0 : change_bytes_max});
}

} // namespace muster::nacos::ai

namespace muster::nacos {

common::product ai_product(std::shared_ptr<const http_parts> deps,
                           std::string context_path) {
  static const auto table = ai::nacos_rows();
  auto out =
      product_beside(table.rows, std::move(deps), std::move(context_path));
  out.name_resources = &ai::name_resources;
  return out;
}

common::product mcp_registry_product() {
  static const auto table = ai::official_rows();
  auto out = product_beside(table.rows, nullptr, {});
  out.name_resources = &ai::name_resources;
  out.paths.slashes_in_values = true; // io.github.someone%2Fserver
  return out;
}

} // namespace muster::nacos
