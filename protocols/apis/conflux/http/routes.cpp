#include "protocols/apis/conflux/http/routes.hpp"

#include <algorithm>
#include <limits>
#include <list>
#include <string>
#include <utility>

#include "actors/core/audit/text.hpp"
#include "actors/core/base/utc_text.hpp"
#include "protocols/apis/conflux/http/query.hpp"
#include "protocols/apis/conflux/http/responses.hpp"
#include "protocols/apis/conflux/operations/request_fields.hpp"
#include "protocols/apis/conflux/webhooks/routes.hpp"
#include "protocols/base/async/offload.hpp"
#include "protocols/base/formats/syntax.hpp"
#include "protocols/base/text/words.hpp"
#include "protocols/base/validation/content.hpp"

namespace muster::conflux {

namespace {
namespace config_api {

using common::context;
using common::same_letters;
using http::method;

// -- fetch --------------------------------------------------------------------

struct fetch_request {
  pb::Name name;
  std::vector<pb::Label> labels;
  std::string form; ///< json, raw, or empty: as `Accept` says
  consistency how = consistency::local;
};

void set_label(std::vector<pb::Label>& all, std::string_view name,
               std::string_view value) {
  auto found = std::ranges::find_if(all, [name](const pb::Label& one) {
    return same_letters(one.name(), name);
  });
  auto& label = found != all.end() ? *found : all.emplace_back();
  label.set_name(std::string(name));
  label.set_value(std::string(value));
}

result<fetch_request> fetch_request_of(const http::request& request) {
  constexpr std::string_view in_header = "x-client-label-";
  constexpr std::string_view in_query = "label.";
  constexpr std::size_t fields_max = 256;
  const auto query = query_of(request);
  if (request.headers.size() + query.all().size() > fields_max)
    return fail(errc::invalid_argument, "too many headers and labels");
  fetch_request out;
  out.name.set_tenant(std::string(request.path_value("tenant")));
  out.name.set_app(std::string(request.path_value("app")));
  out.name.set_env(std::string(request.path_value("env")));
  out.name.set_name(std::string(request.path_value("name")));
  for (const auto& [name, value] : request.headers)
    if (same_letters(name.substr(0, in_header.size()), in_header))
      set_label(out.labels, name.substr(in_header.size()), value);
  for (const auto& [name, value] : query.all()) {
    if (name == "format") {
      if (value != "json" && value != "raw")
        return fail(errc::invalid_argument, "invalid format '"
                                                + audit::clip(value)
                                                + "': expected json or raw");
      out.form = value;
    } else if (name == "consistency") {
      if (value == "linearizable" || value == "strong")
        out.how = consistency::linearizable;
      else if (value != "stale")
        return fail(errc::invalid_argument,
                    "invalid consistency '" + audit::clip(value)
                        + "': expected stale, strong or linearizable");
    } else {
      set_label(out.labels,
                name.substr(name.starts_with(in_query) ? in_query.size() : 0),
                value);
    }
  }
  return out;
}

http::response as_json(const fetched& got) {
  const auto& name = got.config.name();
  json::object out;
  out["namespace"] = json::object{
      {"tenant", name.tenant()}, {"app", name.app()}, {"env", name.env()}};
  out["name"] = name.name();
  add_content(out, got.version.content());
  out["format"] = got.version.format();
  out["version_id"] = got.version.id();
  out["hash"] = got.version.hash();
  out["created_at"] = rfc3339_millis(got.version.created_ms());
  return respond(200, out);
}

http::response as_it_is(const http::request& request, pb::Version& version) {
  auto tag = "\"" + std::to_string(version.id()) + "-" + version.hash() + "\"";
  http::response out;
  if (request.header("If-None-Match").contains(tag))
    out.status = 304;
  else
    out = http::reply(200, validation::media_type_of(version.format()),
                      std::move(*version.mutable_content()));
  out.headers.emplace_back("ETag", std::move(tag));
  // This is user content, so a browser must not run scripts in XML.
  out.headers.emplace_back("X-Content-Type-Options", "nosniff");
  out.headers.emplace_back("Content-Security-Policy",
                           "sandbox; default-src 'none'");
  return out;
}

awaitable<http::response> fetch_config(context& request) {
  auto asked = fetch_request_of(request.request);
  if (!asked)
    co_return respond(asked.error());
  const auto by = call_of(request);
  auto got = co_await fetch(by, std::move(asked->name),
                            std::move(asked->labels), asked->how);
  if (!got)
    co_return respond(got.error());
  const bool wants_json =
      asked->form.empty()
          ? got->version.format() != "json"
                && request.request.header("Accept").contains("application/json")
          : asked->form == "json";
  auto out =
      wants_json ? as_json(*got) : as_it_is(request.request, got->version);
  out.headers.emplace_back("X-Config-Version",
                           std::to_string(got->version.id()));
  out.headers.emplace_back("X-Config-Hash", "sha256:" + got->version.hash());
  // The response depends on labels and permissions, which proxies do not know.
  out.headers.emplace_back("Cache-Control", "private, no-cache");
  co_return out;
}

// -- bodies that may be a file ------------------------------------------------

/// How to treat a JSON body that has none of the request's members.
enum class other_json : std::uint8_t {
  file,    ///< if the config is JSON
  request, ///< where a misspelt one would be released to clients as a file
};

struct body_read {
  result<json::object> asked;
  bool is_file = false;
};

std::string_view media_type_in(const http::request& request) {
  const auto type = request.header("Content-Type");
  return common::trim(type.substr(0, type.find(';')));
}

/// Whether this is a content type that clients send by default.
bool says_no_format(std::string_view type) {
  return type.empty() || same_letters(type, "text/plain")
         || same_letters(type, "application/octet-stream")
         || same_letters(type, "application/x-www-form-urlencoded");
}

bool begins_as_object(std::string_view body) {
  return common::trim(common::without_byte_order_mark(body)).starts_with('{');
}

bool is_request(const json::value& body) {
  const auto* all = body.if_object();
  return all != nullptr
         && (all->contains("content")
             || (!all->empty()
                 && extract::check_known_fields(*all,
                                                extract::content_field_names)));
}

body_read as_file(const http::request& request, std::string_view if_format) {
  json::object asked;
  if (const auto type = media_type_in(request); !says_no_format(type))
    asked["format"] = type;
  add_target(request, asked);
  asked["content"] = request.body;
  if (!if_format.empty())
    asked["if_format"] = if_format;
  return {std::move(asked), true};
}

body_read read_body(const http::request& request, other_json is) {
  const auto type = media_type_in(request);
  const auto query = query_of(request);
  const auto raw = query.get("raw", "false");
  if (raw != "true" && raw != "false")
    return {fail(errc::invalid_argument, "raw must be true or false")};
  if (raw == "true")
    return as_file(request, {});
  // A missing file must not release an empty config.
  if (request.body.empty())
    return {request_fields_of(request)};
  if (!same_letters(type, "application/json")
      && !(says_no_format(type) && begins_as_object(request.body)))
    return as_file(request, {});
  if (is == other_json::request)
    return {request_fields_of(request)};
  auto body = read_json(request.body);
  if (!body)
    return {std::unexpected(body.error())};
  if (!is_request(*body))
    return as_file(request, "json");
  add_target(request, body->get_object());
  return {std::move(body->get_object())};
}

/// `curl -d @file` drops line ends. The rest may even be valid, as one comment.
bool may_have_lost_line_ends(const http::request& request) {
  return request.header("User-Agent").starts_with("curl/")
         && !request.body.contains('\n') && !request.body.contains('\r')
         && !begins_as_object(request.body);
}

awaitable<http::response> run_with_content(operation& what, context& request,
                                           other_json is) {
  constexpr std::string_view hint =
      "the body is a single line; curl -d removes the line breaks of a file, "
      "so use --data-binary";
  const auto& sent = request.request;
  body_read parsed;
  std::function<void()> parse = [&] { parsed = read_body(sent, is); };
  const auto ran =
      co_await common::offload_if_large(sent.body.size(), std::move(parse));
  if (!ran)
    co_return respond(ran.error());
  auto& [asked, is_file] = parsed;
  if (!asked)
    co_return respond(asked.error());
  asked->erase("raw");
  // If the header and the body disagree, the safer setting wins.
  if (const auto word = sent.header("X-Encrypt"); !word.empty()) {
    auto& how = (*asked)["encryption"];
    auto& enabled = how.is_object() ? how.get_object()["enabled"] : how;
    if (enabled.is_null() || enabled == false)
      enabled = word;
  }
  const auto by = call_of(request);
  auto done = co_await what(by, std::move(*asked));
  if (is_file && may_have_lost_line_ends(sent)) {
    if (done)
      done->body.as_object()["warning"] = hint;
    else if (done.error().code == errc::invalid_argument)
      done.error().message.append(" (").append(hint).append(")");
  }
  co_return done ? respond(done->status, done->body) : respond(done.error());
}

template <operation& What, other_json Is = other_json::request>
awaitable<http::response> with_content(context& request) {
  return run_with_content(What, request, Is);
}

// -- other bodies -------------------------------------------------------------

result<json::object> rules_in(const http::request& request) {
  auto body = read_json(request.body);
  MUSTER_TRY(body);
  json::object asked;
  if (body->is_object())
    asked = std::move(body->get_object());
  else
    asked["releases"] = std::move(*body);
  add_target(request, asked);
  return asked;
}

awaitable<http::response> put_rules(context& request) {
  return run(put_releases, request, rules_in(request.request));
}

awaitable<http::response> refuse_percentage(context& /*request*/) {
  co_return respond(error{errc::unimplemented,
                          "canary releases by percentage are not "
                          "supported; publish a canary with labels"});
}

// -- tables -------------------------------------------------------------------

/// Builds routes whose patterns are assembled at run time.
class table {
public:
  void add(method verb, std::string pattern, common::handler call,
           std::size_t body_bytes_max = 0) {
    rows_.push_back({.verb = verb,
                     .pattern = patterns_.emplace_back(std::move(pattern)),
                     .needs = verb == method::get ? reads : audited_in_handler,
                     .call = call,
                     .body_bytes_max = body_bytes_max});
  }
  void add_fetch(std::string pattern) {
    add(method::get, std::move(pattern), fetch_config);
    rows_.back().traits = common::route_trait::io_thread;
  }
  void add_signed(std::string pattern, common::handler call) {
    add(method::post, std::move(pattern), call);
    rows_.back().needs = account_or_signature;
  }
  std::span<const common::route> rows() const noexcept { return rows_; }

private:
  std::list<std::string> patterns_;
  std::vector<common::route> rows_;
};

/// Selects the listener's maximum body size.
constexpr auto long_body = std::numeric_limits<std::size_t>::max();

void add_config(table& to, const std::string& at) {
  to.add(method::get, at, serve<get_config>);
  to.add(method::put, at, serve<update_config>, long_body);
  to.add(method::patch, at, serve<update_config>, long_body);
  to.add(method::del, at, serve<delete_config>);
  to.add(method::get, at + "/versions", serve<list_versions>);
  to.add(method::post, at + "/versions",
         with_content<create_version, other_json::file>, long_body);
  to.add(method::get, at + "/versions/{version_id}", serve<get_version>);
  to.add(method::get, at + "/releases", serve<get_releases>);
  to.add(method::put, at + "/releases", put_rules);
  to.add(method::post, at + "/publish", with_content<publish>, long_body);
  to.add(method::post, at + "/rollback", serve<rollback>);
  to.add(method::get, at + "/resolve", serve<resolve>);
}

void add_proposals(table& to, const std::string& at) {
  to.add(method::get, at, serve<list_proposals>);
  to.add(method::get, at + "/{id}", serve<get_proposal>);
  to.add_signed(at + "/{id}/approve", serve_approve);
  to.add_signed(at + "/{id}/reject", serve_reject);
  to.add(method::post, at + "/{id}/cancel", serve<cancel>);
}

/// Returns the routes that start with /v1 or /api/v1.
table versioned_rows() {
  const std::string name = "/{tenant}/{app}/{env}/{name}";
  table out;
  out.add_fetch("/v1/fetch/config" + name);
  out.add_fetch("/v1/fetch/configs" + name);
  out.add(method::get, "/v1/mgt/configs", serve<list_configs>);
  out.add(method::post, "/v1/mgt/configs", with_content<create_config>,
          long_body);
  add_config(out, "/v1/mgt/configs/{id}");
  add_config(out, "/v1/configs" + name);
  add_proposals(out, "/v1/mgt/proposals");
  return out;
}

/// Returns the routes whose /api/v1 prefix is optional.
table bare_rows() {
  table out;
  out.add(method::post, "/tenants/{tenant}/configs",
          with_content<create_config>, long_body);
  out.add(method::put, "/tenants/{tenant}/apps/{app}/envs/{env}/configs/{name}",
          with_content<put_config>, long_body);
  out.add(method::post, "/releases/canary", refuse_percentage);
  add_proposals(out, "/proposals");
  return out;
}

} // namespace config_api
} // namespace

std::vector<common::product>
config_products(const std::shared_ptr<const api_context>& shared) {
  static const auto versioned = config_api::versioned_rows();
  static const auto bare = config_api::bare_rows();
  return {product_of("/api", versioned.rows(), shared),
          product_of("/api/v1", bare.rows(), shared)};
}

} // namespace muster::conflux
