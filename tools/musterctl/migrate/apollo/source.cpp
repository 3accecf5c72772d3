#include "tools/musterctl/migrate/apollo/source.hpp"

#include <algorithm>
#include <cstdio>
#include <optional>
#include <set>

#include "actors/core/cluster/members.hpp"
#include "actors/core/model/apollo/known_settings.hpp"
#include "actors/core/model/apollo/names.hpp"
#include "storage/mysql/connection.hpp"
#include "tools/musterctl/io/contents.hpp"
#include "tools/musterctl/io/shown_text.hpp"
#include "tools/musterctl/migrate/apollo/sender.hpp"

namespace muster::ctl::apollo {

namespace {

using model::apollo::lower;
using storage::sql::must;
using units = std::vector<mg::Unit>;

void send_settings(const database& from, bool of_portal, sender& out) {
  units all;
  for (const auto& one : from.all("ServerConfig")) {
    mg::Unit unit;
    *unit.mutable_setting() = setting_of(one);
    unit.mutable_setting()->set_of_portal(of_portal);
    const auto& name = unit.setting().name();
    if (name == "namespace.value.length.limit.override")
      report_skipped_unit(
          unit, "it refers to namespaces by IDs, which differ in Muster");
    else if (model::apollo::find_setting(of_portal, name) == nullptr)
      report_skipped_unit(unit, "Muster does not use it");
    else if (!of_portal && text_at(one, "Cluster") != "default")
      report_skipped_unit(unit,
                          "it is for the cluster " + text_at(one, "Cluster"));
    else
      all.push_back(std::move(unit));
  }
  out.send(all);
}

/// Sends an ApolloConfigDB, parents before their children.
class environment {
public:
  environment(const database& from, sender& out) : from_(from), out_(out) {}

  void send() {
    send_settings(from_, false, out_);
    units apps;
    for (const auto& one : from_.all("App"))
      *apps.emplace_back().mutable_app() = app_of(one);
    out_.send(apps);
    // Access keys go first, so that protected configs are never readable
    // without one.
    send_keys(apps);
    send_definitions();
    send_clusters();
    send_namespaces();
  }

private:
  void add(units& all, mg::Unit unit, const std::string& app) {
    if (out_.has(mg::Unit::kApp, app))
      all.push_back(std::move(unit));
    else
      report_skipped_unit(unit, "its application does not exist");
  }

  void send_keys(const units& apps) {
    if (!from_.has("AccessKey"))
      return;
    std::map<std::string, mg::Keys> by_app;
    for (const auto& one : from_.all("AccessKey"))
      *by_app[lower(text_at(one, "AppId"))].add_keys() = access_key_of(one);
    units all;
    for (const auto& each : apps)
      if (const auto& app = each.app().app(); out_.has(mg::Unit::kApp, app)) {
        auto& keys = *all.emplace_back().mutable_keys() = by_app[lower(app)];
        keys.set_app(app);
      }
    out_.send(all);
  }

  void send_definitions() {
    units all;
    for (const auto& one : from_.all("AppNamespace")) {
      mg::Unit unit;
      const auto& kind = *unit.mutable_definition() = definition_of(one);
      if (kind.is_public())
        owners_[lower(kind.name())] = kind.app();
      defined_.insert(lower(kind.app() + '/' + kind.name()));
      add(all, std::move(unit), text_at(one, "AppId"));
    }
    out_.send(all);
  }

  void send_clusters() {
    units all;
    std::map<std::uint64_t, std::string> names;
    for (const auto& one : from_.all("Cluster")) {
      const auto app = text_at(one, "AppId");
      const auto name = text_at(one, "Name");
      names[number_at(one, "Id")] = name;
      if (const auto parent = number_at(one, "ParentClusterId"); parent != 0) {
        parents_[lower(app + '/' + name)] = names[parent];
        continue;
      }
      mg::Unit unit;
      auto& cluster = *unit.mutable_cluster();
      *cluster.mutable_place() = model::apollo::place_of({}, app, name);
      cluster.set_comment(text_at(one, "Comment"));
      *cluster.mutable_stamps() = stamps_of(one);
      add(all, std::move(unit), app);
    }
    out_.send(all);
  }

  static std::string path_of(const row& of, const std::string& cluster) {
    return lower(text_at(of, "AppId") + '/' + cluster + '/'
                 + text_at(of, "NamespaceName"));
  }

  static std::string cluster_of(const row& of) {
    return lower(text_at(of, "AppId") + '/' + text_at(of, "ClusterName"));
  }

  bool is_defined(const row& one) const {
    const auto name = lower(text_at(one, "NamespaceName"));
    auto app = lower(text_at(one, "AppId"));
    if (!defined_.contains(app + '/' + name) && owners_.contains(name))
      app = owners_.at(name);
    return out_.has(mg::Unit::kDefinition, app + '/' + name);
  }

  void send_namespaces() {
    const auto all = from_.all("Namespace");
    std::map<std::string, const row*> branches;
    for (const auto& one : all)
      if (const auto parent = parents_.find(cluster_of(one));
          parent != parents_.end())
        branches.emplace(path_of(one, parent->second), &one);
    std::set<std::string> sent;
    for (const auto& one : all) {
      if (parents_.contains(cluster_of(one)))
        continue;
      const auto path = path_of(one, text_at(one, "ClusterName"));
      if (!out_.has(mg::Unit::kCluster, cluster_of(one)))
        report_skipped_unit(namespace_named(one), "its cluster does not exist");
      else if (!is_defined(one))
        report_skipped_unit(namespace_named(one),
                            "its definition does not exist");
      else if (!sent.insert(path).second)
        report_skipped_unit(namespace_named(one), "duplicate name");
      else
        out_.send(from_, one, branches[path]);
    }
  }

  const database& from_;
  sender& out_;
  /// Lowercase lookup tables: the owners of public definitions by name, all
  /// definitions, and the parents of branches by application and name.
  std::map<std::string, std::string> owners_;
  std::set<std::string> defined_;
  std::map<std::string, std::string> parents_;
};

/// Returns the role names, grouped by the column `holder` of `table`.
std::map<std::string, std::set<std::string>>
roles_in(const database& from, const char* table, const char* holder) {
  std::map<std::uint64_t, std::string> names;
  from.each("Role", "TRUE", [&](const row& one) {
    names[number_at(one, "Id")] = text_at(one, "RoleName");
  });
  std::map<std::string, std::set<std::string>> held;
  from.each(table, "TRUE", [&](const row& one) {
    if (const auto name = names.find(number_at(one, "RoleId"));
        name != names.end())
      held[text_at(one, holder)].insert(name->second);
  });
  return held;
}

void send_portal(const database& from, sender& out) {
  send_settings(from, true, out);
  std::map<std::string, std::vector<row>> tokens;
  for (auto& one : from.all("ConsumerToken"))
    tokens[text_at(one, "ConsumerId")].push_back(std::move(one));
  auto roles = roles_in(from, "ConsumerRole", "ConsumerId");
  units all;
  for (const auto& one : from.all("Consumer")) {
    const auto id = text_at(one, "Id");
    const auto& its = tokens[id];
    mg::Unit unit;
    *unit.mutable_consumer() =
        consumer_of(one, its.empty() ? row{} : its.back());
    unit.mutable_consumer()->mutable_roles()->Add(roles[id].begin(),
                                                  roles[id].end());
    if (its.size() != 1)
      report_skipped_unit(unit, its.empty() ? "it has no token"
                                            : "all tokens except the newest");
    if (!its.empty())
      all.push_back(std::move(unit));
  }
  for (const auto& [user, held] : roles_in(from, "UserRole", "UserId"))
    for (const auto& role : held) {
      auto& grant = *all.emplace_back().mutable_grant();
      grant.set_user(user);
      grant.set_role(role);
    }
  out.send(all);
}

/// `mark` is a table that only the expected Apollo database has.
database open(const database_url& url, const std::string& flag,
              const char* mark, const char* usual_name) {
  if (url.kind != database_url::product::mysql)
    throw state_error{
        {errc::invalid_argument,
         flag + ": Apollo needs a URL like mysql://HOST/DATABASE"}};
  database out(must(storage::mysql::open_snapshot(url)),
               !url.time_zone.empty());
  if (!out.has(mark))
    throw state_error{
        {errc::failed_precondition, flag + ": this is not an " + usual_name
                                        + ": it has no table " + mark}};
  return out;
}

std::string token_of(const apollo_options& wanted) {
  auto token = wanted.token_file.empty() ? wanted.token
                                         : must(read_file(wanted.token_file));
  if (token.starts_with("\xEF\xBB\xBF"))
    token.erase(0, 3);
  token.erase(token.find_last_not_of(" \r\n") + 1);
  if ((token.empty() && !wanted.token_file.empty())
      || printable(token) != token)
    throw state_error{
        {errc::invalid_argument, "the token must be one line of text"}};
  return token;
}

} // namespace

result<std::string> migrate(const migration_options& options) {
  const auto& also = options.apollo;
  std::optional<sender> out;
  const auto done = storage::sql::guarded([&] {
    const auto password = must(password_of(options.user));
    const auto url = must(url_of("--from", options, password));
    std::optional<database_url> portal_url;
    if (!also.portal.empty()) {
      auto other = options;
      other.from = also.portal;
      const bool is_another = !also.portal_user.empty();
      if (is_another)
        other.user = also.portal_user;
      portal_url =
          must(url_of("--portal", other,
                      is_another ? must(password_of(other.user)) : password));
    }
    const auto node = must(node_client::of_user(options.to));
    auto& to = out.emplace(
        must(node.at(cluster::address_text(node.where().host, also.port))),
        options, token_of(also));
    const auto open_portal = [&] {
      return open(*portal_url, "--portal", "ConsumerToken", "ApolloPortalDB");
    };
    // Only check access now, because the server would close an idle session.
    if (portal_url)
      open_portal();
    const auto from = open(url, "--from", "ReleaseHistory", "ApolloConfigDB");
    environment(from, to).send();
    if (portal_url)
      send_portal(open_portal(), to);
    to.finish();
    return migration_summary(to.totals_text(), to.refused(), options.dry_run);
  });
  if (!done)
    return migration_aborted(done.error(), out && out->has_written());
  return *done;
}

} // namespace muster::ctl::apollo
