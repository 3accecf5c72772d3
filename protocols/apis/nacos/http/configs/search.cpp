#include "actors/core/config/search_pattern.hpp"
#include "actors/core/model/config/fields.hpp"
#include "protocols/apis/nacos/codec/names.hpp"
#include "protocols/apis/nacos/codec/resource_name.hpp"
#include "protocols/apis/nacos/http/configs/handlers.hpp"
#include "protocols/apis/nacos/http/configs/routes.hpp"

/// Operators' views of formal versions: one config, a page or a namespace.
namespace muster::nacos::configs {

namespace {

using common::json_out;

/// The limit for listing a namespace without pagination.
constexpr std::uint64_t listed_rows_max = 100'000;
constexpr std::size_t listed_at_once = 2'000;

void write_remarks(json_out& json, const context& c,
                   const pb::ConfigRecord& record) {
  text_or_null(json, "createUser", record.user());
  text_or_null(json, "createIp", record.source_ip());
  text_or_null(json, "desc", record.description());
  text_or_null(json, "configTags", record.tags());
  // Editing a config must resend these, so v3 shows those that are set.
  for (const auto& field : model::detail_fields.subspan<1>())
    if (!is_v3(c) || !field.get(record).empty())
      text_or_null(json, field.about.nacos_name, field.get(record));
}

/// Leaves the object open.
void begin_row(json_out& json, const context& c, const stored_config& one,
               bool is_blur) {
  const auto& record = one.record;
  write_names(json.object(), c, record.id(), one.key.view());
  if (is_v3(c))
    return write_basics(json, record);
  json.member("md5", record.md5())
      .member("type", record.type())
      .member("appName", record.app_name());
  text_or_null(json, "content", record.content());
  if (is_blur)
    json.member("encryptedDataKey", record.encrypted_data_key());
  else
    text_or_null(json, "encryptedDataKey", record.encrypted_data_key());
}

/// Before v3, a search must send these parameters even if they are blank.
or_error<void> check_presence(const context& c) {
  if (is_v3(c))
    return {};
  for (const auto* name : {"dataId", "group", "pageNo", "pageSize"})
    if (!c.request.params().find(name))
      return refuse(missing_typed(c, name, "String"));
  if (is_in(c, dialect::v2) && !c.request.params().find("config_detail"))
    return refuse(missing_argument("config_detail"));
  return {};
}

or_error<search_request> read_search(const context& c) {
  MUSTER_TRY(check_presence(c));
  const auto names = names_of(c.request);
  const auto given = [&c](std::string_view name) {
    const auto text = c.request.params().get(name);
    return blank(text) ? std::string_view{} : text;
  };
  search_request out;
  out.space = space_or_public(given(names.space));
  out.group = given(names.group);
  out.data_id = given("dataId");
  out.is_blur = given("search") != "accurate";
  out.app_name = given("appName");
  out.tags = read_list(c, is_v3(c) ? "configTags" : "config_tags");
  out.types = read_list(c, is_v3(c) ? "type" : "types");
  if (!is_in(c, dialect::v1))
    out.content = given(is_v3(c) ? "configDetail" : "config_detail");
  out.with_content = !is_v3(c);
  read_ignore_case(c, out);
  const auto exact = out.is_blur ? key_view{out.space, {}, {}}
                                 : key_view{out.space, out.group, out.data_id};
  MUSTER_TRY(check_key(c, exact));
  return out;
}

awaitable<or_error<std::optional<stored_config>>> find_named(context& c) {
  const auto key = read_key(c);
  MUSTER_CO_TRY(key);
  auto found = co_await find(scope_of(c), *key);
  MUSTER_CO_TRY(found);
  co_return std::move(*found);
}

/// Returns the text that would refuse a write, or an empty one. A description
/// does not prove that a config is managed, because anyone can set it.
awaitable<result<std::string>> read_only_reason(context& c, key_view key) {
  auto what = question_about(question::CONFIG, key);
  what.set_with_content(false);
  const auto found = co_await run_config_query(scope_of(c), what);
  MUSTER_CO_TRY(found);
  co_return found->rows().empty() ? std::string() : found->rows(0).name();
}

} // namespace

api::tally& fuzzy_searches() noexcept {
  static api::tally count;
  return count;
}

void read_ignore_case(const context& c, search_request& request) {
  if (!request.is_blur || !truth(c.request.params().get("ignoreCase")))
    return;
  // Permissions are case-sensitive: one for `app*` must not find `APP`.
  const auto can_read = [&](std::string_view group, std::string_view data_id) {
    return is_readable(c.request.caller, config_type,
                       {request.space, group, data_id});
  };
  request.ignored_case = config::ignored_case::details;
  std::string_view data_id = request.data_id;
  if (can_read(request.group, "*")) {
    request.ignored_case |= config::ignored_case::data_id;
    data_id = "*";
  }
  // A group without a wildcard selects its partition, so it stays exact.
  if (request.group.contains('*') && can_read("*", data_id))
    request.ignored_case |= config::ignored_case::group;
}

handled get_detail(context& c) {
  const auto found = co_await find_named(c);
  MUSTER_CO_TRY(found);
  if (!*found && is_in(c, dialect::admin))
    co_return refuse({404, wire_code::resource_not_found,
                      "Config not exist, please publish Config first."});
  if (!*found)
    co_return data_response(c, "null");
  const auto& record = (*found)->record;
  std::string out;
  json_out json(out);
  write_names(json.object(), c, record.id(), (*found)->key.view());
  write_basics(json, record);
  write_remarks(json, c, record);
  const bool with_revision = c.request.params().get("withRevision") == "true";
  if (with_revision)
    json.member("revision", std::to_string(record.revision()));
  if (with_revision || is_in(c, dialect::console)) {
    const auto reason = co_await read_only_reason(c, (*found)->key.view());
    MUSTER_CO_TRY(reason);
    if (!reason->empty())
      json.member("readOnlyReason", *reason);
  }
  json.member("content", record.content())
      .member("encryptedDataKey", record.encrypted_data_key())
      .end();
  co_return data_response(c, std::move(out));
}

handled get_catalog(context& c) {
  const auto found = co_await find_named(c);
  MUSTER_CO_TRY(found);
  if (!*found)
    co_return wrapped_response(c, "null");
  const auto& record = (*found)->record;
  std::string out;
  json_out json(out);
  write_remarks(json.object(), c, record);
  json.member("createTime", record.create_time_ms())
      .member("modifyTime", record.modify_time_ms())
      .member("type", record.type())
      .end();
  co_return wrapped_response(c, out);
}

handled search_configs(context& c) {
  auto wanted = read_search(c);
  MUSTER_CO_TRY(wanted);
  const auto which = read_page(c);
  MUSTER_CO_TRY(which);
  if (wanted->is_blur)
    fuzzy_searches().add();
  // Scripts request a huge page to get everything. That is allowed as long as
  // the result is small.
  wanted->offset = (which->number - 1) * which->size;
  wanted->limit = std::min(which->size, rows_max);
  const auto found = co_await search(scope_of(c), *wanted);
  MUSTER_CO_TRY(found);
  if (which->size > rows_max && found->total > wanted->offset + rows_max)
    co_return refuse(
        invalid("pageSize must be at most " + std::to_string(rows_max)));
  std::string out;
  json_out json(out);
  begin_page(json, *which, found->total);
  for (const auto& one : found->rows) {
    begin_row(json, c, one, wanted->is_blur);
    json.end();
  }
  json.end().end();
  if (is_in(c, dialect::v2))
    co_return json_reply(std::move(out));
  co_return data_response(c, std::move(out));
}

handled list_namespace(context& c) {
  const auto name = names_of(c.request).space;
  const auto space = c.request.params().find(name);
  if (!space)
    co_return refuse(missing_typed(c, name, "String"));
  MUSTER_CO_TRY(check_key(c, {*space, {}, {}}));
  search_request all;
  all.space = space_or_public(*space);
  all.limit = listed_at_once;
  std::string out;
  json_out json(out);
  json.array();
  for (std::uint64_t total = 1; all.offset < total; all.offset += all.limit) {
    const auto found = co_await search(scope_of(c), all);
    MUSTER_CO_TRY(found);
    total = found->total;
    if (total > listed_rows_max)
      co_return refuse(invalid("the namespace has over "
                               + std::to_string(listed_rows_max)
                               + " configs; use a paged search"));
    for (const auto& one : found->rows) {
      begin_row(json, c, one, false);
      if (!is_v3(c))
        json.member("lastModified", one.record.modify_time_ms());
      json.end();
    }
  }
  json.end();
  co_return data_response(c, std::move(out));
}

} // namespace muster::nacos::configs
