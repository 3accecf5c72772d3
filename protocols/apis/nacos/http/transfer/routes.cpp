#include "protocols/apis/nacos/http/transfer/routes.hpp"

#include <map>

#include "actors/core/base/error_reason.hpp"
#include "actors/core/base/utc_text.hpp"
#include "actors/core/model/policy/rules.hpp"
#include "protocols/apis/nacos/codec/names.hpp"
#include "protocols/apis/nacos/codec/resource_name.hpp"
#include "protocols/apis/nacos/configs/content_check.hpp"
#include "protocols/apis/nacos/http/configs/handlers.hpp"
#include "protocols/apis/nacos/http/read.hpp"
#include "protocols/apis/nacos/http/respond.hpp"
#include "protocols/apis/nacos/http/route_builders.hpp"
#include "protocols/apis/nacos/http/routes.hpp"
#include "protocols/apis/nacos/http/transfer/bulk.hpp"
#include "protocols/apis/nacos/http/transfer/preview.hpp"
#include "protocols/base/async/offload.hpp"
#include "protocols/base/http/multipart.hpp"
#include "protocols/base/limits/limits.hpp"
#include "protocols/base/text/json.hpp"
#include "protocols/base/text/json_out.hpp"
#include "protocols/frontend/routing/audit_overwrite.hpp"
#include "protocols/frontend/store/validation.hpp"

namespace muster::nacos::transfer {

namespace {

using common::json_out;
using http::response;

/// The parameter names of one API version.
struct dialect {
  bool is_v1;
  std::string_view space, group, tags;
  std::string_view import_space, clone_space;
  std::string_view clone_id, clone_group, clone_data_id; ///< in the body
};
constexpr dialect v1{true,     "tenant", "group", "config_tags", "namespace",
                     "tenant", "cfgId",  "group", "dataId"};
constexpr dialect v3_admin{false,        "namespaceId",     "groupName",
                           "configTags", "namespaceId",     "namespaceId",
                           "configId",   "targetGroupName", "targetDataId"};
constexpr dialect v3_console{false,        "namespaceId", "groupName",
                             "configTags", "namespaceId", "targetNamespaceId",
                             "cfgId",      "group",       "dataId"};

const dialect& dialect_of(const http::request& request) {
  const auto path = request.path_below_context();
  if (path.starts_with("/v1/"))
    return v1;
  return path.starts_with("/v3/console/") ? v3_console : v3_admin;
}

// -- responses ----------------------------------------------------------------

/// The code and message in the body of a response with status 200.
struct verdict {
  int code_v1;
  std::string_view text_v1;
  int code;
  std::string_view text;
};
constexpr verdict imported{200, "import success", 0, "success"};
constexpr verdict cloned{200, "Clone Completed Successfully", 0, "success"};
constexpr verdict no_space{100001, "目标 namespace 不存在", 22001,
                           "namespace not exist"};
constexpr verdict bad_metadata{100002, "导入的元数据非法", 100002,
                               "Imported metadata is invalid"};
constexpr verdict no_data{100005, "导入的文件数据为空", 100005,
                          "Imported file data is empty"};
constexpr verdict bad_archive{no_data.code_v1, no_data.text_v1, 100004,
                              "Failed to parse data"};
constexpr verdict none_chosen{100006, "没有选择任何配置", 100006,
                              "No configuration selected"};
constexpr verdict cut_short{500, "not all configs were written", 30000,
                            "not all configs were written"};

response say(const context& c, const verdict& what, std::string_view cause = {},
             std::string_view data = R"({"succCount":0})") {
  const auto is_v1 = dialect_of(c.request).is_v1;
  std::string message{is_v1 ? what.text_v1 : what.text};
  if (!cause.empty())
    message.append(": ").append(cause);
  if (is_v1) {
    auto answer = rest_result(what.code_v1, message, data);
    answer.content_type = json_utf8_type;
    return answer;
  }
  return json_reply(
      envelope_body(static_cast<wire_code>(what.code), message, data));
}

void write_names(json_out& out, std::string_view name,
                 const std::vector<const transfer_item*>& those) {
  if (those.empty())
    return;
  out.key(name).array();
  for (const auto* one : those)
    out.object()
        .member("dataId", one->data_id)
        .member("group", one->group)
        .end();
  out.end();
}

response report(const context& c, const verdict& success, const receipt& done,
                const transfer_batch& sent) {
  std::string data;
  json_out out(data);
  out.object()
      .member("succCount", done.written)
      .member("skipCount", done.skipped.size());
  write_names(out, "failData", done.failed);
  write_names(out, "skipData", done.skipped);
  if (!sent.unrecognized.empty()) {
    out.member("unrecognizedCount", sent.unrecognized.size());
    out.key("unrecognizedData").array();
    for (const auto& name : sent.unrecognized)
      out.object().member("itemName", name).end();
    out.end();
  }
  out.end();
  if (!done.trouble)
    return say(c, success, {}, data);
  auto answer =
      say(c, cut_short,
          std::to_string(done.written)
              + " were written before this error: " + done.trouble->message,
          data);
  answer.status = to_api_error(*done.trouble).status;
  return answer;
}

// -- import and clone ---------------------------------------------------------

or_error<destination> read_destination(const context& c,
                                       std::string_view space_name) {
  const auto& params = c.request.params();
  destination to;
  to.space = space_or_public(params.get(space_name));
  const auto word = trim(params.get("policy"));
  if (same_letters(word, "SKIP"))
    to.on_conflict = policy::skip;
  else if (same_letters(word, "OVERWRITE"))
    to.on_conflict = policy::overwrite;
  else if (!word.empty() && !same_letters(word, "ABORT"))
    return refuse(invalid("policy must be ABORT, SKIP or OVERWRITE"));
  if (to.on_conflict == policy::overwrite)
    c.request.change_details.add(common::overwrite_detail);
  to.validates = truth(params.get("validate"));
  to.caller = c.request.caller;
  to.user = params.get("src_user");
  if (blank(to.user))
    to.user = configs::author_of(c);
  to.source_ip = c.request.source_ip();
  to.rules = parts_of(c).rules;
  return to;
}

handled preview(context& c, const transfer_batch& sent, const destination& to) {
  const auto content_from = configs::read_int(c, "contentFrom", 0);
  if (!content_from || *content_from < 0)
    co_return refuse(invalid("contentFrom must be a number from 0 up"));
  const auto targets = co_await read_targets(c, sent.configs, to);
  MUSTER_CO_TRY(targets);
  std::function<result<std::string>()> job = [&] {
    return preview_json(sent, *targets, to,
                        static_cast<std::size_t>(*content_from));
  };
  const auto data = co_await common::run_on_worker(std::move(job));
  MUSTER_CO_TRY(data);
  co_return envelope(*data);
}

/// Checks that nothing has changed since the preview, and makes each write
/// conditional on that.
awaitable<or_error<void>> hold_to_preview(context& c, transfer_batch& sent,
                                          const destination& to,
                                          std::string_view expected) {
  const auto targets = co_await read_targets(c, sent.configs, to);
  MUSTER_CO_TRY(targets);
  std::function<result<std::string>()> job = [&] {
    return preview_digest(sent.configs, *targets, to);
  };
  const auto digest = co_await common::run_on_worker(std::move(job));
  MUSTER_CO_TRY(digest);
  if (*digest != expected)
    co_return refuse(
        {409, wire_code::resource_conflict,
         "a config has changed since the preview; nothing was written"});
  for (std::size_t i = 0; i < targets->size(); ++i)
    sent.configs[i].replaced_md5 = (*targets)[i].md5;
  co_return or_error<void>{};
}

/// Nothing is written until all configs have been checked.
handled ship(context& c, transfer_batch& sent, const destination& to,
             const verdict& success) {
  const auto scope = model::policies::nacos_scope(to.space);
  const auto has_masks = co_await frontend::has_masks(scope_of(c), scope);
  MUSTER_CO_TRY(has_masks);
  std::function<result<void>()> check = [&] {
    return check_all(sent.configs, to, *has_masks);
  };
  const auto fine = co_await common::run_on_worker(std::move(check));
  MUSTER_CO_TRY(fine);
  const auto allowed = co_await check_policy(c, sent.configs, to);
  MUSTER_CO_TRY(allowed);
  if (c.row->pattern.ends_with("/preview"))
    co_return co_await preview(c, sent, to);
  if (const auto digest = c.request.params().find("previewDigest")) {
    const auto held = co_await hold_to_preview(c, sent, to, *digest);
    MUSTER_CO_TRY(held);
  }
  const auto done = co_await deliver(c, sent.configs, to);
  c.request.change_details.add("written", std::to_string(done.written));
  co_return report(c, success, done, sent);
}

/// Returns the form's `file` part, or the whole body if it is not a form.
std::string_view uploaded(const http::request& request) {
  const auto type = request.header("Content-Type");
  if (common::is_multipart(type))
    return common::find_part(type, request.body, "file").value_or("");
  return request.has_form() ? std::string_view{} : request.body;
}

std::string why_empty(const transfer_batch& sent) {
  if (sent.unrecognized.empty())
    return {};
  return sent.unrecognized.front()
         + " is not a <group>/<dataId> file that matches the metadata";
}

handled import_configs(context& c) {
  const auto to = read_destination(c, dialect_of(c.request).import_space);
  MUSTER_CO_TRY(to);
  const auto file = uploaded(c.request);
  if (file.empty())
    co_return say(c, no_data, {}, "{}");
  const auto is_known = co_await space_exists(c, to->space);
  MUSTER_CO_TRY(is_known);
  if (!*is_known)
    co_return say(c, no_space);
  const auto* fault = &bad_archive;
  std::function<result<transfer_batch>()> job =
      [&fault, bytes = std::string{file}]() -> result<transfer_batch> {
    auto files = common::read_zip(bytes);
    MUSTER_TRY(files);
    fault = &bad_metadata;
    return unpack(std::move(*files));
  };
  auto sent = co_await common::run_on_worker(std::move(job));
  if (!sent && sent.error().code == errc::invalid_argument)
    co_return say(c, *fault, sent.error().message);
  MUSTER_CO_TRY(sent);
  if (sent->configs.empty())
    co_return say(c, no_data, why_empty(*sent));
  co_return co_await ship(c, *sent, *to, imported);
}

struct clone_order {
  std::uint64_t id = 0; ///< 0 if none was given
  std::string group;    ///< empty to keep the original's group
  std::string data_id;
};

constexpr std::size_t clone_bytes_max = 2U << 20U;

or_error<std::vector<clone_order>> read_orders(const http::request& request) {
  const auto& names = dialect_of(request);
  const auto body =
      common::parse_json(request.body, {.text_bytes_max = clone_bytes_max});
  MUSTER_TRY(body);
  if (!(*body)->is(common::json_kind::array)
      || (*body)->items().size() > configs::rows_max)
    return refuse(invalid("the body must be a list of at most "
                          + std::to_string(configs::rows_max) + " configs"));
  std::vector<clone_order> orders;
  for (const auto& item : (*body)->items()) {
    const auto text = [&item](std::string_view name) {
      return std::string{trim(item[name].text())};
    };
    const auto word = text(names.clone_id);
    const auto id = parse_number<std::uint64_t>(word);
    if (!id && !word.empty())
      return refuse(not_a_number(word));
    orders.push_back(
        {id.value_or(0), text(names.clone_group), text(names.clone_data_id)});
  }
  return orders;
}

result<transfer_batch>
copies_of(const std::vector<configs::stored_config>& originals,
          const std::vector<clone_order>& orders) {
  std::map<std::uint64_t, const configs::stored_config*> by_id;
  for (const auto& one : originals)
    by_id[one.record.id()] = &one;
  transfer_batch out;
  std::size_t bytes = 0;
  for (const auto& order : orders) {
    const auto found = by_id.find(order.id);
    if (found == by_id.end()) {
      out.unrecognized.push_back(std::to_string(order.id));
      continue;
    }
    bytes += found->second->record.ByteSizeLong();
    if (bytes > bytes_max)
      return too_large();
    auto& copy = out.configs.emplace_back(transfer_item_of(*found->second));
    if (!order.group.empty())
      copy.group = order.group;
    if (!order.data_id.empty())
      copy.data_id = order.data_id;
  }
  return out;
}

handled clone_configs(context& c) {
  const auto& names = dialect_of(c.request);
  if (!c.request.params().find(names.clone_space)) {
    const auto why = names.is_v1 ? missing_servlet(names.clone_space)
                                 : missing_argument(names.clone_space);
    co_return refuse(why);
  }
  const auto to = read_destination(c, names.clone_space);
  MUSTER_CO_TRY(to);
  const auto orders = read_orders(c.request);
  MUSTER_CO_TRY(orders);
  if (orders->empty())
    co_return say(c, none_chosen);
  const auto is_known = co_await space_exists(c, to->space);
  MUSTER_CO_TRY(is_known);
  if (!*is_known)
    co_return say(c, no_space);
  std::vector<std::uint64_t> ids(orders->size());
  std::ranges::transform(*orders, ids.begin(), &clone_order::id);
  const auto originals = co_await collect(c, ids);
  MUSTER_CO_TRY(originals);
  if (originals->empty())
    co_return say(c, no_data);
  for (const auto& one : *originals)
    c.request.change_details.add("from",
                                 resource_name(config_type, one.key.view()));
  std::function<result<transfer_batch>()> job = [&] {
    return copies_of(*originals, *orders);
  };
  auto sent = co_await common::run_on_worker(std::move(job));
  MUSTER_CO_TRY(sent);
  co_return co_await ship(c, *sent, *to, cloned);
}

// -- export -------------------------------------------------------------------

awaitable<or_error<std::vector<std::uint64_t>>> chosen_ids(context& c) {
  const auto& names = dialect_of(c.request);
  const auto& params = c.request.params();
  if (!configs::read_list(c, "ids").empty())
    co_return configs::read_ids(c);
  configs::search_request wanted;
  wanted.space = space_or_public(params.get(names.space));
  wanted.group = trim(params.get(names.group));
  wanted.data_id = trim(params.get("dataId"));
  wanted.is_blur = true;
  wanted.app_name = trim(params.get("appName"));
  wanted.tags = configs::read_list(c, names.tags);
  wanted.types = configs::read_list(c, "type");
  wanted.content = params.get("configDetail");
  configs::read_ignore_case(c, wanted);
  auto found = co_await find_ids(c, std::move(wanted));
  MUSTER_CO_TRY(found);
  co_return std::move(*found);
}

result<std::string> archive_of(std::vector<configs::stored_config> stored,
                               metadata_form as) {
  std::vector<transfer_item> all;
  all.reserve(stored.size());
  for (auto& one : stored)
    all.push_back(transfer_item_of(std::move(one)));
  const auto files = pack(std::move(all), as);
  MUSTER_TRY(files);
  return common::write_zip(*files);
}

response attachment(const context& c, std::string bytes) {
  auto moment = utc_text(to_unix_ms(c.node.time().wall()));
  moment.erase(moment.find('.'));
  std::erase_if(moment, [](char one) { return one < '0' || one > '9'; });
  // Nacos v1 sends its archives with a JSON content type.
  auto answer = http::reply(
      200,
      dialect_of(c.request).is_v1 ? json_utf8_type : "application/octet-stream",
      std::move(bytes));
  answer.headers.emplace_back("Content-Disposition",
                              "attachment;filename=nacos_config_export_"
                                  + moment + ".zip");
  return answer;
}

handled export_configs(context& c) {
  const auto ids = co_await chosen_ids(c);
  MUSTER_CO_TRY(ids);
  auto stored = co_await collect(c, *ids);
  MUSTER_CO_TRY(stored);
  const auto is_older = dialect_of(c.request).is_v1
                        && c.request.params().get("exportV2") != "true";
  std::function<result<std::string>()> job = [&] {
    return archive_of(std::move(*stored),
                      is_older ? metadata_form::lines : metadata_form::yaml);
  };
  auto bytes = co_await common::run_on_worker(std::move(job));
  MUSTER_CO_TRY(bytes);
  co_return attachment(c, std::move(*bytes));
}

// -- validation ---------------------------------------------------------------

/// Returns why a publish would be rejected, apart from its syntax: for a name,
/// a size, its metadata or its policy. Empty if it would not.
awaitable<result<std::string>> publish_refusal(context& c) {
  const auto form = read_publish(c, family::envelope);
  if (!form)
    co_return form.error().text;
  const auto allowed = co_await configs::check_policy(scope_of(c), *form);
  if (!allowed && allowed.error().reason == error_reason::policy_violation)
    co_return allowed.error().message;
  MUSTER_CO_TRY(allowed);
  co_return std::string();
}

response refusal_response(const std::string& why) {
  std::string data;
  json_out(data).object().member("valid", false).member("refusal", why).end();
  return envelope(data);
}

handled validate(context& c) {
  const auto& params = c.request.params();
  const bool as_publish = params.get("asPublish") == "true";
  if (as_publish) {
    const auto refusal = co_await publish_refusal(c);
    MUSTER_CO_TRY(refusal);
    if (!refusal->empty())
      co_return refusal_response(*refusal);
  }
  const auto& rules = parts_of(c).rules;
  config_form form;
  form.key.name = params.get("dataId");
  form.type = params.get("type");
  form.content = params.get("content");
  if (blank(form.content))
    co_return refuse(missing_form("content"));
  if (java_length(form.content) > rules.content_length_max)
    co_return refuse(invalid("the content exceeds the size limit of a config"));
  const auto of = configs::syntax_to_check(form, rules, true);
  if (as_publish && !common::syntax_named(form.type))
    co_return envelope(R"({"valid":true})");
  if (!of)
    co_return refuse(invalid(std::string{configs::nothing_to_check}));
  const auto space = space_or_public(params.get("namespaceId"));
  const auto fault = co_await frontend::find_syntax_fault(scope_of(c), space,
                                                          *of, form.content);
  MUSTER_CO_TRY(fault);
  std::string data;
  json_out out(data);
  out.object().member("valid", !fault->has_value());
  if (*fault)
    out.member("line", (*fault)->line).member("cause", (*fault)->cause);
  out.end();
  co_return envelope(data);
}

// -- routes -------------------------------------------------------------------

/// Each transfer holds its configs in memory, so only a few run at once.
handled if_there_is_room(context& c, handled (*call)(context&)) {
  constexpr std::size_t at_once_max = 4;
  static common::permits running(at_once_max);
  const common::held_permit turn(running);
  if (!turn)
    co_return fail(
        errc::resource_exhausted,
        "too many imports, exports and clones are running; try again later");
  co_return co_await call(c);
}

template <auto Call>
awaitable<response> bounded(context& c) {
  return respond(c, if_there_is_room(c, Call));
}

/// Returns the resource that admits the request. The permission for each config
/// is checked later, once the configs are known.
std::vector<std::string> resources(const common::route& row,
                                   const http::request& request) {
  const auto& names = dialect_of(request);
  const auto& params = request.params();
  const auto space =
      row.pattern.contains("/clone") ? names.clone_space : names.space;
  return {
      resource_name(config_type, {params.get(space), params.get(names.group),
                                  params.get("dataId")})};
}

using common::action;
using common::scope;
using http::method;

constexpr common::route row_of(method verb, std::string_view path, action what,
                               common::handler call, std::size_t body_max = 0) {
  const auto where =
      path.starts_with("/v3/console/") ? scope::console : scope::admin;
  return {verb,
          path,
          {where, what, common::resource::config},
          common::compat_switch::none,
          call,
          body_max};
}

/// A preview has its own path, because an older member would ignore a parameter
/// and write. It needs the write's permission, but is no change to record.
constexpr common::route preview_row(std::string_view path, common::handler call,
                                    std::size_t body_max) {
  auto row = row_of(method::post, path, action::write, call, body_max);
  row.needs.recorded = common::audited::nothing;
  return row;
}

constexpr common::route table[] = {
    row_of(method::get, "/v3/admin/cs/config/export", action::read,
           &bounded<&export_configs>),
    row_of(method::post, "/v3/admin/cs/config/import", action::write,
           &bounded<&import_configs>, any_size),
    row_of(method::post, "/v3/admin/cs/config/clone", action::write,
           &bounded<&clone_configs>, clone_bytes_max),
    row_of(method::post, "/v3/admin/cs/config/validate", action::read,
           &serve<validate>, any_size),
    row_of(method::get, "/v3/console/cs/config/export2", action::read,
           &bounded<&export_configs>),
    // This is Batata's name for the same route.
    row_of(method::get, "/v3/console/cs/config/export", action::read,
           &bounded<&export_configs>),
    row_of(method::post, "/v3/console/cs/config/import", action::write,
           &bounded<&import_configs>, any_size),
    row_of(method::post, "/v3/console/cs/config/clone", action::write,
           &bounded<&clone_configs>, clone_bytes_max),
    preview_row("/v3/console/cs/config/import/preview",
                &bounded<&import_configs>, any_size),
    preview_row("/v3/console/cs/config/clone/preview", &bounded<&clone_configs>,
                clone_bytes_max),
    row_of(method::post, "/v3/console/cs/config/validate", action::read,
           &serve<validate>, any_size),
};

} // namespace

common::product product(std::shared_ptr<const http_parts> deps,
                        std::string context_path) {
  auto out = product_beside(table, std::move(deps), std::move(context_path));
  out.name_resources = &resources;
  return out;
}

bool is_import_v1(const http::request& request) {
  return request.verb == method::post
         && request.path_below_context() == "/v1/cs/configs"
         && request.params().get("import") == "true";
}

common::handler handler_v1(const http::request& request) {
  const auto asks = [&request](std::string_view name) {
    return request.params().get(name) == "true";
  };
  if (is_import_v1(request))
    return &bounded<&import_configs>;
  if (request.verb == method::post && asks("clone"))
    return &bounded<&clone_configs>;
  if (request.verb != method::post && (asks("export") || asks("exportV2")))
    return &bounded<&export_configs>;
  return nullptr;
}

} // namespace muster::nacos::transfer
