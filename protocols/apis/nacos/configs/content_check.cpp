#include "protocols/apis/nacos/configs/content_check.hpp"

#include "protocols/apis/nacos/codec/config_type.hpp"
#include "protocols/base/async/offload.hpp"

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

awaitable<result<std::optional<common::syntax_fault>>>
find_fault(common::syntax of, std::string_view content) {
  using verdict = std::optional<common::syntax_fault>;
  constexpr std::size_t short_bytes_max = 8U << 10U;
  // Entities can expand a short XML document into a long one.
  if (content.size() <= short_bytes_max && !content.contains("<!ENTITY"))
    co_return common::check_syntax(of, content);
  std::function<result<verdict>()> job = [of, text = std::string{content}] {
    return common::check_syntax(of, text);
  };
  co_return co_await common::run_on_worker(std::move(job));
}

awaitable<result<void>> check_content(const config_form& form,
                                      const request_rules& rules,
                                      bool is_asked) {
  const auto of = syntax_to_check(form, rules, is_asked);
  if (!of && is_asked)
    co_return fail(errc::invalid_argument, std::string{nothing_to_check});
  if (!of)
    co_return result<void>{};
  const auto fault = co_await find_fault(*of, form.content);
  MUSTER_CO_TRY(fault);
  if (*fault)
    co_return fail(errc::invalid_argument,
                   "invalid content, " + (*fault)->text());
  co_return result<void>{};
}

} // namespace muster::nacos::configs
