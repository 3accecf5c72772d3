#include "tools/musterctl/conflux/client.hpp"

#include <chrono>
#include <cstdio>
#include <cstdlib>
#include <ctime>
#include <thread>

#include <boost/json/serialize.hpp>

#include "actors/core/base/base64.hpp"
#include "actors/core/base/join.hpp"
#include "actors/core/base/percent.hpp"
#include "protocols/base/fields/lenient_fields.hpp"
#include "tools/musterctl/accounts/cluster_login.hpp"
#include "tools/musterctl/client/contexts.hpp"
#include "tools/musterctl/client/login_files.hpp"
#include "tools/musterctl/io/contents.hpp"
#include "tools/musterctl/io/shown_text.hpp"

namespace muster::ctl::conflux {

namespace {

constexpr std::int64_t renewed_within_s = 600;
constexpr int waits_max = 35; // 2 s each, so longer than a quota's minute
constexpr int pages_max = 10'000;
constexpr std::size_t response_bytes_max = std::size_t{128} << 20U;

/// The Conflux address that a node of the context has reported, or "".
std::string& reported_server() {
  static std::string address;
  return address;
}

std::string server_of_context() {
  const auto node = must(node_client::of_user({default_nodes()}));
  const auto addresses = must(conflux_addresses(node));
  if (addresses.empty())
    refuse(node.name()
               + " has no Conflux API (conflux.enabled), or is behind a proxy; "
                 "in that case, pass --server URL",
           errc::unavailable);
  return reported_server() = addresses.front();
}

void add_defaults(command_options& to) {
  const auto defaults = read_defaults();
  const auto fill = [](std::string& value, const std::string& with) {
    if (value.empty())
      value = with;
  };
  to.server = server_or_default(to.server);
  fill(to.tenant, stringify(defaults, "default_tenant"));
  if (!to.output.empty())
    return;
  to.output = stringify(defaults, "default_output");
  fill(to.output, "table");
  if (to.output != "table" && to.output != "json" && to.output != "yaml")
    refuse(defaults_file().string()
           + ": default_output must be table, json or yaml");
}

} // namespace

result<std::string> execute_command(command& change, command_options options) {
  try {
    add_defaults(options);
    return change(options);
  } catch (const stop& ended) {
    if (&change == &login_status)
      print_notice("This checks the login for the Conflux API. For that of the "
                   "other commands, run 'musterctl whoami'");
    // The server's denial omits the resource, which an ID must not reveal.
    std::string resource;
    if (ended.why.code == errc::permission_denied && &change != &apply_folder)
      for (const auto& part :
           {options.tenant, options.app, options.env, options.name})
        if (!part.empty())
          resource.append(resource.empty() ? "" : "/").append(part);
    return fail(ended.why.code,
                printable(resource + (resource.empty() ? "" : ": ")
                          + ended.why.message));
  }
}

std::filesystem::path defaults_file() {
  const char* home = secure_getenv("HOME");
  if (home == nullptr || *home == '\0')
    return {};
  return std::filesystem::path(home) / ".conflux" / "config.yaml";
}

json::value read_defaults() {
  const auto file = defaults_file();
  if (std::error_code unknown; !std::filesystem::exists(file, unknown))
    return nullptr;
  const auto bytes = must(read_file(file));
  try {
    auto all = from_yaml(plain_text(bytes));
    if (!all.is_null() && !all.is_object())
      refuse("expected lines such as 'server_endpoint: URL'");
    return all;
  } catch (const stop& fault) {
    refuse(file.string() + ": " + fault.why.message);
  }
}

std::string server_or_default(const std::string& server) {
  if (server.empty() && active_context() != nullptr)
    return server_of_context();
  const auto out =
      server.empty() ? stringify(read_defaults(), "server_endpoint") : server;
  return out.empty() ? default_conflux_server : out;
}

std::string with_port(std::string server) {
  if (const auto all = addresses_in(server); all.size() > 1)
    return join(all, ",", with_port);
  while (server.ends_with('/'))
    server.pop_back();
  std::string scheme;
  std::uint16_t port = 8080;
  if (server.starts_with("https://") || server.starts_with("http://")) {
    scheme = server.substr(0, server.find('/') + 2);
    port = scheme == "https://" ? 443 : 80;
  }
  const auto at = parse_host_port(server.substr(scheme.size()), port);
  if (!at)
    refuse("invalid server '" + server
           + "': expected HOST, HOST:PORT or a URL without a path");
  return scheme + (at->host.contains(':') ? '[' + at->host + ']' : at->host)
         + ':' + std::to_string(at->port);
}

void print_notice(const std::string& line) {
  std::fprintf(stderr, "%s\n", printable(line).c_str());
}

std::string segment(const std::string& name, const std::string& subject) {
  if (name.empty())
    refuse(subject + " is required");
  if (name == "." || name == ".." || name.contains('/'))
    refuse(subject + ": '" + name + "' is not a valid name");
  return '/' + percent_encode(name);
}

std::string path_by_name(const command_options& of) {
  auto out = "/api/v1/configs" + segment(of.tenant, "--tenant");
  out += segment(of.app, "--app");
  out += segment(of.env, "--env");
  return out + segment(of.name, "the config's name");
}

std::string path_to_put(const command_options& of) {
  auto out = "/api/v1/tenants" + segment(of.tenant, "--tenant");
  out += "/apps" + segment(of.app, "--app");
  out += "/envs" + segment(of.env, "--env");
  return out + "/configs" + segment(of.name, "the config's name");
}

std::string content_of(const json::value& version) {
  const auto text = stringify(version, "content");
  return stringify(version, "content_encoding") == "base64"
             ? decode(base64::plain, text.substr(0, text.find('=')))
                   .value_or("")
             : text;
}

client client::without_login(const command_options& options) {
  return client(must(
      node_client::without_login({with_port(options.server), options.ca})));
}

client client::of_user(const command_options& options) {
  client out(
      must(node_client::of_user({with_port(options.server), options.ca})));
  // The login lists only the Conflux address of the node that issued it.
  if (out.token().empty() && options.server == reported_server())
    out.node_ = must(must(node_client::of_user({default_nodes(), options.ca}))
                         .at(options.server));
  out.renew();
  return out;
}

void client::renew() {
  const auto left = integer_at(claims_of(token()), "exp") - std::time(nullptr);
  if (node_.login().from != login_credentials::source::file
      || left > renewed_within_s)
    return;
  const auto saved = must(must(login_files::of_user()).find(node_.where()));
  if (!saved || saved->refresh_token.empty())
    return;
  try {
    auto anonymous = *this;
    anonymous.node_.set_token({});
    keep_login(
        saved->user,
        anonymous.send("POST", "/api/v1/auth/refresh",
                       json::object{{"refresh_token", saved->refresh_token}}));
  } catch (const stop&) {
    // The old token may still be valid. If not, the command reports it.
  }
}

void client::keep_login(const std::string& user, const json::value& response) {
  auto token = stringify(response, "token");
  if (token.empty())
    refuse(node_.name() + " returned no token", errc::data_loss);
  const auto saved =
      must(login_files::of_user())
          .save(node_.where(), {user, token, node_.ca(),
                                stringify(response, "refresh_token")});
  if (!saved)
    throw stop{saved.error()};
  node_.set_token(std::move(token));
}

std::string client::url() const {
  return (node_.ca() ? "https://" : "http://") + node_.name();
}

void client::refused(unsigned status, const std::string& body) const {
  const auto fields = parse_or_null(body);
  const auto kind = stringify(fields, "error");
  const auto reason = refusal_in(status, body).message;
  if (status == 401) {
    refuse("Authentication failed: "
               + (token().empty() ? "not logged in at " + node_.name() : reason)
               + (node_.login().from == login_credentials::source::environment
                      ? "; replace the token in MUSTER_TOKEN"
                      : "; log in with: " + node_.login_command("--server")),
           errc::unauthenticated);
  }
  if (status == 404 && kind == "NotFound")
    refuse(reason, errc::not_found);
  const auto code = status >= 500 || status == 429 || status == 404
                        ? errc::unavailable
                    : kind == "PermissionDenied" ? errc::permission_denied
                                                 : errc::failed_precondition;
  error why{code, node_.name() + " returned HTTP " + std::to_string(status)
                      + (reason.empty() ? "" : ": ") + reason};
  if (const auto user = user_in_token(token());
      code == errc::permission_denied && !user.empty())
    why.message += " (user '" + user + "')";
  if (status == 404)
    why.message += "; is this the Conflux port, and is conflux.enabled set?";
  throw stop{status == 504 ? with_unknown_outcome(why) : why};
}

json::value client::send(const std::string& method, const std::string& target,
                         const json::value& body) const {
  node_request request{.method = method,
                       .path = target,
                       .at_most = milliseconds(60'000),
                       .response_bytes_max = response_bytes_max};
  if (!body.is_null()) {
    request.headers.emplace_back("Content-Type", "application/json");
    request.bytes = json::serialize(body);
  }
  for (int waits = 0;; ++waits) {
    const auto response = node_.fetch(request);
    if (!response) {
      auto why = response.error();
      why.code = errc::unavailable;
      throw stop{method == "GET" ? why : with_unknown_outcome(why)};
    }
    if (response->status / 100 == 2) {
      auto out = parse_or_null(response->body);
      if (!out.is_structured())
        refuse(
            node_.name()
                + " returned an unexpected response; is this the Conflux port?",
            errc::unavailable);
      return out;
    }
    if (response->status != 429 || !waits_for_quota_ || waits == waits_max)
      refused(response->status, response->body);
    if (waits == 0)
      print_notice(
          "The tenant has reached its request limit for this minute; waiting");
    std::this_thread::sleep_for(std::chrono::seconds(2));
  }
}

json::value client::find(const std::string& target) const {
  try {
    return get(target);
  } catch (const stop& refusal) {
    if (refusal.why.code != errc::not_found)
      throw;
    return nullptr;
  }
}

json::array client::all(const std::string& target,
                        const std::string& list) const {
  json::array out;
  std::string cursor;
  for (int pages = 0; pages < pages_max; ++pages) {
    const auto page =
        get(target + (target.ends_with('?') ? "" : "&") + "limit=500"
            + (cursor.empty() ? "" : "&cursor=" + percent_encode(cursor)));
    for (const auto& each : items_at(page, list))
      out.push_back(each);
    cursor = stringify(page, {"pagination", "next_cursor"});
    if (cursor.empty())
      return out;
  }
  refuse("the list of " + list + " has too many pages", errc::unavailable);
}

} // namespace muster::ctl::conflux
