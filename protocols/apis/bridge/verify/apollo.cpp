// What the clients of Apollo get. A bridge knows only the portal, so both sides
// are asked through the Open API.
#include "protocols/apis/bridge/verify/apollo.hpp"

#include <format>
#include <utility>

#include "actors/core/base/ascii.hpp"
#include "actors/core/base/percent.hpp"

namespace muster::bridge::verify {

namespace {
namespace of_apollo {

using common::json_value;
using name_list = std::vector<std::string>;

async<name_list> read_names(source& server, std::string path,
                            std::string_view member) {
  name_list names;
  const json_reader add = [&](const json_value& rows) {
    for (const auto& row : rows.items())
      names.emplace_back(row[member].text());
    return result<void>();
  };
  const parameters none;
  MUSTER_CO_TRY(co_await get_json(server, std::move(path), none, add));
  co_return names;
}

class releases final : public survey {
public:
  explicit releases(std::string env) : env_(std::move(env)) {}

  async<void> list(source& server, subject_map& into) override {
    const auto apps = co_await read_names(server, "/openapi/v1/apps", "appId");
    MUSTER_CO_TRY(apps);
    for (const auto& app : *apps)
      MUSTER_CO_TRY(co_await list_app(server, app, into));
    co_return result<void>();
  }

  async<answer> read(source& server, const subject& wanted) override {
    answer served;
    if (!listed_.contains({&server, wanted.name_parts.back()}))
      co_return served;
    const auto& parts = wanted.name_parts;
    if (parts.size() == 2)
      co_return co_await read_access_keys(server, parts[0]);
    const auto space = path_of(parts[0], parts[1], parts[2]);
    MUSTER_CO_TRY(co_await read_release(server, space, "main", served));
    std::string branch;
    const json_reader name_branch = [&branch](const json_value& found) {
      branch = found["clusterName"].text();
      return result<void>();
    };
    const parameters none;
    MUSTER_CO_TRY(co_await get_json(server, space + "/branches", none,
                                    name_branch, true));
    if (!branch.empty())
      MUSTER_CO_TRY(co_await read_release(
          server, path_of(parts[0], branch, parts[2]), "gray", served));
    co_return served;
  }

  std::vector<std::string> compare(const subject& compared, answer old_system,
                                   answer muster) const override {
    if (compared.name_parts.size() != 2)
      return compare_versions(old_system, muster, "gray");
    for (const auto& [secret, unused] : old_system)
      if (!muster.contains(secret))
        return {"an access key is enabled only in the old system; run "
                "`musterctl migrate --from URL --env "
                + env_ + "` again"};
    return {};
  }

private:
  std::string path_of(const std::string& app, const std::string& cluster,
                      const std::string& space) const {
    return std::format("/openapi/v1/envs/{}/apps/{}/clusters/{}/namespaces{}{}",
                       percent_encode(env_), percent_encode(app),
                       percent_encode(cluster), space.empty() ? "" : "/",
                       percent_encode(space));
  }

  /// Apollo ignores the case of names. The last part is the subject's name.
  void add(const source& server, std::string name, name_list parts,
           subject_map& into) {
    name = env_ + '/' + ascii::lower(name);
    listed_.emplace(&server, name);
    parts.push_back(name);
    into.try_emplace(name, subject{std::move(parts)});
  }

  async<void> list_app(source& server, const std::string& app,
                       subject_map& into) {
    name_list clusters;
    const json_reader add_clusters = [&](const json_value& envs) {
      for (const auto& env : envs.items())
        if (ascii::equal_ignoring_case(env["env"].text(), env_))
          for (const auto& cluster : env["clusters"].items())
            clusters.emplace_back(cluster.text());
      return result<void>();
    };
    const parameters none;
    MUSTER_CO_TRY(co_await get_json(
        server, "/openapi/v1/apps/" + percent_encode(app) + "/envclusters",
        none, add_clusters));
    add(server, app, {app}, into);
    for (const auto& cluster : clusters) {
      const auto spaces = co_await read_names(server, path_of(app, cluster, {}),
                                              "namespaceName");
      // Apollo reports a cluster without namespaces as an error.
      if (!spaces && spaces.error().message.contains("not exist"))
        continue;
      MUSTER_CO_TRY(spaces);
      for (const auto& space : *spaces)
        add(server, std::format("{}/{}/{}", app, cluster, space),
            {app, cluster, space}, into);
    }
    co_return result<void>();
  }

  static async<void> read_release(source& server, std::string space,
                                  const char* item, answer& into) {
    const json_reader add_values = [&](const json_value& release) {
      auto& values = into[item];
      for (const auto& [key, value] : release["configurations"].members())
        values[std::string(key)] = value.text();
      return result<void>();
    };
    const parameters none;
    co_return co_await get_json(server, space + "/releases/latest", none,
                                add_values, true);
  }

  async<answer> read_access_keys(source& server, const std::string& app) const {
    answer enabled;
    const json_reader add_keys = [&enabled](const json_value& keys) {
      for (const auto& key : keys.items())
        if (key["enabled"].text() == "true")
          enabled[std::string(key["secret"].text())];
      return result<void>();
    };
    const parameters none;
    const auto done = co_await get_json(
        server,
        std::format("/openapi/v1/apps/{}/envs/{}/accesskeys",
                    percent_encode(app), percent_encode(env_)),
        none, add_keys, true);
    // Only newer versions have the route, and it needs a role.
    if (!done
        && (server.is_muster || done.error().code != errc::invalid_argument))
      co_return std::unexpected(done.error());
    co_return enabled;
  }

  const std::string env_;
  /// Apollo responds to a request for anything else with an error.
  std::set<std::pair<const source*, std::string>> listed_;
};

} // namespace of_apollo
} // namespace

std::unique_ptr<survey> apollo_releases(std::string env) {
  return std::make_unique<of_apollo::releases>(std::move(env));
}

} // namespace muster::bridge::verify
