#include "tools/musterctl/client/node_client.hpp"

#include <algorithm>
#include <array>
#include <cstdint>
#include <cstdlib>
#include <filesystem>
#include <optional>
#include <string_view>

#include <boost/asio/ssl/context.hpp>
#include <boost/json.hpp>

#include "actors/core/base/base64.hpp"
#include "actors/core/base/denial_header.hpp"
#include "actors/core/base/error_reason.hpp"
#include "actors/core/base/join.hpp"
#include "actors/core/base/percent.hpp"
#include "actors/core/cluster/members.hpp"
#include "actors/support/tls/pem.hpp"
#include "protocols/base/fields/lenient_fields.hpp"
#include "protocols/outbound/blocking.hpp"
#include "protocols/outbound/trust_store.hpp"
#include "tools/musterctl/client/contexts.hpp"
#include "tools/musterctl/client/login_files.hpp"
#include "tools/musterctl/io/diagnostics.hpp"
#include "tools/musterctl/io/environment.hpp"
#include "tools/musterctl/io/shown_text.hpp"

namespace muster::ctl {

namespace {

namespace json = boost::json;

constexpr const char* token_variable = "MUSTER_TOKEN";

constexpr std::string_view with_tls = "https://";
constexpr std::string_view without_tls = "http://";

/// Returns the node's saved login, or nullopt if there is none or no folder for
/// logins exists.
result<std::optional<saved_login>> last_login(const host_port& node) {
  const auto files = login_files::of_user();
  return files ? files->find_for_cluster(node) : std::optional<saved_login>{};
}

/// Uses MUSTER_TOKEN, or else the saved login.
result<login_credentials> login_of(const std::optional<saved_login>& last) {
  login_credentials out;
  if (const char* token = secure_getenv(token_variable);
      token != nullptr && *token != '\0')
    out = {login_credentials::source::environment, {}, token};
  else if (last)
    out = {login_credentials::source::file, last->user, last->token};
  // The token goes into a header, so it must be visible ASCII only.
  if (std::ranges::all_of(out.token, [](char c) { return c > ' ' && c < 127; }))
    return out;
  return fail(errc::invalid_argument,
              out.from == login_credentials::source::environment
                  ? std::string(token_variable) + " is not a valid token"
                  : "the saved login is corrupt; run 'musterctl login' again");
}

tls::pem_files& client_certificate_files() {
  static tls::pem_files files;
  return files;
}

result<outbound::trust_store_ptr> tls_context(const std::string& ca) {
  auto out = outbound::trust_store::read("--ca", ca);
  const auto& own = client_certificate_files();
  if (!out || own.key.empty())
    return out;
  if (own.certificate.empty())
    return fail(errc::invalid_argument, "--client-key needs --client-cert");
  MUSTER_TRY(tls::read_files((*out)->context().native_handle(), own,
                             {"--ca", "--client-cert", "--client-key"}));
  return out;
}

/// As `saved_login::ca`.
result<std::optional<std::string>>
choose_ca(const node_options& wanted, const std::optional<saved_login>& last) {
  const auto kept = last ? last->ca : std::nullopt;
  if (wanted.node.starts_with(without_tls)) {
    if (!wanted.ca.empty())
      return fail(errc::invalid_argument,
                  "--ca cannot be used with an http:// address");
    return std::nullopt;
  }
  // Later commands may run in another working directory.
  if (!wanted.ca.empty())
    return std::filesystem::absolute(wanted.ca).string();
  const auto* context = active_context();
  if (context != nullptr && !context->ca.empty())
    return context->ca;
  if (const auto file = variable("MUSTER_CACERT"); !file.empty())
    return std::filesystem::absolute(file).string();
  if (!kept
      && (wanted.node.starts_with(with_tls)
          || (context != nullptr && context->nodes.starts_with(with_tls))
          || !client_certificate_files().key.empty()))
    return std::string{};
  return kept;
}

/// Extracts the most informative message from a response body.
std::string sentence_in(const std::string& body) {
  constexpr std::size_t bytes_max = 500; // excludes a proxy's error page
  const auto parsed = parse_or_null(body);
  const auto* fields = parsed.if_object();
  if (fields == nullptr)
    return body.size() <= bytes_max && !body.starts_with('<') ? body : "";
  // Nacos' envelopes put the code's name in `message` and the reason in `data`.
  auto reason = string_at(*fields, "data");
  return reason.empty() ? string_at(*fields, "message") : reason;
}

constexpr std::string_view wrong_credentials = "wrong user name or password";
constexpr std::string_view denied_text = "permission denied";
constexpr std::string_view md5_mismatch =
    "the config was not changed, because its md5 is not the expected one";

/// Replaces Nacos' error texts, which the server keeps for Nacos' clients.
std::string in_plain_english(std::string text) {
  using replacement = std::pair<std::string_view, std::string_view>;
  static constexpr auto whole_texts = std::to_array<replacement>({
      {"User not found! Please check user exist or password is right!",
       wrong_credentials},
      {"user not found!", wrong_credentials},
      {"have admin user cannot use it",
       "an administrator already exists; log in with 'musterctl login'"},
      {"Config not exist, please publish Config first",
       "the config does not exist"},
      {"Cas publish fail, server md5 may have changed", md5_mismatch},
      {"no matched ip found!",
       "no instance has this address; check the group and the cluster"},
      {"authorization failed!", denied_text},
      {"token expired!", "the token has expired or was revoked"},
      {"token invalid!", "the token is invalid"},
  });
  static constexpr auto endings = std::to_array<replacement>({
      {" already exist!", " already exists"},
      {" already exist", " already exists"},
      {" does not exist", " does not exist"},
      {" is not exist", " does not exist"},
      {" not exist!", " does not exist"},
      {" not exist", " does not exist"},
      {" is not found!", " does not exist"},
      {" not found!", " does not exist"},
  });
  for (const auto& [theirs, ours] : whole_texts)
    if (text == theirs)
      return std::string(ours);
  for (const auto& [theirs, ours] : endings)
    if (text.ends_with(theirs))
      return text.replace(text.size() - theirs.size(), theirs.size(), ours);
  return text;
}

/// These refusals name flags without their command, or abbreviate them. The
/// server cannot reword them, because replicas of all versions store them.
std::string explanation_of_flags(std::string_view text) {
  using explanation = std::pair<std::string_view, std::string_view>;
  constexpr std::string_view policy_flags =
      "To add that rule and keep the others, pass it to 'musterctl policy "
      "update'";
  static constexpr auto explanations = std::to_array<explanation>({
      {"set the policy with --trust", policy_flags},
      {"exempt it with --exempt", policy_flags},
      {"only the policy itself can", policy_flags},
      {" --gray...", "For the last flag, pass --gray-ips or --gray-labels with "
                     "the clients, or --gray to keep them"},
  });
  for (const auto& [phrase, sentence] : explanations)
    if (text.contains(phrase))
      return ". " + std::string(sentence);
  return {};
}

/// Nacos' responses have no code for these cases. `text` is in plain English.
error_reason reason_of_nacos_text(std::string_view text) {
  if (text == wrong_credentials)
    return error_reason::wrong_credentials;
  if (text.ends_with("the config does not exist"))
    return error_reason::config_not_found;
  // Nacos sends this with status 403 for another config's history ID.
  if (text.contains("Please check dataId, group"))
    return error_reason::config_version_not_found;
  // This is Nacos' message for an unknown history ID.
  return text.ends_with("Source must not be null")
             ? error_reason::config_version_not_found
             : error_reason::none;
}

constexpr std::string_view unknown_outcome_note =
    "; the change may or may not have been applied";

std::string advice(const login_credentials& login, const std::string& node,
                   const std::string& reason, const std::string& again) {
  switch (login.from) {
  case login_credentials::source::environment:
    return node + " rejected the token in " + token_variable + " (" + reason
           + "); replace it, or unset it and log in again: " + again;
  case login_credentials::source::file:
    return node + " rejected the saved login (" + reason
           + "); log in again: " + again;
  default:
    return node + " requires authentication; log in with: " + again;
  }
}

/// For a node that names no permission: it is older, or the route is only for
/// administrators.
std::string denied_request(const login_credentials& login,
                           const node_request& request) {
  const auto user =
      login.user.empty() ? user_in_token(login.token) : login.user;
  parameters names;
  for (const auto* given : {&request.query, &request.form})
    for (const auto& [name, value] : *given)
      if (!value.empty()
          && (name == "namespaceId" || name == "groupName" || name == "dataId"
              || name == "serviceName"))
        names.emplace_back(name, value);
  return (user.empty() ? "this token" : "user '" + user + "'")
         + " is not allowed to " + request.method + ' '
         + request.path.substr(0, request.path.find('?'))
         + (names.empty() ? "" : "?") + encoded(names);
}

} // namespace

json::value claims_of(const std::string& token) {
  const auto rest = token.substr(token.find('.') + 1);
  return parse_or_null(
      decode(base64::url, rest.substr(0, rest.find('.'))).value_or(""));
}

std::string user_in_token(const std::string& token) {
  return string_at(claims_of(token), "sub");
}

std::string encoded(const parameters& all) {
  return join(all, "&", [](const auto& pair) {
    return percent_encode(pair.first) + '=' + percent_encode(pair.second);
  });
}

error refusal_in(unsigned status, const std::string& body) {
  constexpr std::string_view nobody = "Code: 401, Message: ";
  constexpr std::string_view somebody = "Code: 403, Message: ";
  auto text = sentence_in(body);
  // Nacos also responds with 403 to unauthenticated callers.
  const bool unknown = status == 401 || text.starts_with(nobody);
  if (text.starts_with(nobody) || text.starts_with(somebody))
    text.erase(0, nobody.size());
  while (text.ends_with('\n') || text.ends_with('\r') || text.ends_with('.'))
    text.pop_back();
  // A proxy responds with 502 or 504 for a node that is down.
  const bool is_down = status >= 502 && status <= 504;
  const auto code = unknown         ? errc::unauthenticated
                    : status == 403 ? errc::permission_denied
                    : is_down       ? errc::unavailable
                                    : errc::failed_precondition;
  const auto plain = in_plain_english(std::move(text));
  return {plain == md5_mismatch ? errc::aborted : code,
          printable(plain) + explanation_of_flags(plain),
          reason_of_nacos_text(plain)};
}

error with_unknown_outcome(error why) {
  if (why.reason != error_reason::connection_refused
      && why.reason != error_reason::certificate_rejected) {
    why.message += unknown_outcome_note;
    why.reason = error_reason::outcome_unknown;
  }
  return why;
}

error without_unknown_outcome(error why) {
  if (why.reason == error_reason::outcome_unknown) {
    why.message.resize(why.message.size() - unknown_outcome_note.size());
    why.reason = error_reason::none;
  }
  return why;
}

result<host_port> address_in(const std::string& node) {
  constexpr std::uint16_t usual_port = 8848;
  std::string_view rest = node;
  for (const auto scheme : {with_tls, without_tls})
    if (rest.starts_with(scheme))
      rest.remove_prefix(scheme.size());
  if (auto at = parse_host_port(rest, usual_port))
    return std::move(*at);
  return fail(errc::invalid_argument, "invalid node address '" + printable(node)
                                          + "': expected HOST or HOST:PORT");
}

void use_client_certificate(std::string certificate, std::string key) {
  auto& files = client_certificate_files();
  files.key = key.empty() ? certificate : std::move(key);
  files.certificate = std::move(certificate);
}

std::pair<std::string, std::string> client_certificate() {
  const auto& files = client_certificate_files();
  return {files.certificate, files.key};
}

node_client::node_client(host_port where)
    : where_(std::move(where)),
      name_(cluster::address_text(where_.host, where_.port)) {}

std::vector<std::string> addresses_in(const std::string& nodes) {
  std::vector<std::string> out(1);
  for (const char c : nodes)
    if (c == ',')
      out.emplace_back();
    else if (c != ' ' || !out.back().empty())
      out.back() += c;
  // In `https://a,b`, nothing may go to b in plain text by mistake.
  if (nodes.starts_with(with_tls))
    for (auto& each : out)
      if (!each.contains("://"))
        each.insert(0, with_tls);
  return out;
}

result<node_client> node_client::open(const node_options& options,
                                      bool as_user) {
  constexpr milliseconds probe_timeout{3'000};
  std::vector<node_client> all;
  for (const auto& address : addresses_in(options.node)) {
    auto one = open_one({address, options.ca}, as_user);
    MUSTER_TRY(one);
    all.push_back(std::move(*one));
  }
  if (all.size() == 1)
    return all.front();
  const node_client* reachable = nullptr;
  for (const auto& each : all) {
    const auto probe =
        each.at_port(each.where_.port, {})
            .send({.path = "/health/ready", .at_most = probe_timeout});
    // The ports of other APIs have no such route.
    if (probe && probe->status < 500)
      return each;
    warn(probe ? each.name_ + " is not ready" : probe.error().message);
    if (probe && reachable == nullptr)
      reachable = &each;
  }
  // A node that is not ready can still report what is wrong.
  if (reachable != nullptr)
    return *reachable;
  return fail(errc::unavailable,
              "none of these nodes can be reached: " + printable(options.node));
}

result<node_client> node_client::open_one(const node_options& options,
                                          bool as_user) {
  auto where = address_in(options.node);
  MUSTER_TRY(where);
  node_client out(std::move(*where));
  const auto last = last_login(out.where_);
  MUSTER_TRY(last);
  auto ca = choose_ca(options, *last);
  MUSTER_TRY(ca);
  out.ca_ = std::move(*ca);
  if (out.ca_) {
    auto trusted = tls_context(*out.ca_);
    MUSTER_TRY(trusted);
    out.trusted_ = std::move(*trusted);
  }
  if (as_user) {
    auto login = login_of(*last);
    MUSTER_TRY(login);
    out.login_ = std::move(*login);
  }
  return out;
}

result<node_client> node_client::without_login(const node_options& options) {
  return open(options, false);
}

result<node_client> node_client::of_user(const node_options& options) {
  return open(options, true);
}

result<node_client> node_client::direct(const std::string& node,
                                        outbound::trust_store_ptr trusted) {
  auto where = address_in(node);
  MUSTER_TRY(where);
  node_client out(std::move(*where));
  out.trusted_ = std::move(trusted);
  return out;
}

result<node_client> node_client::at(const std::string& node) const {
  auto where = address_in(node);
  MUSTER_TRY(where);
  auto out = *this;
  out.where_ = std::move(*where);
  out.name_ = cluster::address_text(out.where_.host, out.where_.port);
  return out;
}

node_client node_client::at_port(std::uint16_t port, std::string token) const {
  auto out = *this;
  out.where_.port = port;
  out.name_ = cluster::address_text(where_.host, port);
  out.login_ = {login_credentials::source::none, {}, std::move(token)};
  return out;
}

result<node_response> node_client::fetch(const node_request& request) const {
  outbound::request sent{.url = {.is_secure = trusted_ != nullptr,
                                 .host = where_.host,
                                 .port = where_.port,
                                 .path = request.path,
                                 .query = encoded(request.query)},
                         .method = request.method};
  if (!request.form.empty()) {
    sent.headers.emplace_back("Content-Type",
                              "application/x-www-form-urlencoded");
    sent.body = encoded(request.form);
  } else if (!request.bytes.empty()) {
    sent.headers.emplace_back("Content-Type", "application/octet-stream");
    sent.body = request.bytes;
  }
  if (!login_.token.empty())
    sent.headers.emplace_back("Authorization", "Bearer " + login_.token);
  sent.headers.emplace_back(denial_header, "explain");
  for (const auto& [name, value] : request.headers)
    sent.set_header(name, value);
  auto response = outbound::fetch_blocking(
      std::move(sent), {.timeout = request.at_most,
                        .body_bytes_max = request.response_bytes_max,
                        .tls = {.trusted = trusted_},
                        .proxies = nullptr});
  MUSTER_TRY(response);
  node_response out{response->status, std::move(response->body)};
  if (out.status == 403) {
    const auto denial = percent_decode(response->header(denial_header));
    out.denial = denial.empty() ? denied_request(login_, request) : denial;
  }
  return out;
}

result<node_response> node_client::send(const node_request& request) const {
  auto response = fetch(request);
  if (response)
    return response;
  auto why = response.error();
  if (why.reason == error_reason::connection_refused)
    why.message += "; is Muster running there?";
  else if (why.reason == error_reason::certificate_rejected && ca_ == "")
    why.message += "; if the node has a private CA, pass --ca FILE";
  else if (request.method != "GET" && !request.path.ends_with("/login"))
    why = with_unknown_outcome(std::move(why));
  return std::unexpected(why);
}

std::string node_client::login_command(const std::string& address_flag) const {
  std::string out = "musterctl login";
  const auto add = [&out](const std::string& flag, const std::string& value) {
    if (!value.empty())
      out += ' ' + flag + ' ' + shell_word(value);
  };
  if (const auto* context = active_context())
    add("--context", context->name);
  if (!is_node_of_context(where_)) {
    const auto& files = client_certificate_files();
    const auto* plain_scheme = address_flag == "--node" ? "" : "http://";
    add(address_flag, (ca_ ? "https://" : plain_scheme) + name_);
    add("--ca", ca_.value_or(""));
    add("--client-cert", ca_ ? files.certificate : "");
    add("--client-key", ca_ && files.key != files.certificate ? files.key : "");
  }
  add("--user", login_.user == "nacos" ? "" : login_.user);
  return out;
}

error node_client::failure(const node_response& response) const {
  auto why = refusal_in(response.status, response.body);
  if (why.message == denied_text && !response.denial.empty())
    why.message += ": " + printable(response.denial);
  if (why.code == errc::unauthenticated)
    return {why.code,
            advice(login_, name_, why.message, login_command("--node"))};
  // The refusal has no code of its own.
  if (response.status == 400 && !trusted_
      && response.body.contains("accepts only HTTPS"))
    return {why.code, name_ + " accepts only TLS; connect with --node https://"
                          + name_ + " --ca FILE"};
  return {why.code,
          name_ + " returned HTTP " + std::to_string(response.status)
              + (why.message.empty() ? "" : ": ") + why.message,
          why.reason};
}

result<std::string> node_client::ask(const node_request& request) const {
  auto response = send(request);
  MUSTER_TRY(response);
  if (response->status == 200)
    return std::move(response->body);
  // Nacos reports missing credentials as a wrong password.
  if (response->status == 403 && login_.token.empty()
      && !request.path.contains("/login")
      && refusal_in(403, response->body).reason
             == error_reason::wrong_credentials)
    response->status = 401;
  return std::unexpected(failure(*response));
}

} // namespace muster::ctl
