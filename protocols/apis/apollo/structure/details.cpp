#include "protocols/apis/apollo/structure/details.hpp"

#include <cstdint>
#include <utility>

#include "actors/core/base/utf8.hpp"
#include "actors/core/model/apollo/clients.hpp"
#include "actors/core/model/apollo/releasing.hpp"
#include "protocols/apis/apollo/open_api/conditional.hpp"
#include "protocols/apis/apollo/open_api/views.hpp"
#include "protocols/apis/apollo/structure/query_helpers.hpp"

namespace muster::apollo::structure {

namespace {
namespace details_api {

using releases_domain = model::apollo_releases_domain;
using serving_domain = model::apollo_clients_domain;

/// A failure is recorded in the call, and becomes its response.
template <class Domain>
awaitable<typename Domain::found> fetch(call& in, typename Domain::read query) {
  auto found = co_await read<Domain>(in.node, in.request.meta, query,
                                     consistency::local);
  if (!found)
    in.refuse(found.error());
  co_return std::move(found).value_or(typename Domain::found());
}

awaitable<json::object> release_details(call& in, std::uint64_t id) {
  releases_domain::read query;
  *query.mutable_place() = in.place;
  query.mutable_by_id()->add_ids(id);
  const auto found = co_await fetch<releases_domain>(in, query);
  if (found.releases().empty()) {
    in.refuse({errc::unavailable, "a release has just been removed; retry"});
    co_return json::object();
  }
  const auto& owner = found.owners(0);
  // Another application's release is that of a public namespace.
  const bool is_readable = !common::same_letters(owner.app(), in.place.app())
                           || in.who.may(right::read, owner);
  auto out = is_readable ? view_of(found.releases(0)) : json::object();
  out["appId"] = owner.app();
  out["clusterName"] = owner.cluster();
  out["isGray"] = owner.cluster() != found.releases(0).place().cluster();
  co_return out;
}

awaitable<json::object> namespace_details(call& in, const st::Shown& shown) {
  const auto& stored = shown.row();
  auto out = extended_view(shown);
  out["revision"] = revision_of(shown);
  if (!stored.parent_cluster().empty()) {
    out["parentClusterName"] = stored.parent_cluster();
    out["ruleItems"] = views_of(stored.rules());
  }
  if (stored.has_link())
    out["nacosDataId"] = stored.link().data_id();
  if (stored.release() != 0) {
    auto release = co_await release_details(in, stored.release());
    out["release"] = std::move(release);
  }
  co_return out;
}

/// The read that the config service would make for the described client.
serving_domain::read client_query(call& in) {
  serving_domain::read query;
  auto& config = *query.mutable_config();
  config.set_env(in.place.env());
  config.set_name(in.place.name());
  config.set_label(to_utf8(in.query("label")));
  auto& client = *config.mutable_client();
  client.set_app(in.place.app());
  client.set_cluster(in.place.cluster());
  client.set_ip(to_utf8(in.query("ip")));
  client.set_data_center(to_utf8(in.query("dataCenter")));
  return query;
}

/// The values of the first release override those of the second.
awaitable<json::array> served_releases(call& in,
                                       const serving_domain::found& found) {
  json::array out;
  for (const auto& source : found.served().sources()) {
    auto release = co_await release_details(in, source.release());
    out.emplace_back(std::move(release));
  }
  co_return out;
}

awaitable<step> collect(call& in, st::Read query, st::Shown shown) {
  auto out = co_await namespace_details(in, shown);
  out["canModify"] = in.who.may(right::modify, in.place);
  out["canRelease"] = in.who.may(right::release, in.place);
  const auto for_client = co_await fetch<serving_domain>(in, client_query(in));
  out["hasEnabledAccessKey"] = !for_client.guard().secrets().empty();
  auto served = co_await served_releases(in, for_client);
  out["servedReleases"] = std::move(served);
  if (!shown.row().branch().empty()) {
    query.mutable_place()->set_cluster(shown.row().branch());
    const auto found = co_await fetch<domain>(in, query);
    if (!found.shown().empty()) {
      auto branch = co_await namespace_details(in, found.shown(0));
      out["branch"] = std::move(branch);
    }
  }
  co_return ok(std::move(out));
}

} // namespace details_api
} // namespace

step show_details(call& in) {
  auto query = question(in, st::Read::NAMESPACES);
  query.set_with_items(true);
  query.set_with_changes(true);
  return lookup<domain>(query, [query](call&, const st::Found& found) -> step {
    return step::later([query, shown = found.shown(0)](call& same) mutable {
      return details_api::collect(same, query, std::move(shown));
    });
  });
}

} // namespace muster::apollo::structure
