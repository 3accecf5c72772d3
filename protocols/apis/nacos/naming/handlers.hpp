#pragma once

#include "protocols/apis/nacos/http/naming_forms.hpp"
#include "protocols/apis/nacos/http/read.hpp"
#include "protocols/apis/nacos/http/respond.hpp"
#include "protocols/base/text/json_out.hpp"
#include "protocols/base/text/words.hpp"

/// HTTP handlers for the administration of Nacos' service discovery. One
/// without an API version in its name gets the version from its route.
namespace muster::nacos::naming_admin {

using http::response;

handled_json service_page(context& c);
handled_json service_names_v1(context& c);
handled_json catalog_service(context& c);
handled_json instance_page(context& c);
handled_json instance_list_admin(context& c);
handled_json instance_statuses(context& c);
awaitable<response> selector_types(context& c);

handled cluster_update(context& c);
handled health_update(context& c);
handled_json checker_types(context& c);

handled_json switches_get(context& c);
handled switch_update(context& c);
handled_json push_state_v1(context& c);
awaitable<response> log_update(context& c);

/// Parses `key`, which has the form `[namespace##][group@@]service`.
key_view statuses_key(const http::request& request);

inline naming_names version_of(const context& c) {
  if (c.row->pattern.starts_with("/v1/"))
    return naming_names::v1;
  return c.row->pattern.starts_with("/v2/") ? naming_names::v2
                                            : naming_names::v3;
}

inline response ok_response(const context& c) {
  return is_of_v1(c) ? text_reply(200, "ok") : envelope(R"("ok")");
}

/// Checks that the parameters are present. v1 has two errors for a missing one.
inline or_error<void> need_all(const context& c,
                               std::initializer_list<std::string_view> names,
                               api_error (*missing_in_v1)(std::string_view)) {
  for (const auto name : names)
    if (common::blank(c.request.params().get(name)))
      return refuse(is_of_v1(c) ? missing_in_v1(name) : missing_form(name));
  return {};
}

/// Accepts only clear boolean values, so that a typo cannot turn something off.
inline or_error<bool> strict_flag(std::string_view name,
                                  std::string_view text) {
  if (truth(text))
    return true;
  if (common::same_letters(common::trim(text), "false") || text == "0")
    return false;
  return refuse(invalid(std::string{name} + " is neither true nor false"));
}

} // namespace muster::nacos::naming_admin
