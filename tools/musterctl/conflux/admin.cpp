// Implements the `auth` and `admin` commands.
#include <cstdio>
#include <ctime>

#include <unistd.h>

#include "actors/core/base/error_reason.hpp"
#include "actors/core/base/utc_text.hpp"
#include "tools/musterctl/client/contexts.hpp"
#include "tools/musterctl/client/login_files.hpp"
#include "tools/musterctl/conflux/client.hpp"
#include "tools/musterctl/io/contents.hpp"
#include "tools/musterctl/io/password_input.hpp"

namespace muster::ctl::conflux {

namespace {

/// Reads byte by byte, because the password follows in the same input.
std::string ask_name() {
  if (isatty(STDIN_FILENO) != 0)
    std::fputs("Username: ", stderr);
  std::string name;
  for (char next = 0; name.size() < 4096 && ::read(STDIN_FILENO, &next, 1) == 1
                      && next != '\n';)
    name += next;
  if (name.ends_with('\r'))
    name.pop_back();
  if (name.empty())
    refuse("no user name was given; use --user, or the first line of standard "
           "input");
  return name;
}

/// Makes this server the default for later commands. An existing defaults file
/// belongs to the user and is not changed.
void remember_server(const client& api_client) {
  const auto file = defaults_file();
  const auto usual = stringify(read_defaults(), "server_endpoint");
  for (const auto& each :
       addresses_in(with_port(usual.empty() ? default_conflux_server : usual)))
    if (must(address_in(each)) == api_client.node().where())
      return;
  std::error_code unknown;
  std::filesystem::create_directory(file.parent_path(), unknown);
  if (write_file(file,
                 to_yaml(json::object{{"server_endpoint", api_client.url()}})))
    print_notice("Conflux commands now use this server by default ("
                 + file.string() + ')');
  else
    print_notice(
        "This is not the default server; pass --server, or set server_endpoint "
        "in ~/.conflux/config.yaml");
}

std::string path_of_tenant(const command_options& wanted) {
  return "/api/v1/tenants" + segment(wanted.tenant, "--tenant");
}

/// Formats the result of an idempotent change. A no-op is not a failure.
std::string verdict(const command_options& wanted, const json::value& answer) {
  if (wanted.output != "table")
    return shown_as(wanted.output, answer, {});
  print_notice(stringify(answer, "message"));
  return {};
}

} // namespace

std::string log_in(const command_options& wanted) {
  auto api_client = client::without_login(wanted);
  const auto user = wanted.user.empty() ? ask_name() : wanted.user;
  const auto password = must(read_password("Password for " + user + " at "
                                           + api_client.node().name()));
  json::value answer;
  try {
    answer = api_client.send(
        "POST", "/api/v1/auth/login",
        json::object{{"username", user}, {"password", password}});
  } catch (stop& refusal) {
    auto& why = refusal.why;
    why = without_unknown_outcome(why);
    if (why.code == errc::unauthenticated)
      why.message = "Authentication failed: wrong user name or password";
    throw;
  }
  if (stringify(answer, "token") == "AUTH_DISABLED") {
    print_notice(api_client.url()
                 + " has authentication disabled, so no login is needed");
  } else {
    api_client.keep_login(user, answer);
    print_notice("Login successful for user '" + user + "' at "
                 + api_client.url());
    if (secure_getenv("MUSTER_TOKEN") != nullptr)
      print_notice("MUSTER_TOKEN is set and overrides this login");
  }
  if (active_context() == nullptr)
    remember_server(api_client);
  return {};
}

std::string log_out(const command_options& wanted) {
  const auto server = with_port(wanted.server);
  const auto files = must(login_files::of_user());
  bool was_there = false;
  for (const auto& each : addresses_in(server))
    was_there = must(files.remove(must(address_in(each)))) || was_there;
  print_notice((was_there ? "Logged out at " : "Not logged in at ") + server);
  return {};
}

std::string login_status(const command_options& wanted) {
  const auto api_client = client::of_user(wanted);
  if (api_client.token().empty())
    refuse("not logged in; log in with: "
               + api_client.node().login_command("--server"),
           errc::unauthenticated);
  // Only the node knows whether the token is still valid.
  try {
    api_client.get("/api/v1/_cluster/leader");
  } catch (const stop& refusal) {
    if (refusal.why.code != errc::permission_denied)
      throw;
  }
  const auto claims = claims_of(api_client.token());
  const auto end = static_cast<std::uint64_t>(integer_at(claims, "exp"));
  return shown_as(
      wanted.output,
      json::object{{"user", stringify(claims, "sub")},
                   {"tenant", wanted.tenant},
                   {"server", api_client.url()},
                   {"expires_at", end == 0 ? "" : rfc3339_millis(end * 1000)}},
      {"user", "tenant", "server", "expires_at"});
}

std::string create_tenant(const command_options& wanted) {
  const bool is_json =
      wanted.quotas.size() == 1 && wanted.quotas[0].starts_with('{');
  const json::object given{
      {"name", wanted.name},
      {"quotas", is_json ? from_yaml(wanted.quotas[0])
                         : pairs_in(wanted.quotas, "--quotas")}};
  return shown_as(
      wanted.output,
      client::of_user(wanted).send("POST", "/api/v1/sa/tenants", given),
      {"name", "status", "quotas"});
}

std::string delete_tenant(const command_options& wanted) {
  const auto path = "/api/v1/sa/tenants" + segment(wanted.name, "the tenant");
  return verdict(wanted, client::of_user(wanted).send("DELETE", path, nullptr));
}

std::string create_user(const command_options& wanted) {
  const auto path = path_of_tenant(wanted) + "/users";
  const auto api_client = client::of_user(wanted);
  json::object given{{"username", wanted.name}};
  if (!wanted.role.empty())
    given["role"] = wanted.role;
  // If a script supplies no password, the node generates one.
  if (const auto password = read_new_password(wanted.name);
      password || isatty(STDIN_FILENO) != 0
      || password.error().reason != error_reason::no_password)
    given["password"] = must(password);
  const auto answer = api_client.send("POST", path, given);
  if (value_at(answer, "created") == false)
    print_notice("The user already exists; the password was not changed");
  std::vector<std::string> columns{"username", "roles"};
  if (!value_at(answer, "password").is_null())
    columns.emplace_back("password");
  return shown_as(wanted.output, answer, columns);
}

std::string grant_role(const command_options& wanted) {
  const auto path = path_of_tenant(wanted) + "/users"
                    + segment(wanted.user, "--user") + "/roles";
  return verdict(wanted,
                 client::of_user(wanted).send(
                     "POST", path, json::object{{"role", wanted.name}}));
}

std::string add_permission(const command_options& wanted) {
  const auto path =
      "/api/v1/_auth/roles" + segment(wanted.name, "the role") + "/permissions";
  const json::object given{{"tenant", wanted.tenant},
                           {"resource", wanted.resource},
                           {"action", wanted.action}};
  return verdict(wanted, client::of_user(wanted).send("POST", path, given));
}

std::string cluster_status(const command_options& wanted) {
  const auto api_client = client::of_user(wanted);
  const auto status = api_client.get("/api/v1/_cluster/status");
  if (wanted.output != "table")
    return shown_as(wanted.output, status, {});
  for (const auto& each : items_at(status, "errors"))
    print_notice(stringify(each));
  return shown_as(
      "table", value_at(api_client.get("/api/v1/_cluster/nodes"), "nodes"),
      {"node_id", "address", "status", "is_reachable", "log_index"});
}

std::string add_node(const command_options& wanted) {
  const auto answer = client::of_user(wanted).send(
      "POST", "/api/v1/_cluster/nodes", json::object{{"address", wanted.name}});
  print_notice(
      value_at(answer, "changed") == false
          ? "The node is already a member"
          : "The node is joining; follow it with 'musterctl member list'");
  return shown_as(wanted.output, answer, {"node_id", "address"});
}

} // namespace muster::ctl::conflux
