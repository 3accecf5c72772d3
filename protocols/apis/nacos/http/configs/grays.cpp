#include <limits>

#include "actors/core/config/choose.hpp"
#include "actors/core/model/config/records.hpp"
#include "protocols/apis/nacos/codec/config_choice.hpp"
#include "protocols/apis/nacos/codec/names.hpp"
#include "protocols/apis/nacos/configs/content_check.hpp"
#include "protocols/apis/nacos/http/configs/handlers.hpp"
#include "protocols/frontend/routing/audit_overwrite.hpp"

/// Gray versions in v3: the beta version and named ones.
namespace muster::nacos::configs {

namespace {

/// This is the width of the column in Nacos' history table.
constexpr std::size_t name_bytes_max = 50;
constexpr std::size_t expression_bytes_max = 4'096;
/// The two highest priorities are reserved for beta and tag versions.
constexpr auto priority_max = std::numeric_limits<std::int32_t>::max() - 2;

std::unexpected<api_error> bad_format(std::string_view why) {
  return refuse(coded_error(400, 20011, "config gray rule format invalid",
                            json_text(why)));
}

std::unexpected<api_error> bad_version(std::string_view why) {
  return refuse(coded_error(400, 20012, "config gray rule version invalid",
                            json_text(why)));
}

std::unexpected<api_error> bad_name(std::string_view why) {
  return refuse(coded_error(400, 20013, "config gray name not recognized",
                            json_text(why)));
}

bool is_about_beta(const context& c) {
  return c.request.path.ends_with("/beta");
}

std::unexpected<api_error> no_such_gray(const context& c) {
  return refuse({404, wire_code::resource_not_found,
                 is_about_beta(c) ? "Config is not in beta."
                                  : "Config gray version not found"});
}

or_error<std::string_view> read_name(const context& c) {
  if (is_about_beta(c))
    return beta_gray_name;
  return need(c.request.params(), "grayName", names_of(c.request).missing);
}

/// Beta and tag versions keep the names and priorities that older APIs expect.
or_error<gray_rule> checked(gray_rule rule) {
  if (rule.name.size() > name_bytes_max || !valid_config_name(rule.name))
    return bad_name("grayName must have at most "
                    + std::to_string(name_bytes_max)
                    + " letters, digits and _-.:");
  if (rule.expression.size() > expression_bytes_max)
    return bad_format("the gray rule is longer than "
                      + std::to_string(expression_bytes_max) + " bytes");
  if (rule.version != "1.0.0" && rule.version != "1.1.0")
    return bad_version("grayVersion must be 1.0.0 or 1.1.0");
  if (rule.type == config::address_rule || rule.type == config::tag_rule) {
    const bool is_beta = rule.type == config::address_rule;
    const auto name =
        is_beta ? std::string(beta_gray_name) : tag_gray_name(rule.expression);
    if (rule.name != name)
      return bad_name("the grayName of this rule must be " + name);
    rule.priority = priority_max + (is_beta ? 2 : 1);
    return rule;
  }
  if (rule.type != config::label_rule)
    return bad_version("grayType must be beta, tag or tagv2");
  if (rule.name == beta_gray_name || rule.name.starts_with(tag_gray_prefix))
    return bad_name("this grayName is reserved for beta and tag versions; "
                    "choose another one");
  if (!config::is_label_expression(rule.expression))
    return bad_format(
        "the gray rule must have a form such as zone=a,b&&env=test||user=vip");
  if (rule.priority > priority_max)
    return refuse(invalid("grayPriority must be at most "
                          + std::to_string(priority_max)));
  return rule;
}

or_error<gray_rule> read_rule(const context& c) {
  const auto given = [&c](std::string_view name, std::string_view otherwise) {
    const auto text = trim(c.request.params().get(name));
    return std::string(text.empty() ? otherwise : text);
  };
  const auto gray = read_name(c);
  MUSTER_TRY(gray);
  auto expression = given("grayMatchRuleExp", given("grayRuleExp", {}));
  if (expression.empty())
    return refuse(missing_form("grayRuleExp"));
  const auto priority = read_int(c, "grayPriority", 0);
  MUSTER_TRY(priority);
  return checked({std::string(*gray), given("grayType", config::label_rule),
                  given("grayVersion", "1.1.0"), std::move(expression),
                  *priority});
}

void write_gray(common::json_out& json, const context& c, const key_view& key,
                const pb::ImportedRecord& row) {
  const auto& gray = row.gray();
  write_names(json.object(), c, gray.id(), key);
  write_basics(json, gray);
  text_or_null(json, "content", gray.content());
  text_or_null(json, "encryptedDataKey", gray.encrypted_data_key());
  text_or_null(json, "createUser", gray.user());
  text_or_null(json, "createIp", gray.source_ip());
  json.member("desc", nullptr)
      .member("configTags", nullptr)
      .member("grayName", row.name())
      .member("grayRule", model::rule_json(gray))
      .end();
}

} // namespace

handled put_gray(context& c) {
  const auto form = read_publish(c, family::envelope);
  MUSTER_CO_TRY(form);
  const auto validates = truth(c.request.params().get("validate"));
  const auto formed = co_await check_content(
      scope_of(c), *form, parts_of(c).rules, validates, true);
  MUSTER_CO_TRY(formed);
  const auto rule = read_rule(c);
  MUSTER_CO_TRY(rule);
  const auto done =
      co_await publish_gray(scope_of(c), *form, *rule, parts_of(c).rules);
  if (done && done->existed)
    c.request.change_details.add(common::overwrite_detail);
  if (!done)
    co_return refuse(write_error(done.error()));
  co_return envelope("true");
}

handled get_gray(context& c) {
  const auto key = read_key(c);
  const auto name = read_name(c);
  MUSTER_CO_TRY(key);
  MUSTER_CO_TRY(name);
  auto what = question_about(question::GRAYS, *key);
  what.set_name(std::string(*name));
  const auto found = co_await run_config_query(scope_of(c), what);
  MUSTER_CO_TRY(found);
  if (found->rows().empty() && is_in(c, dialect::console))
    co_return envelope("null");
  if (found->rows().empty())
    co_return no_such_gray(c);
  std::string out;
  common::json_out json(out);
  write_gray(json, c, *key, found->rows(0));
  co_return envelope(out);
}

handled list_grays(context& c) {
  const auto key = read_key(c);
  MUSTER_CO_TRY(key);
  auto what = question_about(question::GRAYS, *key);
  what.set_with_content(false);
  auto found = co_await run_config_query(scope_of(c), what);
  MUSTER_CO_TRY(found);
  auto& rows = *found->mutable_rows();
  std::stable_sort(rows.pointer_begin(), rows.pointer_end(),
                   [](const auto* a, const auto* b) {
                     return a->gray().priority() > b->gray().priority();
                   });
  std::string out;
  common::json_out json(out);
  json.array();
  for (const auto& row : rows)
    write_gray(json, c, *key, row);
  json.end();
  co_return envelope(out);
}

handled stop_gray(context& c) {
  const auto key = read_key(c);
  const auto name = read_name(c);
  MUSTER_CO_TRY(key);
  MUSTER_CO_TRY(name);
  auto command = remove_command(*key, *name, author_of(c),
                                c.request.source_ip(), c.node.time().wall());
  const auto done =
      co_await common::change_config(scope_of(c), *key, std::move(command));
  MUSTER_CO_TRY(done);
  if (done->existed)
    co_return envelope("true");
  if (!is_about_beta(c))
    co_return no_such_gray(c);
  if (is_in(c, dialect::console))
    co_return refuse(coded_error(200, 500, "Internal Server Error", "false"));
  co_return refuse(coded_error(200, 30000, "remove beta data error", "false"));
}

} // namespace muster::nacos::configs
