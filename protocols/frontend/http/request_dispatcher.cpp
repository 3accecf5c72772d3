#include "protocols/frontend/http/request_dispatcher.hpp"

#include <algorithm>
#include <string>
#include <string_view>
#include <utility>

#include "actors/core/base/denial_header.hpp"
#include "actors/core/base/outbound_header.hpp"
#include "actors/core/base/percent.hpp"
#include "protocols/frontend/http/bridge_marker.hpp"

namespace muster::http {

using common::refusal;
using common::refusal_kind;

namespace {

bool states_allow(const response& answer) {
  return std::ranges::any_of(answer.headers, [](const auto& field) {
    return equal_ignoring_case(field.first, "Allow");
  });
}

common::router::found find_in(const common::router& routes, request& asked) {
  return asked.has_encoded_slash
             ? routes.find_encoded(asked.verb, asked.path, asked.raw_path,
                                   asked.path_parts, asked.path_values)
             : routes.find(asked.verb, asked.path, asked.path_values);
}

bool is_known_path(const common::router::found& found) {
  return found.route != nullptr || !found.allow.empty();
}

/// Returns the first two segments, because APIs share a first one such as
/// `/v1`. Returns only the first if the second is a variable.
std::string_view mount_prefix(std::string_view pattern) {
  const auto second = pattern.find('/', 1);
  if (second == pattern.npos)
    return pattern;
  return pattern.substr(0, pattern.substr(second).starts_with("/{")
                               ? second
                               : pattern.find('/', second + 1));
}

bool is_at_or_below(std::string_view path, std::string_view prefix) {
  return path.starts_with(prefix)
         && (path.size() == prefix.size() || path[prefix.size()] == '/');
}

/// Names the first permission that the caller lacks, or returns "". Resources
/// are named from the request alone, so this reveals nothing that is stored.
std::string missing_permission(const common::route& row,
                               const common::product& owner,
                               const request& asked) {
  constexpr std::size_t name_bytes_max = 512;
  const auto& needs = row.needs;
  if (!asked.caller.who)
    return {};
  const auto user = "user '" + asked.caller.who->name + "'";
  std::vector<std::string> resources;
  if (needs.of == common::resource::fixed)
    resources.emplace_back(needs.fixed_name);
  else if (needs.of != common::resource::none)
    resources = pipeline::http_view(row, owner, asked).resources();
  const auto denied = std::ranges::find_if(resources, [&](const auto& name) {
    return !asked.caller.may(needs.what, name);
  });
  if (denied == resources.end())
    return {};
  return user + " is not allowed to "
         + (needs.what == common::action::write ? "write " : "read ")
         + denied->substr(0, name_bytes_max);
}

} // namespace

request_dispatcher::request_dispatcher(
    std::span<const common::product> products, common::authorizer auth,
    std::array<bool, common::compat_switch_count> compat_switches,
    const api::node& node, std::shared_ptr<common::traffic_control> traffic,
    std::span<const std::span<const common::product>> mounted)
    : router_(products), auth_(std::move(auth)),
      compat_switches_(compat_switches), node_(node),
      traffic_(std::move(traffic)) {
  for (const auto each : mounted)
    mount(each);
}

void request_dispatcher::mount(std::span<const common::product> products) {
  const auto& added = mounted_.emplace_back(products, rows_);
  rows_ += added.rows().size();
  for (const auto& bound : added.rows()) {
    const auto prefix = mount_prefix(bound.row->pattern);
    // Paths such as "/" stay with the listener's own products.
    if (prefix != "/"
        && std::ranges::find(mount_points_, prefix, &mount_point::prefix)
               == mount_points_.end())
      mount_points_.push_back({prefix, &added});
  }
}

request_dispatcher::match
request_dispatcher::find(http::request& request) const {
  match out{find_in(router_, request)};
  if (!is_known_path(out))
    for (const auto& point : mount_points_)
      if (is_at_or_below(request.path, point.prefix)) {
        out = {find_in(*point.api, request), true};
        break;
      }
  request.context_path = common::context_of(*out.owner, request.path);
  return out;
}

/// Runs the chain's steps before authentication, and the HTTP-only checks.
std::optional<refusal>
request_dispatcher::check_route_available(const common::route& row,
                                          const http::request& request) const {
  if (auto closed = chain().check_state(row.needs))
    return pipeline::refusal_of(std::move(*closed), row, node_);
  if (!compat_switches_[static_cast<std::size_t>(row.switched_by)])
    return refusal{refusal_kind::switched_off,
                   "this API is disabled by a core.api.compatibility setting",
                   &row,
                   {}};
  if (!request.has_header(outbound_header)
      || row.has(common::route_trait::check_target))
    return std::nullopt;
  const auto marker = request.header(outbound_header);
  if (!marker.starts_with(bridge_marker_start))
    return refusal{
        refusal_kind::forbidden,
        "health checks and webhooks sent by Muster cannot call Muster's "
        "own APIs; use a health endpoint such as GET /health/ready",
        &row,
        {}};
  const auto members = node_.members();
  for (const auto& member : members->all)
    if (marker == bridge_marker(member))
      return refusal{
          refusal_kind::forbidden, std::string(own_cluster_refusal), &row, {}};
  return std::nullopt;
}

admission request_dispatcher::check(const common::bound_route& to,
                                    http::request& request) const {
  const auto& row = *to.row;
  if (auto obstacle = check_route_available(row, request))
    return {.refused = std::move(obstacle)};
  const pipeline::http_view view(row, *to.owner, request,
                                 auth_.server_header());
  if (auto over = chain().limit_address(view))
    return {.refused = pipeline::refusal_of(std::move(*over), row, node_)};
  return take(row, request, chain().admit_caller(view));
}

asio::awaitable<admission>
request_dispatcher::log_in(const common::bound_route& to,
                           http::request& request) const {
  const pipeline::http_view view(*to.row, *to.owner, request);
  const auto steps = chain();
  auto found = co_await steps.log_in(view);
  co_return take(*to.row, request, std::move(found));
}

admission request_dispatcher::take(const common::route& row,
                                   http::request& request,
                                   pipeline::verdict found) const {
  request.caller = found.who.caller;
  admission out{.needs_log_in = found.needs_log_in,
                .who = std::move(found.who)};
  if (found.denied)
    out.refused = pipeline::refusal_of(std::move(*found.denied), row, node_);
  return out;
}

bool request_dispatcher::has_valid_token(const common::bound_route& to,
                                         const http::request& head) const {
  const common::scope where = to.row->needs.where;
  if (!auth_.guards(where))
    return false;
  // Use a copy: a request caches its parameters, and the form is still missing.
  http::request copy;
  copy.query = head.query;
  copy.headers = head.headers;
  const auto token = to.owner->read_credentials(copy).token;
  const auto known = auth_.recognise(where, access::transport_kind::http,
                                     head.peer_ip, {.token = token});
  return known && *known && (*known)->by.who;
}

response request_dispatcher::refuse(const refusal& why,
                                    const common::product* owner,
                                    const http::request& request) const {
  const auto& product = owner != nullptr ? *owner : router_.first_product();
  auto answer = product.refuse(why, request);
  // RFC 9110, 15.5.6 requires this header; a product may have set it already.
  if (!answer.rendered && answer.status == 405 && !states_allow(answer))
    answer.headers.emplace_back("Allow", why.allow);
  if (!answer.rendered
      && (why.kind == refusal_kind::busy
          || why.kind == refusal_kind::over_limit)) {
    // The limit knows the delay better than a product's general error does.
    std::erase_if(answer.headers, [](const auto& field) {
      return equal_ignoring_case(field.first, "Retry-After");
    });
    answer.headers.emplace_back("Retry-After",
                                std::to_string(why.retry_after.count()));
  }
  if (!answer.rendered && why.kind == refusal_kind::forbidden
      && why.where != nullptr && request.has_header(denial_header))
    if (const auto text = missing_permission(*why.where, product, request);
        !text.empty())
      answer.headers.emplace_back(denial_header, percent_encode(text));
  if (!answer.rendered && answer.status == 401)
    answer.headers.emplace_back("WWW-Authenticate", "Bearer");
  return answer;
}

std::vector<common::request_metrics::row_labels>
request_dispatcher::labels() const {
  std::vector<common::request_metrics::row_labels> out;
  const auto add = [&out](const common::router& routes) {
    for (const auto& bound : routes.rows())
      out.push_back(
          {std::string(to_string(bound.row->verb)),
           bound.owner->context_path + std::string(bound.row->pattern),
           std::string(bound.owner->name)});
  };
  add(router_);
  std::ranges::for_each(mounted_, add);
  return out;
}

} // namespace muster::http
