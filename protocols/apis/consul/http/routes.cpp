#include "protocols/apis/consul/http/routes.hpp"

#include <limits>
#include <vector>

#include "protocols/apis/consul/http/dependencies.hpp"
#include "protocols/apis/consul/http/exchange.hpp"
#include "protocols/apis/consul/http/wire.hpp"
#include "protocols/apis/consul/v1/endpoints.hpp"
#include "protocols/base/http/loggable_path.hpp"

namespace muster::consul {

namespace {

template <port_kind Port>
boost::asio::awaitable<http::response> serve(common::context& from);

common::audit_subject audit_subject_of(const v1::endpoint& one) {
  if (one.is(v1::of_acls))
    return common::audit_subject::accounts;
  const bool is_catalog =
      one.needs.of == v1::kind::service || one.needs.of == v1::kind::node;
  return is_catalog && !one.is(v1::of_cluster) ? common::audit_subject::naming
                                               : common::audit_subject::other;
}

bool deletes_with_put(std::string_view pattern) {
  return pattern.contains("/deregister") || pattern.contains("/destroy/");
}

template <port_kind Port>
common::route route_of(const v1::endpoint& one) {
  common::route out{.verb = http::method::get,
                    .pattern = one.pattern,
                    .needs = {.where = common::scope::product,
                              .what = one.needs.what,
                              .subject = audit_subject_of(one),
                              .checked_in_handler = true,
                              .served = common::availability::while_lagging}};
  for (const auto verb :
       {http::method::put, http::method::post, http::method::del})
    if (to_string(verb) == one.method)
      out.verb = verb;
  if (one.is(v1::heartbeat))
    out.needs.recorded = common::audited::nothing;
  else if (out.verb != http::method::get && one.is(v1::tokenless))
    out.needs.recorded = one.pattern.ends_with("/login")
                             ? common::audited::log_in
                             : common::audited::change;
  out.call = &serve<Port>;
  out.body_bytes_max = one.is(v1::accepts_large_body)
                           ? std::numeric_limits<std::size_t>::max()
                           : 0;
  out.long_poll = one.is(v1::blocks) || one.is(v1::lasts);
  if (one.is(v1::frequent))
    out.traits |= common::route_trait::io_thread;
  if (one.is(v1::heartbeat))
    out.traits |= common::route_trait::urgent;
  if (one.is(v1::check_target))
    out.traits |= common::route_trait::check_target;
  return out;
}

/// Returns the routes in the order of the endpoints.
template <port_kind Port>
const std::vector<common::route>& routes() {
  static const auto all = [] {
    std::vector<common::route> out;
    std::ranges::transform(v1::endpoints(), std::back_inserter(out),
                           &route_of<Port>);
    return out;
  }();
  return all;
}

template <port_kind Port>
boost::asio::awaitable<http::response> serve(common::context& from) {
  const auto at = static_cast<std::size_t>(from.row - routes<Port>().data());
  return exchange_with(from, v1::endpoints()[at], Port);
}

template <bool Denies>
http::response refuse(const common::refusal& why,
                      const http::request& request) {
  return refusal_response(why, request, Denies);
}

/// For the audit log and traces. The ID of a token or a prepared query may be a
/// credential. Only the first group of a UUID is kept, which identifies it.
std::vector<std::string> name_resources(const common::route& row,
                                        const http::request& request) {
  constexpr std::size_t uuid_bytes = 36;
  constexpr std::size_t first_group_bytes = 8;
  const auto path = request.path;
  const auto at = common::secret_offset(row.pattern);
  if (at >= path.size())
    return {std::string(path)};
  const auto id = path.substr(at, path.find('/', at) - at);
  const bool is_uuid = id.size() == uuid_bytes && id[first_group_bytes] == '-';
  const auto kept = at + (is_uuid ? first_group_bytes : 0);
  return {std::string(path.substr(0, kept)).append("***")};
}

} // namespace

common::product http_product(std::shared_ptr<const http_dependencies> deps,
                             port_kind port) {
  const auto& at = *deps->api_context;
  const bool denies =
      at.acl_enabled && at.otherwise == acl::default_policy::deny;
  return {.name = "consul",
          .context_path = {},
          .routes = port == port_kind::main ? routes<port_kind::main>()
                                            : routes<port_kind::own>(),
          .refuse = denies ? &refuse<true> : &refuse<false>,
          .parts = std::move(deps),
          .paths = {.slashes_in_values = true, .head_like_get = false},
          .name_resources = &name_resources,
          .audit = {.body_reports_failure =
                        [](std::string_view body) { return body == "false"; },
                    .is_deletion = &deletes_with_put}};
}

common::product listed_product() {
  return {
      .name = "consul", .context_path = {}, .routes = routes<port_kind::own>()};
}

std::string list_routes() {
  std::string out;
  for (const auto& each : v1::endpoints()) {
    out.append("consul ")
        .append(each.method)
        .append(" ")
        .append(each.pattern)
        .append("\t");
    if (each.needs.what != v1::action::none)
      out.append(to_string(each.needs.of))
          .append(each.needs.what == v1::action::read ? ":read" : ":write");
    out.append(each.is(v1::blocks) || each.is(v1::lasts) ? "\tyes\t" : "\t\t")
        .append(each.remark)
        .append("\n");
  }
  return out;
}

} // namespace muster::consul
