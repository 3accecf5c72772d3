#include <algorithm>
#include <map>
#include <memory>
#include <string>
#include <unordered_set>
#include <utility>

#include "actors/core/base/hash.hpp"
#include "actors/core/base/text.hpp"
#include "protocols/apis/apollo/clients/client_request.hpp"
#include "protocols/apis/apollo/clients/routes.hpp"
#include "protocols/apis/apollo/lists.hpp"
#include "protocols/apis/apollo/open_api/operation.hpp"
#include "protocols/apis/apollo/open_api/views.hpp"

namespace muster::apollo {

namespace {
namespace instance_api {

constexpr std::uint32_t usual_page_size = 20;
constexpr int release_ids_max = 1'000;

/// A client's id is the same in all namespaces and fits a JavaScript number.
std::uint64_t id_of(const cl::Client& client) {
  const auto names = model::apollo::lower(client.app() + "+" + client.cluster()
                                          + "+" + client.data_center());
  return stable_hash(client.ip(), stable_hash(names)) >> 11U;
}

/// Includes the client's release if `found` is given and contains it.
json::object instance_view(const cl::Visit& row, const cl::Found* found) {
  json::object config{{"releaseDeliveryTime", date_text(row.delivered_ms())},
                      {"dataChangeLastModifiedTime", date_text(row.seen_ms())}};
  if (found != nullptr)
    for (const auto& one : found->releases())
      if (one.id() == row.release()) {
        auto release = view_of(one);
        release.erase("configurations");
        config["release"] = std::move(release);
      }
  const auto& client = row.client();
  json::object out{{"id", id_of(client)},
                   {"appId", client.app()},
                   {"clusterName", client.cluster()},
                   {"dataCenter", client.data_center()},
                   {"ip", client.ip()},
                   {"dataChangeCreatedTime", date_text(row.created_ms())}};
  out["configs"].emplace_array().emplace_back(std::move(config));
  return out;
}

http::response page_of(const cl::Found& found, call::window shown) {
  json::object out{
      {"page", shown.page}, {"size", shown.size}, {"total", found.total()}};
  auto& all = out["instances"].emplace_array();
  for (const auto& one : found.visits())
    all.push_back(instance_view(one, nullptr));
  return ok(out);
}

call::window take_page(call& in, cl::Read::Instances& into) {
  const auto shown = in.paging(usual_page_size);
  in.require(shown.size <= clients_domain::page_max,
             "size should be at most "
                 + std::to_string(clients_domain::page_max));
  into.set_skip(std::uint64_t{shown.page} * shown.size);
  into.set_limit(shown.size);
  return shown;
}

cl::Read of_named_namespace(call& in) {
  cl::Read what;
  auto& place = *what.mutable_instances()->mutable_place();
  place.set_env(in.place.env());
  place.set_app(in.required("appId"));
  place.set_cluster(in.required("clusterName"));
  place.set_name(in.required("namespaceName"));
  in.need(right_to_read_releases(in), place);
  return what;
}

std::unexpected<error> no_release(const std::string& ids) {
  return fail(errc::not_found, "release not found for releaseId:" + ids);
}

step count(call& in) {
  cl::Read what;
  *what.mutable_instances()->mutable_place() = in.place;
  return ask<clients_domain>(
      what, [](call&, const cl::Found& found) { return ok(found.total()); });
}

step by_namespace(call& in) {
  auto what = of_named_namespace(in);
  what.mutable_instances()->set_client_app(in.query("instanceAppId"));
  const auto shown = take_page(in, *what.mutable_instances());
  return ask<clients_domain>(what, [shown](call&, const cl::Found& found) {
    return page_of(found, shown);
  });
}

step by_release(call& in) {
  const auto id = in.number("releaseId", 0);
  in.require(id > 0, "releaseId should be a positive number");
  cl::Read what;
  what.mutable_instances()->mutable_place()->set_env(in.place.env());
  what.mutable_instances()->set_release(static_cast<std::uint64_t>(id));
  const auto shown = take_page(in, *what.mutable_instances());
  return ask<clients_domain>(
      what, [id, shown](call& now, const cl::Found& found) -> step {
        if (found.lacks_release())
          return no_release(std::to_string(id));
        now.need(right_to_read_releases(now), found.releases(0).place());
        return page_of(found, shown);
      });
}

void take_release_ids(call& in, cl::Read::Instances& into) {
  for (const auto& text : split_comma_list(in.query("releaseIds"))) {
    const auto id = parse_number<std::uint64_t>(text);
    in.require(id.has_value(), "releaseIds should be comma separated numbers");
    into.add_not_releases(id.value_or(0));
  }
  in.require(!into.not_releases().empty(), "releaseIds should not be empty");
  in.require(into.not_releases_size() <= release_ids_max,
             "releaseIds should be at most " + std::to_string(release_ids_max));
}

step not_in_releases(call& in) {
  auto what = of_named_namespace(in);
  take_release_ids(in, *what.mutable_instances());
  return ask<clients_domain>(
      what, [](call& now, const cl::Found& found) -> step {
        if (found.lacks_release())
          return no_release(now.query("releaseIds"));
        now.require(found.total() <= clients_domain::page_max,
                    "more than " + std::to_string(clients_domain::page_max)
                        + " instances have other releases; list them in pages "
                          "with instances/by-release");
        json::array out;
        for (const auto& one : found.visits())
          out.push_back(instance_view(one, &found));
        return ok(out);
      });
}

// Batata's routes show the same records by client instead of by namespace.

constexpr std::uint64_t counted_records_max = 100'000;

struct client_counts {
  std::uint64_t records = 0;
  std::unordered_set<std::uint64_t> clients;
  std::map<std::string, std::uint64_t> by_app, by_cluster, by_namespace;

  void add(const cl::Visit& row) {
    ++records;
    ++by_namespace[row.place().name()];
    if (!clients.insert(id_of(row.client())).second)
      return;
    ++by_app[row.client().app()];
    ++by_cluster[row.client().cluster()];
  }

  json::object view() const {
    const auto object_of = [](const auto& counts) {
      json::object out;
      for (const auto& [name, number] : counts)
        out[name] = number;
      return out;
    };
    return {{"totalClients", clients.size()},
            {"clientsByApp", object_of(by_app)},
            {"clientsByCluster", object_of(by_cluster)},
            {"namespaceWatchCounts", object_of(by_namespace)}};
  }
};

std::string too_many_records(std::uint64_t limit) {
  return "there are more than " + std::to_string(limit)
         + " instance records; list them in pages with instances/by-namespace";
}

step count_next_page(const std::shared_ptr<client_counts>& counts) {
  cl::Read what;
  what.mutable_instances()->set_skip(counts->records);
  what.mutable_instances()->set_limit(clients_domain::page_max);
  return ask<clients_domain>(
      what, [counts](call& in, const cl::Found& found) -> step {
        in.require(found.total() <= counted_records_max,
                   too_many_records(counted_records_max));
        for (const auto& one : found.visits())
          counts->add(one);
        if (found.visits().empty() || counts->records >= found.total())
          return ok(counts->view());
        return count_next_page(counts);
      });
}

step client_metrics(call& /*in*/) {
  return count_next_page(std::make_shared<client_counts>());
}

step remove_expired_clients(call& /*in*/) {
  cl::Change what;
  what.mutable_visits();
  return propose<clients_domain>(what, [](call&, const cl::Changed&) {
    return ok(json::object{{"success", true}});
  });
}

/// Omits the namespaces whose instances the caller cannot list.
json::array clients_view(const call& in, const cl::Found& found) {
  struct summary {
    const cl::Client* client = nullptr;
    std::uint64_t first_ms = 0, last_ms = 0;
    json::array namespaces;
  };
  std::map<std::uint64_t, bool> is_allowed;
  std::map<std::uint64_t, summary> by_client;
  for (const auto& row : found.visits()) {
    const auto [allowed, is_new] = is_allowed.try_emplace(row.namespace_id());
    if (is_new)
      allowed->second = in.who.may(right_to_read_releases(in), row.place());
    if (!allowed->second)
      continue;
    auto& one = by_client[id_of(row.client())];
    if (one.client == nullptr || row.created_ms() < one.first_ms)
      one.first_ms = row.created_ms();
    one.last_ms = std::max(one.last_ms, row.seen_ms());
    one.client = &row.client();
    one.namespaces.emplace_back(row.place().name());
  }
  json::array out;
  for (auto& [id, one] : by_client)
    out.push_back(json::object{{"ip", one.client->ip()},
                               {"appId", one.client->app()},
                               {"cluster", one.client->cluster()},
                               {"namespaces", std::move(one.namespaces)},
                               {"connectTime", one.first_ms},
                               {"lastHeartbeat", one.last_ms}});
  return out;
}

step app_clients(call& in) {
  cl::Read what;
  *what.mutable_instances()->mutable_place() = in.place;
  what.mutable_instances()->set_limit(clients_domain::page_max);
  return ask<clients_domain>(what, [](call& same, const cl::Found& found) {
    same.require(std::cmp_less(found.visits_size(), clients_domain::page_max),
                 too_many_records(clients_domain::page_max - 1));
    return ok(clients_view(same, found));
  });
}

constexpr auto get = http::method::get;
constexpr common::route rows[] = {
    row<count, need_to_read_releases>(get, APOLLO_NAMESPACE "/instances"),
    row<by_release, in_operation>(get,
                                  APOLLO_V1 "/envs/{env}/instances/by-release"),
    row<by_namespace, in_operation>(get, APOLLO_V1
                                    "/envs/{env}/instances/by-namespace"),
    row<not_in_releases, in_operation>(
        get,
        APOLLO_V1 "/envs/{env}/instances/by-namespace-and-releases-not-in"),
    row<app_clients, right::read>(get, APOLLO_APP "/clients"),
    row<client_metrics, right::super_admin>(get, APOLLO_V1 "/metrics/clients"),
    row<remove_expired_clients, right::super_admin>(
        http::method::post, APOLLO_V1 "/metrics/clients/cleanup")};

} // namespace instance_api
} // namespace

std::span<const common::route> instance_routes() {
  return instance_api::rows;
}

} // namespace muster::apollo
