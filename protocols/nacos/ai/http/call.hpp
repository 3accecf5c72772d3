#pragma once

#include <deque>

#include "protocols/common/text/paging.hpp"
#include "protocols/nacos/ai/registry.hpp"
#include "protocols/nacos/http/calls.hpp"

/// What the HTTP handlers of the AI registries share.
namespace muster::nacos::ai {

/// One request. Its members throw `rejection`.
struct call {
  context& c;
  session s;

  /// Trimmed; empty if it is absent.
  std::string_view get(std::string_view name) const;
  std::string_view required(std::string_view name) const;
  bool flag(std::string_view name, bool fallback) const;
  std::size_t number(std::string_view name, std::size_t fallback,
                     std::size_t least, std::size_t most) const;
};

using call_handler = awaitable<http::response> (*)(const call&);

/// Answers rejections, too.
awaitable<http::response> serve(context& c, call_handler handler);
template <call_handler Handler>
awaitable<http::response> served(context& c) {
  return serve(c, Handler);
}

http::response data_reply(const value& data);
/// The page of them that the request asks for.
http::response page_reply(const call& in, array all);
/// Those that the caller may read, and that fit `search` and that parameter.
awaitable<std::vector<entry>> search_entries(const call& in, const layout& kind,
                                             std::string_view parameter);

/// Rows, and the paths that they point to.
struct route_table {
  /// Below `/v3/admin/ai` and `/v3/console/ai`. GET reads, all else writes.
  void add(http::method verb, std::string_view path, common::handler handler,
           std::string_view fixed_resource = {});
  /// A GET of the open scope.
  void add_open(std::string_view path, common::handler handler);

  std::deque<std::string> paths;
  std::vector<common::route> rows;
};

void add_asset_routes(route_table& to);
/// The asset that a request to that row is about; empty: any.
std::string asset_named(const common::route& row, const common::params& params);
/// The `name` in the JSON of that parameter, or else the other parameter.
std::string name_within(const common::params& params, std::string_view json,
                        std::string_view otherwise);

} // namespace muster::nacos::ai
