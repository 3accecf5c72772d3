#include "protocols/apis/nacos/http/respond.hpp"

#include <utility>

namespace muster::nacos {

namespace {

family family_by_path(const context& c) {
  const auto path = c.request.path_below_context();
  if (path.starts_with("/v1/cs/"))
    return family::config_v1;
  return path.starts_with("/v1/ns/") ? family::naming_v1 : family::envelope;
}

http::response versioned_error(const context& c, const api_error& failure) {
  auto out = error_reply(family_by_path(c), c.request, failure);
  if (failure.as == api_error::form::fixed && !is_of_v1(c))
    out.content_type = json_type;
  return out;
}

} // namespace

awaitable<http::response> respond(context& c, handled work) {
  auto outcome = co_await std::move(work);
  if (!outcome)
    co_return versioned_error(c, outcome.error());
  co_return std::move(*outcome);
}

awaitable<http::response> respond(context& c, handled_json work) {
  auto body = co_await std::move(work);
  if (!body)
    co_return versioned_error(c, body.error());
  if (!is_of_v1(c))
    co_return envelope(*body);
  const bool is_config = family_by_path(c) == family::config_v1;
  co_return http::reply(200, is_config ? json_utf8_type : json_type,
                        std::move(*body));
}

} // namespace muster::nacos
