#include "protocols/http/request_dispatcher.hpp"

#include <algorithm>
#include <chrono>
#include <string>
#include <string_view>
#include <utility>

#include "actors/core/base/outbound_header.hpp"

namespace muster::http {

using common::refusal;
using common::refusal_kind;

namespace {

bool states_allow(const response& answer) {
  return std::ranges::any_of(answer.headers, [](const auto& field) {
    return equal_ignoring_case(field.first, "Allow");
  });
}

/// Nothing if there is nothing to refuse.
std::optional<refusal> as_refusal(const common::route& row,
                                  std::optional<common::overload> over) {
  if (!over)
    return std::nullopt;
  return refusal{refusal_kind::over_limit,
                 std::move(over->message),
                 &row,
                 {},
                 std::chrono::ceil<std::chrono::seconds>(over->wait)};
}

/// The routes that a health check may call on a Muster node.
bool is_health_endpoint(const common::route& row) {
  constexpr std::string_view endings[] = {
      "/health",       "/health/server", "/live",       "/liveness",
      "/ready",        "/readiness",     "/ping",       "/status/leader",
      "/status/peers", "/server/state",  "/core/state", "/operator/metrics"};
  return row.verb == method::get
         && (row.pattern == "/"
             || row.pattern.starts_with("/v1/agent/health/service/")
             || std::ranges::any_of(endings, [&](std::string_view ending) {
                  return row.pattern.ends_with(ending);
                }));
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

/// The first two segments, because APIs share a first one such as `/v1`; only
/// the first if the second is a variable.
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

std::optional<refusal>
request_dispatcher::find_obstacle(const common::route& row) const {
  // Login, state, health and figures are there always. Not so the making of the
  // first administrator: a take-over may be about to bring the real ones.
  const bool waits = (row.needs.where != common::scope::always
                      && row.needs.where != common::scope::metrics)
                     || row.needs.recorded == common::audited::change;
  if (waits && api::is_closed(node_))
    return refusal{
        refusal_kind::busy,
        node_.state() == api::node_state::impaired
            ? "this node cannot write to storage; retry on another node"
            : "server is STARTING now, please try again later!",
        &row,
        {}};
  if (!compat_switches_[static_cast<std::size_t>(row.switched_by)])
    return refusal{refusal_kind::switched_off,
                   "this API is disabled by a core.api.compatibility setting",
                   &row,
                   {}};
  return std::nullopt;
}

admission request_dispatcher::check(const common::bound_route& to,
                                    http::request& request) const {
  const auto& row = *to.row;
  if (auto obstacle = find_obstacle(row))
    return {.refused = std::move(obstacle)};
  if (request.has_header(outbound_header) && !is_health_endpoint(row))
    return {
        .refused = refusal{
            refusal_kind::forbidden,
            "health checks and webhooks sent by Muster cannot call Muster's "
            "own APIs; use a health endpoint such as GET /health/ready",
            &row,
            {}}};
  if (limits_requests())
    if (auto over = as_refusal(
            row, traffic_->arrive(row.point, row.needs, request.peer_ip)))
      return {.refused = std::move(over)};
  // Where nobody is asked, nothing is read.
  const auto shown = auth_.guards(row.needs.where)
                         ? shown_by(to, request)
                         : common::shown_credentials{};
  auto known = auth_.recognise(row.needs.where, access::door::http,
                               request.peer_ip, shown);
  if (!known)
    return {.needs_log_in = true};
  return admit(to, request, std::move(*known));
}

asio::awaitable<admission>
request_dispatcher::log_in(const common::bound_route& to,
                           http::request& request) const {
  const auto shown = shown_by(to, request);
  std::string user(shown.user);
  std::string password(shown.password);
  auto known = co_await auth_.log_in(access::door::http, request.peer_ip,
                                     std::move(user), std::move(password));
  co_return admit(to, request, std::move(known));
}

bool request_dispatcher::has_valid_token(const common::bound_route& to,
                                         const http::request& head) const {
  const auto where = to.row->needs.where;
  if (!auth_.guards(where))
    return false;
  // A copy, because a request caches its parameters, and the form is missing.
  http::request copy;
  copy.query = head.query;
  copy.headers = head.headers;
  const auto token = shown_by(to, copy).token;
  const auto known = auth_.recognise(where, access::door::http, head.peer_ip,
                                     {.token = token});
  return known && *known && (*known)->by.who;
}

common::shown_credentials
request_dispatcher::shown_by(const common::bound_route& to,
                             const http::request& request) const {
  auto shown = to.owner->read_credentials(request);
  if (const auto name = auth_.server_header(); !name.empty())
    shown.server = request.header(name);
  return shown;
}

admission request_dispatcher::admit(const common::bound_route& to,
                                    http::request& request,
                                    result<common::admitted> known) const {
  if (!known) {
    const auto kind = known.error().code == errc::unauthenticated
                          ? refusal_kind::unauthenticated
                          : refusal_kind::busy;
    return {.refused =
                refusal{kind, std::move(known.error().message), to.row, {}}};
  }
  request.caller = known->caller;
  auto refused = refuse_unless_allowed(
      *to.row, request.caller, [&] { return name_resources(to, request); });
  if (!refused && limits_requests())
    refused = as_refusal(
        *to.row, traffic_->go_on(to.row->point, to.row->needs, request.caller));
  return {.refused = std::move(refused), .who = std::move(*known)};
}

template <class Namer>
std::optional<refusal>
request_dispatcher::refuse_unless_allowed(const common::route& row,
                                          const access::caller& who,
                                          Namer&& name_resources) const {
  auto allowed = auth_.decide(row.needs, who, name_resources);
  if (allowed)
    return std::nullopt;
  if (who.who && !who.who->name.empty())
    return refusal{
        refusal_kind::forbidden, std::move(allowed.error().message), &row, {}};
  return refusal{refusal_kind::unauthenticated,
                 node_.accounts()
                     ? std::string(common::authenticator::unknown_user)
                     : std::move(allowed.error().message),
                 &row,
                 {}};
}

std::vector<std::string>
request_dispatcher::name_resources(const common::bound_route& to,
                                   const http::request& request) {
  const auto name = to.owner->name_resources;
  return name != nullptr ? name(*to.row, request) : std::vector<std::string>{};
}

std::optional<refusal> request_dispatcher::look_again(
    const common::bound_route& to, const common::admitted& who,
    const std::vector<std::string>& resources) const {
  return refuse_unless_allowed(
      *to.row, auth_.renew(who),
      [&]() -> const std::vector<std::string>& { return resources; });
}

response request_dispatcher::refuse(const refusal& why,
                                    const common::product* owner,
                                    const http::request& request) const {
  const auto& product = owner != nullptr ? *owner : router_.first_product();
  auto answer = product.refuse(why, request);
  // RFC 9110, 15.5.6; a product may state it itself.
  if (!answer.rendered && answer.status == 405 && !states_allow(answer))
    answer.headers.emplace_back("Allow", why.allow);
  if (!answer.rendered
      && (why.kind == refusal_kind::busy
          || why.kind == refusal_kind::over_limit))
    answer.headers.emplace_back("Retry-After",
                                std::to_string(why.retry_after.count()));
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
