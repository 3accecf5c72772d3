#include "actors/core/base/error_reason.hpp"
#include "actors/core/base/text.hpp"
#include "protocols/base/async/offload.hpp"
#include "protocols/base/async/render_slots.hpp"
#include "protocols/frontend/routing/audit_overwrite.hpp"
#include "protocols/base/http/response_writer.hpp"
#include "protocols/base/text/json_out.hpp"
#include "protocols/apis/nacos/codec/config_choice.hpp"
#include "protocols/apis/nacos/codec/names.hpp"
#include "protocols/apis/nacos/configs/conditional.hpp"
#include "protocols/apis/nacos/configs/content_check.hpp"
#include "protocols/apis/nacos/http/configs/handlers.hpp"
#include "protocols/apis/nacos/http/handlers.hpp"
#include "protocols/apis/nacos/http/read.hpp"
#include "protocols/apis/nacos/http/render_in_worker.hpp"
#include "protocols/apis/nacos/http/transfer/routes.hpp"

/// Configs: publish, get, delete.
namespace muster::nacos {

namespace {

namespace config_slot = common::config_slot;

constexpr std::string_view absent_text = "config data not exist";

client_labels labels_with_tag(const http::request& request) {
  return labels_of(request, trim(request.params().get("tag")));
}

std::string_view mime_of(std::string_view type) noexcept {
  if (type == "json")
    return json_utf8_type;
  if (type == "xml")
    return "application/xml;charset=UTF-8";
  if (type == "html")
    return "text/html;charset=UTF-8";
  return text_type;
}

/// The headers of 2.2.
void add_config_headers(response& answer, const config_snapshot& snapshot,
                        const chosen_version& chosen) {
  auto& headers = answer.headers;
  headers.reserve(8);
  headers.emplace_back("Config-Type", type_of(snapshot, chosen));
  headers.emplace_back("Content-MD5", chosen.body->md5);
  add_no_cache(answer);
  const wall_time modified{milliseconds{chosen.body->modify_time_ms}};
  headers.emplace_back("Last-Modified", http::http_date(modified));
  if (!chosen.gray)
    headers.emplace_back("Encrypted-Data-Key", chosen.body->encrypted_data_key);
  if (chosen.beta())
    headers.emplace_back("isBeta", "true");
  if (chosen.tagged())
    headers.emplace_back("tag", common::url_encode(chosen.gray->expression));
}

response content_reply(const config_snapshot& snapshot,
                       const chosen_version& chosen) {
  const auto mime = mime_of(type_of(snapshot, chosen));
  auto answer = http::reply(200, mime, chosen.body->content);
  add_config_headers(answer, snapshot, chosen);
  // A browser would run the scripts in HTML or XML with this server's origin.
  if (mime != text_type && mime != json_utf8_type) {
    answer.headers.emplace_back("Content-Security-Policy", "sandbox");
    answer.headers.emplace_back("X-Content-Type-Options", "nosniff");
  }
  return answer;
}

/// What every client gets of a config without grays is rendered once.
response cached_content(const config_snapshot& snapshot) {
  if (auto kept = snapshot.rendered.find(config_slot::http_content))
    return http::reply(std::move(kept));
  const auto answer = content_reply(snapshot, {snapshot.formal.get(), nullptr});
  return http::reply(
      snapshot.rendered.keep(config_slot::http_content, http::render(answer)));
}

/// ConfigInfo4Beta of the beta, or null.
std::string beta_json(const config_snapshot* snapshot) {
  std::string out;
  for (std::size_t i = 0; snapshot && i < snapshot->grays.size(); ++i) {
    const auto& gray = *snapshot->grays[i];
    if (gray.name != beta_gray_name)
      continue;
    common::json_out(out)
        .object()
        .member("id", std::to_string(gray.body.id))
        .member("dataId", snapshot->key.data_id)
        .member("group", snapshot->key.group)
        .member("content", gray.body.content)
        .member("md5", gray.body.md5)
        .member("encryptedDataKey", nullptr)
        .member("tenant", snapshot->key.space)
        .member("appName", gray.body.app_name)
        .member("type", nullptr)
        .member("betaIps", gray.expression)
        .end();
    return out;
  }
  return "null";
}

bool asks_for_beta(const common::params& params) {
  return params.get("beta") == "true";
}

awaitable<response> beta_get(context& c, key_view key) {
  const auto snapshot = co_await common::load_config(asker_of(c), key);
  if (!snapshot)
    co_return error_reply(family::config_v1, c.request,
                          to_api_error(snapshot.error()));
  auto answer = rest_result(200, "query beta ok", beta_json(snapshot->get()));
  answer.content_type = json_utf8_type;
  co_return answer;
}

awaitable<result<model::outcome>> remove_config(context& c, key_view key,
                                         std::string gray) {
  const auto& request = c.request;
  auto command = remove_command(key, gray, configs::author_of(c),
                                request.source_ip(), c.node.time().wall());
  co_return co_await common::change_config(asker_of(c), key,
                                           std::move(command));
}

awaitable<response> beta_stop(context& c, key_view key) {
  std::string gray{beta_gray_name};
  const auto done = co_await remove_config(c, key, std::move(gray));
  if (!done && done.error().code != errc::not_found)
    co_return error_reply(family::config_v1, c.request,
                          to_api_error(done.error()));
  const auto stopped = done && done->existed;
  auto answer = stopped ? rest_result(200, "stop beta ok", "true")
                        : rest_result(500, "remove beta data error", "false");
  answer.content_type = json_utf8_type;
  co_return answer;
}

/// `ifRevision` is Muster's own. Gray versions do not support it.
or_error<std::optional<std::uint64_t>> read_revision(const context& c,
                                                     bool is_gray) {
  const auto text = c.request.params().find("ifRevision");
  if (!text)
    return std::nullopt;
  if (is_gray)
    return refuse(invalid("ifRevision cannot be used with a gray version"));
  const auto revision = parse_number<std::uint64_t>(*text);
  if (!revision)
    return refuse(invalid("ifRevision must be a whole number"));
  return revision;
}

awaitable<or_error<void>> remove_unchanged(context& c, key_view key,
                                           std::uint64_t revision) {
  config_form form;
  form.key = key;
  form.user = configs::author_of(c);
  form.source_ip = c.request.source_ip();
  const auto done =
      co_await configs::remove_if_revision(asker_of(c), form, revision);
  if (!done)
    co_return refuse(configs::write_error(done.error()));
  co_return or_error<void>{};
}

awaitable<or_error<void>> remove_by_form(context& c, key_view key) {
  const auto tag = trim(c.request.params().get("tag"));
  const auto revision = read_revision(c, !tag.empty());
  if (!revision)
    co_return refuse(revision.error());
  if (const auto expected = *revision)
    co_return co_await remove_unchanged(c, key, *expected);
  auto gray = tag.empty() ? std::string{} : tag_gray_name(tag);
  const auto done = co_await remove_config(c, key, std::move(gray));
  if (!done && done.error().code != errc::not_found)
    co_return refuse(to_api_error(done.error()));
  co_return or_error<void>{};
}

awaitable<or_error<void>> publish(context& c, family of) {
  const auto form = read_publish(c, of);
  if (!form)
    co_return refuse(form.error());
  const auto validates = truth(c.request.params().get("validate"));
  const auto formed = co_await configs::check_content(
      asker_of(c), *form, parts_of(c).rules, validates);
  if (!formed)
    co_return refuse(to_api_error(formed.error()));
  const auto revision =
      read_revision(c, !blank(form->beta_ips) || !blank(form->tag));
  if (!revision)
    co_return refuse(revision.error());
  const auto& rules = parts_of(c).rules;
  const auto expected = *revision;
  auto write = expected ? configs::publish_if_revision(asker_of(c), *form,
                                                       rules, *expected)
                        : configs::publish(asker_of(c), *form, rules);
  const auto done = co_await std::move(write);
  if (done ? done->existed : done.error().code == errc::aborted)
    c.request.change_details.add(common::overwrite_detail);
  if (done)
    co_return or_error<void>{};
  auto error = configs::write_error(done.error());
  // Nacos has no such refusals, and "false" would not say what to do instead.
  const bool needs_reason =
      done.error().reason == error_reason::config_managed_elsewhere
      || done.error().reason == error_reason::policy_violation
      || (done.error().code == errc::resource_exhausted && error.status == 503);
  if (of == family::config_v1 && !needs_reason) {
    error.text = "false";
    error.as = api_error::form::fixed;
  }
  co_return refuse(std::move(error));
}

response true_reply() {
  return http::reply(200, json_utf8_type, "true");
}

/// The found config as the v3 client API tells it.
std::string snapshot_json(const config_snapshot& snapshot,
                          const chosen_version& chosen) {
  std::string out;
  common::json_out json(out);
  json.object()
      .member("resultCode", 200)
      .member("errorCode", 0)
      .member("message", nullptr)
      .member("requestId", nullptr)
      .member("content", chosen.body->content)
      .key("encryptedDataKey");
  if (chosen.gray)
    json.value(nullptr);
  else
    json.value(chosen.body->encrypted_data_key);
  json.member("contentType", type_of(snapshot, chosen))
      .member("md5", chosen.body->md5)
      .member("lastModified", chosen.body->modify_time_ms)
      .member("tag", nullptr)
      .member("beta", chosen.beta())
      .member("success", true)
      .end();
  return out;
}

} // namespace

awaitable<response> config_get_v1(context& c) {
  const auto& request = c.request;
  if (const auto other = transfer::handler_v1(c.request))
    co_return co_await other(c);
  if (request.params().get("show") == "all")
    co_return co_await respond(c, configs::get_detail(c));
  if (const auto word = request.params().get("search");
      word == "accurate" || word == "blur")
    co_return co_await respond(c, configs::search_configs(c));
  const auto key = read_config_key(c, config_names_v1);
  if (!key)
    co_return error_reply(family::config_v1, request, key.error());
  if (asks_for_beta(request.params()))
    co_return co_await beta_get(c, *key);
  const auto snapshot = co_await common::load_config(asker_of(c), *key);
  if (!snapshot)
    co_return error_reply(family::config_v1, request,
                          to_api_error(snapshot.error()));
  const auto* found = snapshot->get();
  if (found && found->grays.empty() && blank(request.params().get("tag")))
    co_return cached_content(*found);
  const auto chosen = choose_version(found, labels_with_tag(request));
  if (!chosen.body)
    co_return text_reply(404, std::string{absent_text} + '\n');
  co_return content_reply(*found, chosen);
}

awaitable<response> config_publish_v1(context& c) {
  if (const auto other = transfer::handler_v1(c.request))
    co_return co_await other(c);
  const auto done = co_await publish(c, family::config_v1);
  co_return done ? true_reply()
                 : error_reply(family::config_v1, c.request, done.error());
}

awaitable<response> config_remove_v1(context& c) {
  const auto& request = c.request;
  if (request.params().get("delType") == "ids")
    co_return co_await respond(c, configs::remove_by_ids(c));
  const auto key = read_config_key(c, config_names_v1);
  if (!key)
    co_return error_reply(family::config_v1, request, key.error());
  if (asks_for_beta(request.params()))
    co_return co_await beta_stop(c, *key);
  const auto done = co_await remove_by_form(c, *key);
  co_return done ? true_reply()
                 : error_reply(family::config_v1, request, done.error());
}

awaitable<response> config_get_v2(context& c) {
  const auto& request = c.request;
  const auto key = read_config_key(c, config_names_v2);
  if (!key)
    co_return error_reply(family::envelope, request, key.error());
  const auto snapshot = co_await common::load_config(asker_of(c), *key);
  if (!snapshot)
    co_return error_reply(family::envelope, request,
                          to_api_error(snapshot.error()));
  const auto chosen = choose_version(snapshot->get(), labels_with_tag(request));
  if (!chosen.body)
    co_return error_reply(
        family::envelope, request,
        {404, wire_code::resource_not_found, std::string{absent_text}});
  const auto to_json = [&] {
    std::string content;
    common::append_json_string(content, chosen.body->content);
    auto answer = envelope(content);
    answer.content_type = json_utf8_type;
    add_config_headers(answer, **snapshot, chosen);
    return answer;
  };
  if (chosen.body->content.size() > common::large_input_bytes)
    co_return co_await render_in_worker(request, family::envelope, to_json);
  co_return to_json();
}

awaitable<response> config_publish_v2(context& c) {
  const auto done = co_await publish(c, family::envelope);
  co_return done ? envelope("true")
                 : error_reply(family::envelope, c.request, done.error());
}

awaitable<response> config_remove_v2(context& c) {
  const auto key = configs::read_key(c);
  if (!key)
    co_return error_reply(family::envelope, c.request, key.error());
  const auto done = co_await remove_by_form(c, *key);
  co_return done ? envelope("true")
                 : error_reply(family::envelope, c.request, done.error());
}

awaitable<response> config_get_v3_client(context& c) {
  const auto& request = c.request;
  const auto key = read_config_key(c, config_names_v3_client);
  if (!key)
    co_return error_reply(family::envelope, request, key.error());
  const auto snapshot = co_await common::load_config(asker_of(c), *key);
  if (!snapshot)
    co_return error_reply(family::envelope, request,
                          to_api_error(snapshot.error()));
  // This API has no tag parameter.
  const auto chosen = choose_version(snapshot->get(), labels_of(request));
  if (!chosen.body)
    co_return soft_error(wire_code::resource_not_found);
  const auto to_json = [&] {
    return envelope(snapshot_json(**snapshot, chosen));
  };
  if (chosen.body->content.size() > common::large_input_bytes)
    co_return co_await render_in_worker(request, family::envelope, to_json);
  co_return to_json();
}

} // namespace muster::nacos
