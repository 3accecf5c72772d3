#include "protocols/apis/nacos/configs/content_check.hpp"

#include <map>

#include "actors/core/base/join.hpp"
#include "actors/core/model/config/parts.hpp"
#include "protocols/apis/nacos/codec/config_type.hpp"
#include "protocols/apis/nacos/codec/names.hpp"
#include "protocols/apis/nacos/configs/questions.hpp"
#include "protocols/frontend/store/validation.hpp"

namespace muster::nacos::configs {

using boost::asio::awaitable;

std::optional<common::syntax> syntax_to_check(const config_form& form,
                                              const request_rules& rules,
                                              bool is_asked) {
  if ((!is_asked && !rules.check_formats) || !form.encrypted_data_key.empty())
    return std::nullopt;
  const auto named = common::syntax_named(form.type);
  if (named || !is_asked)
    return named;
  return common::syntax_named(type_by_extension(form.key.name));
}

awaitable<result<void>> check_content(common::call_scope by,
                                      const config_form& form,
                                      const request_rules& rules, bool is_asked,
                                      bool has_gray_rule) {
  auto of = syntax_to_check(form, rules, is_asked);
  if (rules.check_formats && form.encrypted_data_key.empty()
      && (blank(form.type) || has_gray_rule || !blank(form.beta_ips)
          || !blank(form.tag))) {
    const auto stored = co_await frontend::stored_syntax(by, form.key);
    MUSTER_CO_TRY(stored);
    if (*stored)
      of = *stored;
  }
  if (!of && is_asked)
    co_return fail(errc::invalid_argument, std::string{nothing_to_check});
  if (!of)
    co_return result<void>{};
  co_return co_await frontend::require_syntax(by, form.key.space, *of,
                                              form.content);
}

awaitable<result<void>> check_parts(common::call_scope by, key_view key,
                                    const pb::ConfigChange::Part& change,
                                    const request_rules& rules) {
  if (!rules.check_formats)
    co_return result<void>{};
  const auto stored = co_await frontend::stored_syntax(by, key);
  MUSTER_CO_TRY(stored);
  const auto of = *stored;
  if (!of)
    co_return result<void>{};
  const auto query = question_about(question::PARTS, key);
  const auto found = co_await run_config_query(by, query);
  MUSTER_CO_TRY(found);
  std::map<std::string_view, std::string_view> parts;
  for (const auto& row : found->rows())
    parts[row.name()] = row.config().content();
  if (change.has_content())
    parts[change.name()] = change.content();
  else if (parts.erase(change.name()) == 0 || parts.empty())
    co_return result<void>{};
  const auto whole = join(parts, model::part_separator,
                          [](const auto& part) { return part.second; });
  co_return co_await frontend::require_syntax(by, key.space, *of, whole);
}

awaitable<result<void>> check_policy(common::call_scope by,
                                     const config_form& form) {
  const frontend::config_write write{.key = form.key,
                                     .content = form.content,
                                     .type = form.type,
                                     .has_data_key =
                                         !form.encrypted_data_key.empty()};
  co_return co_await frontend::preview_write(by, write);
}

} // namespace muster::nacos::configs
