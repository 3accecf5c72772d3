#pragma once

#include <chrono>
#include <cstddef>
#include <cstdint>
#include <memory>
#include <optional>
#include <span>
#include <string>
#include <string_view>
#include <vector>

#include <boost/asio/awaitable.hpp>

#include "actors/core/access/role.hpp"
#include "protocols/base/http/http_types.hpp"
#include "protocols/base/http/refusal_kind.hpp"
#include "protocols/frontend/auth/credentials.hpp"

namespace muster::api {
class node;
} // namespace muster::api

namespace muster::pipeline {
class request_access;
} // namespace muster::pipeline

/// Each product (an API such as Consul's) declares one HTTP route table, from
/// which the router, the authorizer, the metric labels and the API list are
/// derived.
namespace muster::common {

class metrics_registry;
struct route;

/// The dependencies that a product's handlers share, other than the node. Each
/// product derives its own type. All threads use it concurrently.
struct product_parts {
  virtual ~product_parts() = default;
};
using product_dependencies = product_parts;

/// The context of a request. It lives until the handler's coroutine has ended.
struct context {
  api::node& node;
  http::request& request;
  /// Long polls pass it to `inbox::wait`, so they end when the client leaves.
  http::client_link& client;
  /// The process-wide registry, for the metrics route. Null if there is none.
  const metrics_registry* metrics = nullptr;
  /// `product::parts` of the route's product.
  const product_parts* parts = nullptr;
  /// The matched route, for handlers that serve several routes.
  const route* row = nullptr;
  /// The admission of this request. Set by the listener.
  pipeline::request_access* admission = nullptr;

  /// `parts` as the type that the route's product has declared.
  template <class Dependencies>
  const Dependencies& dependencies() const noexcept {
    return static_cast<const Dependencies&>(*parts);
  }

  bool client_gone() const noexcept { return client.gone(); }
};

/// An exception that escapes a handler is a bug. It is counted and returns 500.
using handler = boost::asio::awaitable<http::response> (*)(context&);

/// Selects the authentication switch that guards a route. `always` has no
/// switch and admits every caller (login, state, health).
enum class scope : std::uint8_t {
  open,
  admin,
  console,
  always,
  accounts, ///< guarded if any of the first three is
  metrics,
  /// The product sets the caller from its own tokens.
  product,
  /// Like `always`, but the request limits apply.
  anonymous,
};
using access::action;
/// The kind of resource that a permission applies to. Each product's
/// `resource_namer` derives the resource names from the request.
enum class resource : std::uint8_t {
  none,
  identity,       ///< no resource; authentication is enough
  fixed,          ///< `permission::fixed_name`
  config,         ///< one config
  config_list,    ///< a list of configs
  config_pattern, ///< a pattern for config names
  naming,         ///< one service
  naming_group,   ///< a group of services
  naming_pattern, ///< a pattern for service names
};

/// Selects which admitted requests the audit log records. Rejected requests are
/// always recorded.
enum class audited : std::uint8_t {
  by_action, ///< those that need `write`
  change,    ///< an account change that needs no login
  log_in,
  nothing, ///< a heartbeat
};

/// A member without a default: an initializer that omits it does not compile.
template <class Value>
class stated {
public:
  constexpr stated(Value value) noexcept : value_(value) {}
  constexpr operator Value() const noexcept { return value_; }

private:
  Value value_;
};

/// What `security.mode=strict` requires on a route whose action is `none`.
enum class strict_rule : std::uint8_t {
  login,
  unchanged,          ///< stays public, or authenticates every caller itself
  product_credential, ///< the action becomes `read`, which the product enforces
  administrator,
};

/// How the audit log classifies a request.
enum class audit_subject : std::uint8_t {
  by_resource,
  other,
  config,
  naming,
  accounts,
};

/// The states in which a node serves a route that has the usual limits.
enum class availability : std::uint8_t {
  while_serving,
  /// Also while the node's data is falling behind. The handler knows which
  /// requests accept old data, and refuses the others.
  while_lagging,
  /// Also while it is starting or impaired. The handler must not need a leader.
  always,
};

/// What a route or gRPC method requires of its caller. There is no default.
struct permission {
  stated<scope> where;
  stated<action> what;
  resource of = resource::none;
  /// The name for `resource::fixed`. Otherwise, the resource in the audit log
  /// for requests that name none.
  std::string_view fixed_name = {};
  audited recorded = audited::by_action;
  strict_rule strict = strict_rule::login;
  audit_subject subject = audit_subject::by_resource;
  /// Only the handler knows the resource, so it completes the check. A
  /// successful response without that check is replaced by an error.
  bool checked_in_handler = false;
  /// Bits that the product's own authenticator interprets.
  std::uint8_t product_flags = 0;
  availability served = availability::while_serving;

  /// False for probes, logins and metrics, which must not fail because of what
  /// other callers do.
  constexpr bool is_rate_limited() const noexcept {
    return where != scope::always && where != scope::metrics;
  }
  /// Whether the request is served by a node that is starting or impaired.
  /// Creating the first administrator is not: an import may bring the real one.
  constexpr bool is_served_while_closed() const noexcept {
    return served == availability::always
           || ((!is_rate_limited() || where == scope::anonymous)
               && recorded != audited::change);
  }
};

/// Needs no credentials, except for a login in strict mode.
inline constexpr permission public_unless_strict{scope::always, action::none};
/// Needs no credentials in any mode.
inline constexpr permission always_public{.where = scope::always,
                                          .what = action::none,
                                          .strict = strict_rule::unchanged};
/// For routes that accept a login. `name` is the resource in the audit log.
constexpr permission public_login(std::string_view name = {}) {
  auto out = always_public;
  out.fixed_name = name;
  out.recorded = audited::log_in;
  return out;
}

/// Facts about a route, as bits.
namespace route_trait {
/// Short and frequent: the handler runs on the connection's I/O thread unless
/// the body is large. Other handlers run on a worker loop.
inline constexpr unsigned io_thread = 1U << 0U;
/// Health checks and webhooks that Muster sends may call it.
inline constexpr unsigned check_target = 1U << 1U;
/// A health probe, which also responds while the workers are busy.
inline constexpr unsigned probe = io_thread | check_target;
/// It skips the queue of an overloaded thread. Heartbeats need this, because a
/// late one removes an instance or a lock.
inline constexpr unsigned urgent = 1U << 2U;
} // namespace route_trait

/// The compatibility switch that disables a route.
enum class compat_switch : std::uint8_t { none, client, admin, console };
inline constexpr std::size_t compat_switch_count = 4;

struct route {
  http::method verb;
  /// The path below the context path, starting with '/'. `{name}` matches one
  /// non-empty segment. A final `{name...}` matches the rest, which may be
  /// empty or contain slashes. The pattern is compared bytewise with the
  /// decoded path, subject to `path_rules` and without ";matrix" support. A
  /// literal pattern takes precedence over one with `{name}`, and that over
  /// `{name...}`.
  std::string_view pattern;
  permission needs;
  compat_switch switched_by = compat_switch::none;
  handler call = nullptr;
  /// The body size limit in bytes, or 0 for the listener's default
  /// (`http::limits::body_bytes_default`). The listener's own `body_bytes_max`
  /// caps it.
  std::size_t body_bytes_max = 0;
  /// Long polls get a longer deadline and are not counted as slow.
  bool long_poll = false;
  /// The name by which rate limit rules select this route; empty if none does.
  std::string_view point = {};
  unsigned traits = 0; ///< of `route_trait`
  /// Parameters that turn an `io_thread` request into a bulk operation, which
  /// runs on a worker loop.
  std::span<const std::string_view> bulk_params = {};

  constexpr bool has(unsigned trait) const noexcept {
    return (traits & trait) == trait;
  }
  constexpr route with(unsigned more_traits) const noexcept {
    auto out = *this;
    out.traits |= more_traits;
    return out;
  }
};

unsigned status_of(refusal_kind kind) noexcept;

struct refusal {
  refusal_kind kind = refusal_kind::malformed;
  /// A human-readable explanation.
  std::string detail;
  /// The route, if one matched.
  const route* where = nullptr;
  /// The methods that the path supports, for 405.
  std::string allow;
  /// The retry delay, for `busy` and `over_limit`.
  std::chrono::seconds retry_after{1};
  /// For `busy`: the node is starting or cannot write to its storage.
  bool is_closed = false;
};

/// Formats a rejection in the product's own format. The target, path and method
/// of `request` are empty if they were not parsed. The listener adds `Allow`
/// and `Retry-After`. The function must not throw.
using refuser = http::response (*)(const refusal&, const http::request&);

/// Formats `{"status":…,"error":…,"message":…,"path":…}`, for requests that
/// belong to no product.
http::response plain_refusal(const refusal& why, const http::request& request);

/// Path matching rules that differ between products.
struct path_rules {
  /// If set, an encoded slash (%2F) or backslash is part of its segment's
  /// value. Otherwise such a path is rejected as ambiguous.
  bool slashes_in_values = false;
  /// If set, "/a/" matches "/a".
  bool ignores_last_slash = false;
  /// If set, a HEAD request matches the GET route.
  bool head_like_get = true;
};

/// Returns the names of the requested resources as the product's permissions
/// spell them. There is at least one, and the caller needs access to all. It
/// must parse the request exactly as the handler does, or one resource would be
/// authorized and another one served. It must not throw.
using resource_namer = std::vector<std::string> (*)(const route& row,
                                                    const http::request&);

/// Extracts the credentials from a request in the product's format. It is
/// called only if they are needed, and must not throw.
using credential_reader = shown_credentials (*)(const http::request&);

/// Reads only the token of `Authorization: Bearer` (RFC 6750).
shown_credentials read_bearer(const http::request& request);
/// Returns the token in such a header value; empty for any other scheme.
std::string_view bearer_token(std::string_view value) noexcept;

/// Describes a product's requests to the audit log. The views are static data.
struct audit_words {
  /// The parameters that identify the subject of a request to a fixed resource.
  /// Never list one that may contain a secret or content.
  std::span<const std::string_view> params = {};
  /// Detects a response whose body reports a failure despite a success status.
  /// Null if the product has no such responses.
  bool (*body_reports_failure)(std::string_view body) = nullptr;
  /// Like `params`, for a request that names a resource: the parameters that
  /// select a part of it, such as one instance of a service.
  std::span<const std::string_view> part_params = {};
  /// Recognizes routes that delete although their method is not DELETE. May be
  /// null.
  bool (*is_deletion)(std::string_view pattern) = nullptr;
};

/// The result of a product's own authentication.
struct product_caller {
  /// The rejection in the product's format; none if the caller is accepted.
  std::optional<http::response> rejection = {};
  /// The product's principal; the handler knows its type.
  std::shared_ptr<const void> principal = {};
  /// `request.caller` is one of the node's accounts, so the limit per user
  /// applies.
  bool is_account = false;
};
/// Authenticates a request by the product's own tokens, enforces the row's
/// permission and sets `request.caller`. Runs on the handler's thread.
using product_authenticator =
    boost::asio::awaitable<product_caller> (*)(const context&);

/// One product on a listener. Views must outlive the server.
struct product {
  std::string_view name;
  /// A prefix such as "/nacos", or empty. Routes match with and without it. An
  /// unmatched request goes to the product whose context path is the longest
  /// prefix of its path, or else to the first product.
  std::string context_path;
  std::span<const route> routes;
  refuser refuse = &plain_refusal;
  std::shared_ptr<const product_parts> parts = {};
  path_rules paths = {};
  /// Null if all of the product's permissions are for `resource::fixed`.
  resource_namer name_resources = nullptr;
  credential_reader read_credentials = &read_bearer;
  audit_words audit = {};
  /// Called before every handler in `scope::product`. May be null.
  product_authenticator authenticate = nullptr;
  /// Whether the client would report a rejection as an empty result, so that
  /// the request is held instead (`traffic_limits::read_hold`). May be null.
  bool (*hides_errors)(const route&, const http::request&) = nullptr;
};

} // namespace muster::common
