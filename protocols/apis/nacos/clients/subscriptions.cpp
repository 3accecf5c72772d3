#include "protocols/apis/nacos/clients/subscriptions.hpp"

#include <algorithm>
#include <compare>
#include <cstddef>
#include <map>
#include <set>
#include <string_view>
#include <unordered_map>
#include <utility>
#include <vector>

#include "actors/core/catalog/check_warnings.hpp"
#include "protocols/apis/nacos/clients/survey.hpp"
#include "protocols/apis/nacos/codec/names.hpp"
#include "protocols/apis/nacos/codec/resource_name.hpp"
#include "protocols/apis/nacos/http/read.hpp"
#include "protocols/base/text/json_out.hpp"
#include "protocols/frontend/store/census.hpp"

namespace muster::nacos::clients {

namespace {
namespace subscription_graph {

using common::json_out;

constexpr std::size_t rows_max = 500;
/// An address with more services than this does not identify a subscriber.
constexpr std::size_t per_address_max = 4;
/// A connection with more services is a sync tool or a gateway, and would
/// multiply the rows.
constexpr std::size_t per_connection_max = 32;

/// A service, or with an empty group an application that registered none.
struct party {
  std::string_view group, name;
  auto operator<=>(const party&) const = default;
};

struct health {
  std::size_t instances = 0, available = 0, warnings = 0;
  bool is_degraded() const {
    return available < instances || instances == 0 || warnings > 0;
  }
};

struct link {
  std::size_t clients = 0;
  /// False if the subscriber was identified only by its address.
  bool is_certain = false;
};

using link_map = std::map<std::pair<party, party>, link>;

/// The services that subscribers have registered. It refers to the strings of
/// the views and the watchers, which must outlive it.
class registry {
public:
  registry(const std::vector<naming::service_view_ptr>& views,
           const pb::Watchers& watchers, const api::catalog_ptr& stored) {
    for (const auto& one : watchers.all()) {
      by_connection_[one.client_id()];
      by_address_[one.ip()];
    }
    for (const auto& view : views)
      add(*view, stored);
  }

  health health_of(const party& service) const {
    const auto found = health_.find(service);
    return found == health_.end() ? health{} : found->second;
  }

  /// Returns what a subscriber stands for, and whether that is certain.
  std::pair<std::set<party>, bool> identify(const pb::Watcher& one) const {
    const auto& own = by_connection_.at(one.client_id());
    if (!own.empty() && own.size() <= per_connection_max)
      return {own, true};
    const auto& near = by_address_.at(one.ip());
    if (const auto named = std::ranges::find(near, one.app(), &party::name);
        named != near.end())
      return {{*named}, false};
    if (!near.empty() && near.size() <= per_address_max)
      return {near, false};
    // The SDKs send one of these if the application has no name.
    const bool has_name =
        !one.app().empty() && one.app() != "unknown" && one.app() != "-";
    return {{party{{}, has_name ? one.app() : one.ip()}}, true};
  }

private:
  using index = std::unordered_map<std::string_view, std::set<party>>;

  void add(const naming::service_view& view, const api::catalog_ptr& stored) {
    const party service{view.key.group, view.key.service};
    auto& counts = health_[service];
    counts.warnings = catalog::check_warnings(stored, view).count();
    for (const auto& host : naming::select(view, {{}, false, true}).hosts) {
      ++counts.instances;
      counts.available += host->shown->healthy && host->shown->enabled ? 1 : 0;
      if (const auto at = by_connection_.find(host->client_id);
          at != by_connection_.end())
        at->second.insert(service);
      if (const auto at = by_address_.find(host->shown->ip);
          at != by_address_.end())
        at->second.insert(service);
    }
  }

  std::map<party, health> health_;
  index by_connection_, by_address_;
};

link_map links_of(const context& c, std::string_view space,
                  const pb::Watchers& watchers, const registry& known) {
  const auto search = trim(c.request.params().get("search"));
  link_map all;
  for (const auto& one : watchers.all()) {
    const auto [sources, is_certain] = known.identify(one);
    for (const auto& watch : one.watches()) {
      const auto key = key_of(watch.name());
      if (key.space != space
          || !is_readable(c.request.caller, naming_type, key))
        continue;
      const party to{key.group, key.name};
      for (const auto& from : sources) {
        // Spring Cloud subscribes every application to itself.
        if (from == to
            || (!from.name.contains(search) && !to.name.contains(search)))
          continue;
        auto& found = all[{from, to}];
        ++found.clients;
        found.is_certain |= is_certain;
      }
    }
  }
  return all;
}

void write_party(json_out& out, const party& one, const registry& known) {
  out.object().member("name", one.name);
  if (!one.group.empty()) {
    const auto counts = known.health_of(one);
    out.member("groupName", one.group)
        .member("ipCount", counts.instances)
        .member("availableCount", counts.available)
        .member("warningCount", counts.warnings);
  }
  out.end();
}

/// Subscriptions to degraded services come first, so that the limit keeps them.
std::string to_json(const link_map& all, const registry& known) {
  std::vector<const link_map::value_type*> rows;
  rows.reserve(all.size());
  for (const auto& row : all)
    rows.push_back(&row);
  std::ranges::stable_partition(rows, [&known](const auto* row) {
    return known.health_of(row->first.second).is_degraded();
  });
  rows.resize(std::min(rows.size(), rows_max));
  std::string body;
  json_out out(body);
  out.object().member("totalCount", all.size());
  out.key("subscriptions").array();
  for (const auto* row : rows) {
    write_party(out.object().key("from"), row->first.first, known);
    write_party(out.key("to"), row->first.second, known);
    out.member("clients", row->second.clients)
        .member("byAddress", !row->second.is_certain)
        .end();
  }
  out.end().end();
  return body;
}

} // namespace subscription_graph
} // namespace

awaitable<or_error<std::string>> subscriptions(context& c) {
  namespace graph = subscription_graph;
  const std::string space(
      space_or_public(c.request.params().get("namespaceId")));
  pb::WatchersAsked asked;
  asked.mutable_service();
  const auto watchers = co_await survey(c, std::move(asked));
  MUSTER_CO_TRY(watchers);
  const common::call_scope by{c.node, c.request.meta};
  auto views = co_await common::service_views(by, space);
  MUSTER_CO_TRY(views);
  std::erase_if(*views, [&c](const auto& view) {
    return !is_readable(c.request.caller, naming_type, view->key.view());
  });
  const graph::registry known(*views, *watchers, c.node.catalog());
  co_return graph::to_json(graph::links_of(c, space, *watchers, known), known);
}

} // namespace muster::nacos::clients
