#include <algorithm>
#include <charconv>
#include <format>
#include <map>
#include <set>
#include <utility>

#include "actors/core/base/percent.hpp"
#include "protocols/apis/bridge/apollo/adapter.hpp"
#include "protocols/apis/bridge/apollo/release.hpp"

namespace muster::bridge::releases {

namespace {

using common::json_kind;
using common::json_value;
using model::apollo::env_named;
using name_list = std::vector<std::string>;
using clusters_by_env = std::map<std::string, name_list>;

/// The Open API has no feed of changes, so each listing reads the next few
/// applications again, until it has sent this many requests.
constexpr std::size_t requests_per_listing = 100;
/// Gray branches are only reported, so most visits do not look for them.
constexpr std::size_t visits_per_branch_check = 5;
/// Instance counts are reused so that one is requested this often on average.
constexpr milliseconds time_per_count{50};

struct instance_count {
  std::uint32_t value = 0;
  steady_time read_at;
};

struct known_namespace {
  ap::Place place;
  bool is_public = false;
  std::string created; ///< ISO 8601, in the portal's time zone
  std::string digest;  ///< empty without a release
};

struct known_app {
  std::vector<known_namespace> spaces;
  name_list branch_keys;
  std::size_t visits = 0;
  /// No listing is complete until it has been read.
  bool is_due = true;

  std::ptrdiff_t count_releases() const {
    return std::ranges::count_if(
        spaces, [](const auto& space) { return !space.digest.empty(); });
  }
};

struct known_env {
  std::map<std::string, known_app> apps;
  std::string last_visited;
  std::set<std::string> public_names;
  bool was_listed = false;

  known_namespace* find(std::string_view key) {
    const auto app_key = key.substr(0, key.find('/'));
    for (auto& [name, app] : apps)
      if (name.size() == app_key.size() && ascii::lower(name) == app_key)
        for (auto& space : app.spaces)
          if (entry_key(space.place) == key)
            return &space;
    return nullptr;
  }

  void set_apps(const name_list& names) {
    std::map<std::string, known_app> current;
    for (const auto& name : names)
      current.try_emplace(name, std::move(apps[name]));
    apps = std::move(current);
  }

  void make_all_due() {
    for (auto& [name, app] : apps)
      app.is_due = true;
  }

  /// The owner of a new public namespace may be any application, so all of
  /// them become due.
  void update_public_names() {
    std::set<std::string> names;
    for (const auto& [name, app] : apps)
      for (const auto& space : app.spaces)
        if (space.is_public)
          names.insert(ascii::lower(space.place.name()));
    if (was_listed && !std::ranges::includes(public_names, names))
      make_all_due();
    public_names = std::move(names);
  }

  /// The Open API does not name the owner. Its namespace is the oldest, because
  /// others can only be associated with one that exists.
  public_use use_of(const std::string& public_name) const {
    const auto wanted = ascii::lower(public_name);
    std::map<std::string, std::set<std::string>> by_age;
    public_use use;
    for (const auto& [name, app] : apps)
      for (const auto& space : app.spaces)
        if (space.is_public && ascii::lower(space.place.name()) == wanted) {
          by_age[space.created].insert(name);
          use.apps.push_back(name);
        }
    if (!by_age.empty() && by_age.begin()->second.size() == 1)
      use.owner = *by_age.begin()->second.begin();
    return use;
  }

  entry_listing listing() const {
    entry_listing out;
    out.skipped["access keys"] =
        "keys that are enabled or changed in Apollo do not protect the copies "
        "until `musterctl migrate --from URL --env ENV` has run again";
    for (const auto& [name, app] : apps) {
      for (const auto& space : app.spaces)
        if (!space.digest.empty())
          out.digests[entry_key(space.place)] = space.digest;
      for (const auto& key : app.branch_keys)
        out.skipped[key] = "a gray release is not followed; merge or abandon "
                           "it before its clients move";
    }
    return out;
  }
};

/// Without a name in `place`, it is the path of the cluster's namespaces.
std::string path_of(const ap::Place& place) {
  return "/envs/" + percent_encode(place.env()) + "/apps/"
         + percent_encode(place.app()) + "/clusters/"
         + percent_encode(place.cluster()) + "/namespaces"
         + (place.name().empty() ? "" : '/' + percent_encode(place.name()));
}

result<name_list> parse_app_ids(const json_value& response) {
  name_list ids;
  for (const auto& app : response.items())
    ids.emplace_back(app["appId"].text());
  if (!response.is(json_kind::array)
      || std::ranges::any_of(ids, &std::string::empty))
    return malformed("a list of applications");
  return ids;
}

/// Apollo 2.5 omits the times of creation, but lists the oldest first.
result<name_list> parse_oldest_apps(const json_value& response) {
  constexpr std::size_t apps_max = 3;
  MUSTER_TRY(parse_app_ids(response));
  std::multimap<std::string_view, std::string_view> by_age;
  for (const auto& app : response.items())
    by_age.emplace(app["dataChangeCreatedTime"].text(), app["appId"].text());
  name_list oldest;
  for (const auto& [created, id] : by_age)
    if (oldest.size() < apps_max)
      oldest.emplace_back(id);
  return oldest;
}

/// Servers in different time zones agree on the minutes and seconds.
result<std::string> parse_creation_time(const json_value& response) {
  const auto created = response["dataChangeCreatedTime"].text();
  return std::string(
      created.substr(std::min(created.find(':'), created.size()), 6));
}

result<clusters_by_env> parse_clusters(const json_value& response) {
  if (!response.is(json_kind::array))
    return malformed("a list of environments");
  clusters_by_env out;
  for (const auto& env : response.items()) {
    if (!env["clusters"].is(json_kind::array))
      return malformed("a list of clusters");
    auto& names = out[env_named(env["env"].text())];
    for (const auto& name : env["clusters"].items())
      names.emplace_back(name.text());
  }
  return out;
}

result<std::vector<known_namespace>>
parse_namespaces(const json_value& response) {
  if (!response.is(json_kind::array))
    return malformed("a list of namespaces");
  std::vector<known_namespace> out;
  for (const auto& object : response.items()) {
    auto& space = out.emplace_back();
    space.place.set_name(std::string(object["namespaceName"].text()));
    space.is_public = object["isPublic"].text() == "true";
    space.created = object["dataChangeCreatedTime"].text();
    if (space.place.name().empty() || !object["isPublic"].is(json_kind::flag))
      return malformed("a list of namespaces");
  }
  return out;
}

result<std::string> parse_branch_name(const json_value& response) {
  if (response["clusterName"].text().empty())
    return malformed("a gray branch");
  return std::string(response["clusterName"].text());
}

/// Passes on the error of the request that was to return `body`. GCC 16 crashes
/// if the parser is a parameter of the coroutine.
template <auto Parser, class T = std::invoke_result_t<
                           decltype(Parser), const json_value&>::value_type>
async<T> parse(const result<std::string>& body) {
  MUSTER_CO_TRY(body);
  result<T> parsed;
  const json_reader reader = [&](const json_value& root) {
    parsed = Parser(root);
    return result<void>();
  };
  const auto done = co_await read_json(*body, reader);
  MUSTER_CO_TRY(done);
  co_return parsed;
}

/// Only newer versions have some routes, and those need a role.
bool is_not_offered(const outbound::response& response) {
  return response.status == 403 || response.status == 404;
}

/// Apollo reports a cluster without namespaces as an error.
bool is_empty_cluster(const outbound::response& response) {
  return response.status == 400
         && (response.body.contains("namespace not exist")
             || response.body.contains("namespaces not exist"));
}

class portal final : public remote_system {
public:
  explicit portal(adapter_dependencies dependencies)
      : token_(dependencies.bridge.connection().secret()),
        endpoint_(std::move(dependencies.endpoint)), time_(dependencies.time) {}

  async<std::string> check() override {
    const auto apps = co_await read_app_ids();
    MUSTER_CO_TRY(apps);
    co_return std::string();
  }

  /// A portal does not name its servers, but its oldest applications identify
  /// its database.
  async<server_report> describe_server(name_list /*spaces*/) override {
    const auto request = request_for("/apps");
    const auto body = co_await get(request);
    auto apps = co_await parse<parse_oldest_apps>(body);
    MUSTER_CO_TRY(apps);
    if (*apps != identifying_apps_ || description_.members.empty()) {
      server_report report;
      for (const auto& app : *apps)
        MUSTER_CO_TRY(co_await add_to_identity(app, report.members));
      description_ = std::move(report);
      identifying_apps_ = std::move(*apps);
    }
    co_return description_;
  }

  http_endpoint& endpoint() override { return *endpoint_; }

  async<name_list> list_scopes() override {
    const auto apps = co_await read_app_ids();
    MUSTER_CO_TRY(apps);
    name_list names;
    if (apps->empty())
      co_return names;
    // The response has all active environments, whichever application it is
    // for.
    const auto envs = co_await read_clusters(apps->front());
    MUSTER_CO_TRY(envs);
    for (const auto& [name, clusters] : *envs)
      names.push_back(name);
    co_return names;
  }

  async<entry_listing> list(std::string scope) override {
    const auto env = env_named(scope);
    const auto names = co_await read_app_ids();
    MUSTER_CO_TRY(names);
    auto& known = envs_[env];
    known.set_apps(*names);
    if (known.was_listed) {
      const auto refreshed = co_await visit_next_apps(env);
      MUSTER_CO_TRY(refreshed);
    }
    auto visited = co_await visit_due_apps(env, *names);
    MUSTER_CO_TRY(visited);
    known.update_public_names();
    visited = co_await visit_due_apps(env, *names);
    MUSTER_CO_TRY(visited);
    known.was_listed = true;
    co_return known.listing();
  }

  async<optional_value> read(std::string scope, std::string key) override {
    const auto place = co_await locate(scope, key);
    MUSTER_CO_TRY(place);
    if (place->name().empty())
      co_return optional_value();
    auto value = co_await read_value(*place);
    MUSTER_CO_TRY(value);
    const auto& latest = *value;
    if (auto* space = envs_[place->env()].find(key))
      space->digest = latest ? latest->digest() : std::string();
    co_return value;
  }

  async<void> write(std::string /*scope*/, std::string /*key*/,
                    optional_value /*value*/,
                    optional_value /*expected*/) override {
    co_return fail(errc::failed_precondition,
                   "a bridge does not write to Apollo; publish in its portal");
  }

  async<std::optional<std::uint32_t>>
  count_listeners(std::string scope, std::string key) override {
    const auto place = co_await locate(scope, key);
    MUSTER_CO_TRY(place);
    std::uint32_t count = 0;
    if (place->name().empty())
      co_return count;
    const auto request = request_for(path_of(*place) + "/instances");
    if (const auto known = counts_.find(request.path);
        known != counts_.end()
        && time_.steady() - known->second.read_at
               < time_per_count * std::ssize(counts_))
      co_return known->second.value;
    const auto body = co_await get(request, is_not_offered, "");
    MUSTER_CO_TRY(body);
    if (body->empty())
      co_return std::nullopt;
    if (std::from_chars(body->data(), body->data() + body->size(), count).ec
        != std::errc())
      co_return malformed("a number of instances");
    counts_[request.path] = {count, time_.steady()};
    co_return count;
  }

private:
  remote_request request_for(const std::string& path) const {
    remote_request request;
    request.path = "/openapi/v1" + path;
    request.headers.emplace_back("Authorization", token_);
    request.headers.emplace_back("Accept", "application/json");
    return request;
  }

  /// Returns the body, or `fallback` for an error that `is_expected`.
  async<std::string>
  get(const remote_request& request,
      bool (*is_expected)(const outbound::response&) = nullptr,
      const char* fallback = "") {
    ++requests_;
    auto response = co_await endpoint_->send(request);
    MUSTER_CO_TRY(response);
    if (is_expected != nullptr && is_expected(*response))
      co_return std::string(fallback);
    MUSTER_CO_TRY(check_status(request, *response));
    co_return std::move(response->body);
  }

  async<name_list> read_app_ids() {
    const auto request = request_for("/apps");
    const auto body = co_await get(request);
    co_return co_await parse<parse_app_ids>(body);
  }

  async<clusters_by_env> read_clusters(const std::string& app) {
    const auto request =
        request_for("/apps/" + percent_encode(app) + "/envclusters");
    const auto body = co_await get(request);
    co_return co_await parse<parse_clusters>(body);
  }

  /// Another system can have the same applications, but not from the same time.
  async<void> add_to_identity(const std::string& app, system_identity& names) {
    const auto envs = co_await read_clusters(app);
    MUSTER_CO_TRY(envs);
    for (const auto& [env, clusters] : *envs) {
      // Apollo 2.5 has times of creation only for namespaces and releases.
      auto request = request_for(
          path_of(model::apollo::place_of(env, app, "default", "application")));
      request.query.emplace_back("fillItemDetail", "false");
      const auto body = co_await get(request, is_not_offered, "{}");
      // One environment that is down must not stop the others.
      if (const auto created = co_await parse<parse_creation_time>(body);
          created && !created->empty())
        names.insert(std::format("{}/{}{}", env, app, *created));
    }
    co_return result<void>();
  }

  async<void> read_namespaces(const ap::Place& cluster, known_app& into) {
    auto request = request_for(path_of(cluster));
    request.query.emplace_back("fillItemDetail", "false");
    auto body = co_await get(request, is_empty_cluster, "[]");
    auto spaces = co_await parse<parse_namespaces>(body);
    MUSTER_CO_TRY(spaces);
    for (auto& space : *spaces) {
      space.place.MergeFrom(cluster);
      request = request_for(path_of(space.place) + "/releases/latest");
      body = co_await get(request);
      MUSTER_CO_TRY(body);
      if (!body->empty()) {
        const auto release = co_await parse<parse_release>(body);
        MUSTER_CO_TRY(release);
        space.digest = to_value(*release, space.is_public).digest();
      }
      into.spaces.push_back(std::move(space));
    }
    co_return result<void>();
  }

  async<void> read_branches(known_app& app) {
    app.branch_keys.clear();
    for (const auto& space : app.spaces) {
      const auto request = request_for(path_of(space.place) + "/branches");
      const auto body = co_await get(request);
      MUSTER_CO_TRY(body);
      if (body->empty())
        continue;
      const auto name = co_await parse<parse_branch_name>(body);
      MUSTER_CO_TRY(name);
      app.branch_keys.push_back(entry_key(space.place, *name));
    }
    co_return result<void>();
  }

  /// Replaces what is known about an application, unless a request fails.
  async<void> visit(const std::string& env, const std::string& name) {
    const auto clusters = co_await read_clusters(name);
    MUSTER_CO_TRY(clusters);
    // The portal omits an environment while its admin service is down.
    if (!clusters->contains(env))
      co_return fail(errc::unavailable,
                     "Apollo's portal has no active environment " + env);
    auto app = envs_[env].apps[name];
    const auto earlier_releases = app.count_releases();
    app.spaces.clear();
    for (const auto& cluster : clusters->at(env)) {
      const auto place = model::apollo::place_of(env, name, cluster);
      const auto done = co_await read_namespaces(place, app);
      MUSTER_CO_TRY(done);
    }
    if (app.visits % visits_per_branch_check == 0 || !app.branch_keys.empty()) {
      const auto done = co_await read_branches(app);
      MUSTER_CO_TRY(done);
    }
    // An offset spreads the checks of all applications over several passes.
    app.visits += app.visits == 0 ? 1 + first_visits_++ : 1;
    // A mass removal is only held back if one listing shows all of it.
    if (!app.is_due && app.count_releases() < earlier_releases)
      envs_[env].make_all_due();
    app.is_due = false;
    envs_[env].apps[name] = std::move(app);
    co_return result<void>();
  }

  async<void> visit_next_apps(const std::string& env) {
    auto& known = envs_[env];
    const auto limit = requests_ + requests_per_listing;
    for (std::size_t i = 0; i < known.apps.size() && requests_ < limit; ++i) {
      auto next = known.apps.upper_bound(known.last_visited);
      if (next == known.apps.end())
        next = known.apps.begin();
      // An overlapping call may erase the application.
      const std::string name(next->first);
      const auto done = co_await visit(env, name);
      MUSTER_CO_TRY(done);
      known.last_visited = name;
    }
    co_return result<void>();
  }

  async<void> visit_due_apps(const std::string& env, const name_list& names) {
    for (const auto& name : names) {
      if (!envs_[env].apps[name].is_due)
        continue;
      const auto done = co_await visit(env, name);
      MUSTER_CO_TRY(done);
    }
    co_return result<void>();
  }

  /// Returns the place as Apollo spells it, or an empty one if it is not
  /// listed.
  async<ap::Place> locate(const std::string& scope, const std::string& key) {
    auto& known = envs_[env_named(scope)];
    if (!known.was_listed) {
      const auto listed = co_await list(scope);
      MUSTER_CO_TRY(listed);
    }
    const auto* space = known.find(key);
    co_return space == nullptr ? ap::Place() : space->place;
  }

  async<optional_value> read_value(const ap::Place& place) {
    auto request = request_for(path_of(place) + "/releases/latest");
    const auto release = co_await get(request);
    MUSTER_CO_TRY(release);
    if (release->empty())
      co_return optional_value();
    request = request_for(path_of(place));
    const auto space = co_await get(request);
    MUSTER_CO_TRY(space);
    const auto use = envs_[place.env()].use_of(place.name());
    auto ids = place.app();
    if (!use.owner.empty() && use.owner != ids)
      ids += ',' + use.owner;
    request = request_for("/apps");
    request.query.emplace_back("appIds", ids);
    const auto apps = co_await get(request);
    MUSTER_CO_TRY(apps);
    request = request_for("/apps/" + percent_encode(place.app()) + "/envs/"
                          + percent_encode(place.env()) + "/accesskeys");
    const auto keys = co_await get(request, is_not_offered, "null");
    MUSTER_CO_TRY(keys);
    result<std::string> encoded =
        encode_details({*release, *space, *apps, *keys}, use);
    const auto parsed = co_await parse<parse_details>(encoded);
    MUSTER_CO_TRY(parsed);
    auto value = to_value(parsed->release, parsed->definition.is_public());
    value.set_description(std::move(*encoded));
    co_return optional_value(std::move(value));
  }

  std::string token_;
  std::unique_ptr<http_endpoint> endpoint_;
  const clock& time_;
  std::map<std::string, instance_count> counts_; ///< by path
  /// Environments are never erased, so references to them stay valid.
  std::map<std::string, known_env> envs_;
  name_list identifying_apps_;
  server_report description_; ///< made from those
  std::size_t requests_ = 0;
  std::size_t first_visits_ = 0;
};

} // namespace

} // namespace muster::bridge::releases

namespace muster::bridge {

std::unique_ptr<remote_system> make_apollo(adapter_dependencies dependencies) {
  return std::make_unique<releases::portal>(std::move(dependencies));
}

} // namespace muster::bridge
