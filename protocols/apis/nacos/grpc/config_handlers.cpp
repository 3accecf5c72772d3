#include <functional>

#include "actors/core/base/error_reason.hpp"
#include "protocols/base/async/offload.hpp"
#include "protocols/base/async/render_slots.hpp"
#include "protocols/base/text/json_out.hpp"
#include "protocols/apis/nacos/codec/config_choice.hpp"
#include "protocols/apis/nacos/codec/config_form.hpp"
#include "protocols/apis/nacos/codec/json_fields.hpp"
#include "protocols/apis/nacos/codec/names.hpp"
#include "protocols/apis/nacos/configs/content_check.hpp"
#include "protocols/apis/nacos/configs/store.hpp"
#include "protocols/apis/nacos/grpc/handlers.hpp"
#include "protocols/apis/nacos/grpc/node_calls.hpp"

namespace muster::nacos::remote {

namespace {

/// Larger answers are made anew each time instead of being kept twice.
constexpr std::size_t kept_bytes_max = 64U << 10U;

/// The names all config requests carry; views into the body.
struct config_names {
  explicit config_names(json_fields& in)
    : tenant(in.text("tenant")), group(in.text("group")),
      data_id(in.text("dataId")) {
    // nop
  }
  key_view key() const {
    return {space_or_public(tenant.value_or("")), group.value_or(""),
            data_id.value_or("")};
  }

  std::optional<std::string_view> tenant;
  std::optional<std::string_view> group;
  std::optional<std::string_view> data_id;
};

/// Why the names are refused, if they are.
std::optional<reply> refuse_names(const request& r, const config_names& names) {
  checked_names checked;
  checked.space = names.tenant.value_or("");
  checked.data_id = names.data_id.value_or("");
  checked.group = names.group.value_or("");
  const auto fault = check_names(checked, r.rules);
  if (!fault)
    return std::nullopt;
  return bad(r, code::invalid, "Param check invalid:" + *fault);
}

/// Java says `null` for what is missing.
std::optional<reply> refuse_missing(const request& r,
                                    const config_names& names) {
  if (!names.data_id)
    return bad(r, code::invalid, "invalid dataId : null");
  if (!names.group)
    return bad(r, code::invalid, "invalid group : null");
  return std::nullopt;
}

// -- query --------------------------------------------------------------------

struct config_query {
  explicit config_query(const request& r)
    : in(r.body), names(in), tag(in.text_or("tag")) {
    if (blank(tag))
      tag = {};
  }
  std::optional<reply> refused(const request& r) const {
    if (!in.good())
      return malformed();
    if (auto wrong = refuse_missing(r, names))
      return wrong;
    return refuse_names(r, names);
  }

  json_fields in;
  config_names names;
  std::string_view tag; ///< empty = none asked for
};

/// `tag` goes out only to those who asked for one: it makes Go's and Python's
/// parsers fail.
void write_tag(common::json_out& json, std::string_view tag) {
  if (!tag.empty())
    json.member("tag", tag);
}

reply not_there(const request& r, std::string_view tag) {
  std::string extra;
  common::json_out json(extra);
  json.raw(r.type.failure_members);
  write_tag(json, tag);
  return failure(r.type.answer, code::no_config, "config data not exist",
                 extra);
}

std::string found_members(const config_snapshot& s, const chosen_version& chosen,
                          std::string_view tag) {
  const auto& version = *chosen.body;
  std::string out;
  out.reserve(version.content.size() + 256);
  common::json_out json(out);
  json.member("content", version.content);
  if (!chosen.gray || !version.encrypted_data_key.empty())
    json.member("encryptedDataKey", version.encrypted_data_key);
  json.member("contentType", type_of(s, chosen));
  json.member("md5", version.md5);
  json.member("lastModified", version.modify_time_ms);
  json.member("beta", chosen.beta());
  write_tag(json, tag);
  return out;
}

reply answer_query(const request& r, const config_snapshot* s,
                   std::string_view tag) {
  const auto keep = s && s->grays.empty() && s->formal && tag.empty()
                    && s->formal->content.size() <= kept_bytes_max;
  if (keep)
    if (auto kept = s->rendered.find(common::config_slot::grpc_content))
      return {.type = r.type.answer, .encoded = std::move(kept)};
  auto labels = labels_of(r.from.info(), tag, {});
  labels.has_listened = r.from.has_listened();
  const auto chosen = choose_version(s, labels);
  if (!chosen.body)
    return not_there(r, tag);
  auto found = good(r, found_members(*s, chosen, tag));
  if (keep)
    found.encoded = s->rendered.keep(common::config_slot::grpc_content,
                                     encode_envelope(found.type, found.body));
  return found;
}

bool has_large_content(const request& r, const config_snapshot* s,
                       std::string_view tag) {
  const auto is_large = [](const auto& version) {
    return version && version->content.size() > common::large_input_bytes;
  };
  if (s == nullptr || s->grays.empty())
    return s != nullptr && is_large(s->formal);
  return is_large(preview_choice(s, labels_of(r.from.info(), tag, {})).body);
}

} // namespace

std::optional<reply> query_config_quickly(request& r) {
  const config_query query(r);
  if (auto refused = query.refused(r))
    return refused;
  const auto known = r.node.configs().find(query.names.key());
  if (!known || has_large_content(r, known->get(), query.tag))
    return std::nullopt;
  return answer_query(r, known->get(), query.tag);
}

awaitable<reply> query_config(request& r) {
  const config_query query(r);
  const auto loaded =
      co_await common::load_config(asker_of(r), query.names.key());
  if (!loaded)
    co_return bad(r, loaded.error());
  if (!has_large_content(r, loaded->get(), query.tag))
    co_return answer_query(r, loaded->get(), query.tag);
  reply out;
  std::function<void()> encode_content = [&] {
    out = answer_query(r, loaded->get(), query.tag);
  };
  const auto ran = co_await common::offload(std::move(encode_content));
  if (!ran)
    co_return bad(r, ran.error());
  co_return out;
}

// -- publish, remove ------------------------------------------------------------

namespace {

std::string_view caller_name(const request& r) {
  return r.caller.who ? r.caller.who->name : std::string_view{};
}

config_form read_form(const request& r, json_fields& in, json_fields& extra,
                      const config_names& names) {
  config_form form;
  form.key = names.key();
  form.content = in.text_or("content");
  form.cas_md5 = in.text_or("casMd5");
  form.type = extra.text_or("type");
  form.app_name = extra.text("appName");
  form.tags = extra.text("config_tags");
  for (const auto& field : model::detail_fields)
    form.details[field] = extra.text_or(field.about.nacos_name);
  form.encrypted_data_key = extra.text_or("encryptedDataKey");
  form.user = extra.text_or("src_user");
  if (blank(form.user))
    form.user = caller_name(r);
  form.tag = extra.text_or("tag");
  form.beta_ips = extra.text_or("betaIps");
  form.source_ip = r.from.info().client_ip;
  return form;
}

/// Nacos reports every failed write with the same code.
reply failed_write(const request& r, const error& e) {
  if (e.reason == error_reason::policy_violation)
    return bad(r, code::invalid, e.message);
  return e.code == errc::unavailable ? bad(r, e)
                                     : bad(r, code::server, e.message);
}

reply published(const request& r, const result<model::outcome>& outcome) {
  if (outcome)
    return good(r);
  if (outcome.error().code == errc::aborted)
    return bad(r, code::server,
               "Cas publish fail, server md5 may have changed.");
  return failed_write(r, outcome.error());
}

} // namespace

awaitable<reply> publish_config(request& r) {
  json_fields in(r.body);
  const config_names names(in);
  const auto* additions = in.object("additionMap");
  const common::json_value none{};
  json_fields extra(additions ? *additions : none);
  const auto form = read_form(r, in, extra, names);
  if (!in.good() || !extra.good())
    co_return malformed();
  if (auto refused = refuse_names(r, names))
    co_return std::move(*refused);
  if (auto refused = refuse_missing(r, names))
    co_return std::move(*refused);
  if (const auto fine = check_form(form, r.rules); !fine)
    co_return bad(r, fine.error().late ? code::server : code::invalid,
                  fine.error().text);
  const auto validates = same_letters(extra.text_or("validate"), "true");
  const auto formed =
      co_await configs::check_content(asker_of(r), form, r.rules, validates);
  if (!formed)
    co_return bad(r, formed.error().retriable() ? code::server : code::invalid,
                  formed.error().message);
  const auto outcome = co_await configs::publish(asker_of(r), form, r.rules);
  auto response = published(r, outcome);
  response.is_update =
      outcome ? outcome->existed : outcome.error().code == errc::aborted;
  co_return response;
}

awaitable<reply> remove_config(request& r) {
  json_fields in(r.body);
  const config_names names(in);
  // The name of a gray (`beta`, `tag_blue`), though it is called a tag.
  const auto gray = trim(in.text_or("tag"));
  if (!in.good())
    co_return malformed();
  if (auto refused = refuse_names(r, names))
    co_return std::move(*refused);
  if (auto refused = refuse_missing(r, names))
    co_return std::move(*refused);
  const auto key = names.key();
  if (blank(key.name) || blank(key.group))
    co_return bad(r, code::server,
                  std::string{blank(key.name) ? "invalid dataId : "
                                              : "invalid group : "});
  auto command = remove_command(key, gray, caller_name(r),
                                r.from.info().client_ip, r.node.time().wall());
  const auto outcome =
      co_await common::change_config(asker_of(r), key, std::move(command));
  const auto missing = outcome ? !outcome->existed
                               : outcome.error().code == errc::not_found;
  if (missing && !gray.empty())
    co_return bad(r, code::server,
                  "there is no gray version " + std::string{gray});
  if (outcome || missing)
    co_return good(r);
  co_return failed_write(r, outcome.error());
}

// -- listen ---------------------------------------------------------------------

namespace {

struct listened_config {
  config_key key;
  bool tenant_blank = false;
  std::string tenant; ///< as sent
  std::optional<std::string> md5;
};

/// Reads one element of `configListenContexts`; the refusal if it is unusable.
std::optional<reply> read_context(const request& r,
                                  const common::json_value& element,
                                  std::vector<listened_config>& into) {
  if (!element.is(common::json_kind::object))
    return malformed();
  json_fields in(element);
  const config_names names(in);
  const auto md5 = in.text("md5");
  if (!in.good())
    return malformed();
  if (auto refused = refuse_names(r, names))
    return refused;
  if (auto refused = refuse_missing(r, names))
    return refused;
  const auto key = names.key();
  const auto tenant = names.tenant.value_or("");
  into.push_back({{std::string{key.space}, std::string{key.group},
                   std::string{key.name}},
                  blank(tenant),
                  std::string{tenant},
                  md5 ? std::optional<std::string>(*md5) : std::nullopt});
  return std::nullopt;
}

void write_changed(common::json_out& json, const listened_config& one) {
  json.object();
  json.member("group", one.key.group);
  json.member("dataId", one.key.data_id);
  // As the client spelled it: it finds its entry by this text.
  json.member("tenant", one.tenant);
  json.end();
}

awaitable<result<void>> register_watches(request& r,
                                         const std::vector<listened_config>& all,
                                         bool listen) {
  api::client_listen message{r.meta, {}, {}};
  r.from.note_listening();
  auto& keys = listen ? message.add : message.remove;
  for (const auto& one : all) {
    keys.push_back(one.key);
    message.md5s.push_back(one.md5.value_or(""));
    if (listen)
      r.from.note_tenant(one.key, one.tenant_blank);
    else
      r.from.forget_config(one.key);
  }
  const auto done = co_await ask_client(r, std::move(message));
  if (!done)
    co_return std::unexpected(done.error());
  co_return result<void>{};
}

/// Go's SDK counts its configs as watched when a listen request succeeds, even
/// if it has just changed its connection. It then does not listen on the new
/// one for five minutes. After a failure, it listens again at once.
bool is_moving_go_sdk(const request& r) {
  constexpr milliseconds move_time_max{2'000};
  const auto asked = r.from.asked_to_move();
  return asked != steady_time{}
         && r.node.time().steady() - asked < move_time_max
         && api::is_go_sdk(r.from.info());
}

/// After a listen response, Go's SDK counts all configs as current except those
/// that the response names. It would forget the pushes that it has just got.
void write_unconfirmed_pushes(common::json_out& json, client& to,
                              std::span<const key_view> listened) {
  for (const auto& key : to.unconfirmed_pushes(listened)) {
    const bool is_blank = to.left_tenant_blank(key);
    write_changed(json, {key, is_blank, is_blank ? "" : key.space, {}});
  }
}

} // namespace

awaitable<reply> listen_configs(request& r) {
  if (is_moving_go_sdk(r))
    co_return bad(r, {errc::unavailable,
                      "this client was asked to move; listen on its next node"});
  json_fields in(r.body);
  const auto listen = in.flag("listen", true);
  const auto* contexts = in.array("configListenContexts");
  if (!in.good())
    co_return malformed();
  std::vector<listened_config> all;
  if (contexts)
    for (const auto& element : contexts->items())
      if (auto refused = read_context(r, element, all))
        co_return std::move(*refused);
  // Registered first, compared second: no change can slip through between.
  if (!all.empty())
    if (const auto done = co_await register_watches(r, all, listen); !done)
      co_return bad(r, done.error());
  const auto labels =
      labels_of(r.from.info(), {}, r.wire.header("Vipserver-Tag"));
  std::vector<key_view> keys;
  if (listen)
    for (const auto& one : all)
      keys.push_back(one.key.view());
  const std::function<bool(std::size_t, const config_snapshot*)> differs =
      [&](std::size_t i, const config_snapshot* now) {
        return !is_current(now, labels, all[i].md5);
      };
  const auto stale = co_await common::filter_configs(asker_of(r), keys, differs);
  if (!stale)
    co_return bad(r, stale.error());
  std::string changed;
  common::json_out json(changed);
  json.key("changedConfigs").array();
  for (const auto i : *stale)
    write_changed(json, all[i]);
  if (listen && api::is_go_sdk(r.from.info()))
    write_unconfirmed_pushes(json, r.from, keys);
  json.end();
  co_return good(r, changed);
}

} // namespace muster::nacos::remote
