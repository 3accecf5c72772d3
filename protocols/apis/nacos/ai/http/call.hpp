#pragma once

#include <deque>

#include "protocols/apis/nacos/ai/registry.hpp"
#include "protocols/apis/nacos/http/calls.hpp"
#include "protocols/base/text/paging.hpp"

/// Helpers for the HTTP handlers of MCP servers, AI agents, prompts and skills.
namespace muster::nacos::ai {

/// One request, owned by `serve` and used on the request's thread. Its methods
/// throw `rejection`.
struct call {
  context& c;
  session s;

  /// Returns the trimmed parameter, or "" if it is absent.
  std::string_view get(std::string_view name) const;
  std::string_view required(std::string_view name) const;
  bool flag(std::string_view name, bool fallback) const;
  std::size_t number(std::string_view name, std::size_t fallback,
                     std::size_t least, std::size_t most) const;
};

using call_handler = awaitable<http::response> (*)(const call&);

/// Runs `handler` and converts a `rejection` to an error response.
awaitable<http::response> serve(context& c, call_handler handler);
template <call_handler Handler>
awaitable<http::response> served(context& c) {
  return serve(c, Handler);
}

http::response data_reply(const value& data);
/// An error with a code that only the AI routes have.
http::response coded_error(unsigned status, int code, std::string_view message,
                           std::string_view detail);
/// Reads the specifications of an MCP server from the form.
mcp::release release_in_form(const call& in);
/// Responds with the requested page of `all`.
http::response page_reply(const call& in, array all);
/// Returns the entries that the caller is allowed to read and that match the
/// `search` parameter and the one named by `parameter`.
awaitable<std::vector<entry>> search_entries(const call& in, const layout& kind,
                                             std::string_view parameter);

/// Owns routes and the path strings that they refer to.
struct route_table {
  /// Adds a route under `/v3/admin/ai` and `/v3/console/ai`. GET needs read
  /// permission, and all other methods need write permission.
  void add(http::method verb, std::string_view path, common::handler handler,
           std::string_view fixed_resource = {});
  /// Adds a route in the open scope, with the same permissions.
  void add_open(std::string_view path, common::handler handler,
                http::method verb = http::method::get);

  std::deque<std::string> paths;
  std::vector<common::route> rows;
};

void add_asset_routes(route_table& to);
void add_mcp_client_routes(route_table& to);
void add_mcp_draft_routes(route_table& to);
/// Returns the asset name in a request to this route. "" means any asset.
std::string asset_named(const common::route& row, const common::params& params);
/// Returns the `name` member of the JSON in the parameter `json`, or else the
/// parameter `otherwise`.
std::string name_within(const common::params& params, std::string_view json,
                        std::string_view otherwise);

} // namespace muster::nacos::ai
