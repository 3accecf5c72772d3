#include "actors/core/model/config/fields.hpp"
#include "actors/core/model/config/records.hpp"
#include "protocols/apis/nacos/http/configs/handlers.hpp"
#include "protocols/base/text/times.hpp"

/// A config's history, and rolling back to a version in it.
namespace muster::nacos::configs {

namespace {

using common::json_out;
using change_row = pb::HistoryRecord;

constexpr std::size_t page_rows_max = 500;

/// Returns nullopt if the row has no valid rule, as can happen after an import.
std::optional<gray_rule> rule_of(const change_row& row) {
  const auto json = common::parse_json(row.gray_rule());
  if (!json)
    return std::nullopt;
  json_fields in(**json);
  gray_rule out{row.gray_name(), std::string(in.text_or("type")),
                std::string(in.text_or("version")),
                std::string(in.text_or("expr")),
                static_cast<std::int32_t>(in.number("priority", 0))};
  if (!in.good() || out.name.empty() || out.type.empty())
    return std::nullopt;
  return out;
}

bool is_of_gray(const change_row& row) {
  return row.publish_type() == "gray";
}

std::string rule_text(const change_row& row) {
  const auto rule = rule_of(row);
  if (!rule)
    return row.gray_rule();
  std::string out;
  json_out(out)
      .object()
      .member("type", rule->type)
      .member("expr", rule->expression)
      .member("version", rule->version)
      .member("priority", std::to_string(rule->priority))
      .end();
  return out;
}

/// `author` wrote the content. The row's own user may have replaced it.
std::string ext_info(const change_row& row, std::string_view author) {
  std::string out;
  json_out json(out);
  const auto add = [&json](std::string_view name, std::string_view text) {
    if (!text.empty())
      json.member(name, text);
  };
  json.object();
  // The members are in Nacos' order.
  const bool is_insert = row.op() == "I";
  if (is_insert)
    add("src_user", row.user());
  const auto previous = is_insert ? std::string_view() : author;
  if (is_of_gray(row)) {
    add("gray_name", row.gray_name());
    add("src_user", previous);
    add("gray_rule", rule_text(row));
  } else {
    add("type", row.type());
    add("config_tags", row.tags());
    add("src_user", previous);
    for (const auto& field : model::detail_fields)
      add(field.about.sql_column, field.get(row));
  }
  json.end();
  return out;
}

std::string time_text(std::uint64_t unix_ms) {
  return common::iso_time(wall_time{milliseconds(unix_ms)});
}

/// Writes the change's user, operation and time, and leaves the object open.
void begin_change(json_out& json, const context& c, const key_view& key,
                  const change_row& row) {
  write_names(json.object(), c, row.nid(), key);
  json.member("appName", row.app_name())
      .member("srcIp", row.source_ip())
      .member("opType", row.op())
      .member("publishType", row.publish_type());
  text_or_null(json, "srcUser", row.user());
  if (is_v3(c))
    json.member("type", nullptr)
        .member("createTime", row.create_time_ms())
        .member("modifyTime", row.change_time_ms());
  else
    json.member("lastId", -1)
        .member("createdTime", time_text(row.create_time_ms()))
        .member("lastModifiedTime", time_text(row.change_time_ms()));
}

/// The row that a request names.
struct named_change {
  key_view key;
  std::uint64_t id = 0;
  std::optional<change_row> row = {};
  std::string author = {}; ///< the author of the row's content
};

awaitable<or_error<named_change>> find_change(context& c, question::Kind kind) {
  const auto key = read_key(c);
  MUSTER_CO_TRY(key);
  const auto id = read_id(c, kind == question::CHANGES ? "nid" : "id");
  MUSTER_CO_TRY(id);
  named_change out{*key, *id};
  if (origin_of(c.node, *id)
      != model::config_partition(key->space, key->group,
                                 c.node.facts().partitions))
    co_return out;
  auto what = question_about(kind, *key);
  if (kind == question::CHANGES)
    what.add_ids(*id);
  else
    what.set_id(*id);
  auto found = co_await run_config_query(scope_of(c), what);
  MUSTER_CO_TRY(found);
  if (!found->rows().empty()) {
    out.author = found->rows(0).name();
    out.row = std::move(*found->mutable_rows(0)->mutable_history());
  }
  co_return out;
}

/// Rows are looked up by config, so a plausible nid that is not found is
/// reported as belonging to another config.
or_error<response> no_such_change(const context& c, std::uint64_t id) {
  if (origin_of(c.node, id))
    return refuse({403, wire_code::access_denied,
                   "Please check dataId, group or namespaceId."});
  if (is_v3(c))
    return refuse(invalid("Source must not be null"));
  return data_response(c, "null");
}

handled show_change(context& c, question::Kind kind) {
  const auto found = co_await find_change(c, kind);
  MUSTER_CO_TRY(found);
  // If a config's history has expired, its id does not imply another config.
  if (!found->row)
    co_return no_such_change(c, kind == question::CHANGES ? found->id : 0);
  const auto& row = *found->row;
  std::string out;
  json_out json(out);
  begin_change(json, c, found->key, row);
  json.member("md5", row.md5())
      .member("content", row.content())
      .member("encryptedDataKey", row.encrypted_data_key())
      .member("grayName", row.gray_name())
      .member("extInfo", ext_info(row, found->author))
      .end();
  co_return data_response(c, std::move(out));
}

/// Returns the version that an update created. It is either in the next history
/// row or still current.
awaitable<result<change_row>> version_after(context& c, key_view key,
                                            const change_row& update) {
  auto what = question_about(
      is_of_gray(update) ? question::GRAYS : question::CONFIG, key);
  what.set_name(update.gray_name());
  // Read the current version first, so that a concurrent change appears as the
  // next row.
  auto now = co_await run_config_query(scope_of(c), what);
  MUSTER_CO_TRY(now);
  what.set_kind(question::NEXT_CHANGE);
  what.set_id(update.nid());
  const auto next = co_await run_config_query(scope_of(c), what);
  MUSTER_CO_TRY(next);
  if (!next->rows().empty())
    co_return next->rows(0).history();
  if (now->rows().empty())
    co_return change_row{};
  auto& one = *now->mutable_rows(0);
  if (one.has_gray())
    co_return model::to_history(std::move(*one.mutable_gray()), one.name());
  co_return model::to_history(std::move(*one.mutable_config()));
}

void write_side(json_out& json, const std::string& side, const change_row& row,
                std::string_view author) {
  json.member(side + "Md5", row.md5())
      .member(side + "Content", row.content())
      .member(side + "EncryptedDataKey", row.encrypted_data_key())
      .member(side + "ExtInfo", row.md5().empty() ? "" : ext_info(row, author));
}

config_form form_of(const context& c, const key_view& key,
                    const change_row& row) {
  config_form form;
  form.key = key;
  form.content = row.content();
  form.type = row.type();
  form.app_name = row.app_name();
  form.tags = row.tags();
  for (const auto& field : model::detail_fields)
    form.details[field] = field.get(row);
  form.encrypted_data_key = row.encrypted_data_key();
  form.user = author_of(c);
  form.source_ip = c.request.source_ip();
  form.cas_md5 = c.request.header("casMd5");
  return form;
}

} // namespace

handled list_history(context& c) {
  const auto key = read_key(c);
  MUSTER_CO_TRY(key);
  auto which = read_page(c);
  MUSTER_CO_TRY(which);
  which->size = std::min(which->size, page_rows_max);
  const auto found = co_await history_page(
      scope_of(c), *key, (which->number - 1) * which->size, which->size);
  MUSTER_CO_TRY(found);
  std::string out;
  json_out json(out);
  begin_page(json, *which, found->total());
  // Nacos lists no MD5s. The console needs them to recognize a rollback.
  const bool with_md5 = c.request.params().get("withMd5") == "true";
  for (const auto& one : found->rows()) {
    const auto& row = one.history();
    begin_change(json, c, *key, row);
    if (!is_v3(c))
      json.member("content", nullptr)
          .member("encryptedDataKey", nullptr)
          .member("grayName", row.gray_name())
          .member("extInfo", ext_info(row, one.name()));
    text_or_null(json, "md5", with_md5 ? row.md5() : std::string_view{});
    json.end();
  }
  json.end().end();
  co_return data_response(c, std::move(out));
}

handled get_history(context& c) {
  if (is_in(c, dialect::v1) && c.request.params().get("search") == "accurate")
    return list_history(c);
  return show_change(c, question::CHANGES);
}

handled get_previous(context& c) {
  return show_change(c, question::LAST_CHANGE);
}

handled compare_history(context& c) {
  const auto found = co_await find_change(c, question::CHANGES);
  MUSTER_CO_TRY(found);
  if (!found->row)
    co_return no_such_change(c, found->id);
  const auto& row = *found->row;
  result<change_row> other;
  if (row.op() == "U")
    other = co_await version_after(c, found->key, row);
  MUSTER_CO_TRY(other);
  const bool is_insert = row.op() == "I";
  std::string out;
  json_out json(out);
  begin_change(json, c, found->key, row);
  write_side(json, is_insert ? "updated" : "original", row, found->author);
  write_side(json, is_insert ? "original" : "updated", *other, row.user());
  json.member("grayName", row.gray_name()).end();
  co_return envelope(out);
}

/// History rows are immutable, so a rollback is one publish of the row.
handled roll_back(context& c) {
  const auto found = co_await find_change(c, question::CHANGES);
  MUSTER_CO_TRY(found);
  if (!found->row)
    co_return refuse(
        {404, wire_code::resource_not_found,
         "the history of this config has no nid " + std::to_string(found->id)});
  const auto& row = *found->row;
  const auto form = form_of(c, found->key, row);
  const auto rule = rule_of(row);
  result<model::outcome> done;
  if (!is_of_gray(row))
    done = co_await publish(scope_of(c), form, parts_of(c).rules);
  else if (rule)
    done = co_await publish_gray(scope_of(c), form, *rule, parts_of(c).rules);
  else
    co_return refuse(
        invalid("cannot roll back: the history entry has no valid gray rule"));
  if (!done)
    co_return refuse(write_error(done.error()));
  co_return envelope("true");
}

} // namespace muster::nacos::configs
