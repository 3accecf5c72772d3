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
#include "protocols/common/access/credentials.hpp"
#include "protocols/common/requests/http_types.hpp"

namespace muster::api {
class node;
} // namespace muster::api

namespace muster::pipeline {
class request_access;
} // namespace muster::pipeline

/// One declarative table per product; router, authorizer, metrics labels
/// and the list of APIs are made from it.
namespace muster::common {

class metrics_registry;
struct route;

/// What the handlers of one product share beside the node; each product derives
/// its own, and its handlers know which. Used by all threads at once.
struct product_parts {
  virtual ~product_parts() = default;
};

/// What a route works with. Lives until the handler's coroutine has ended.
struct context {
  api::node& node;
  http::request& request;
  /// Long polls give it to `inbox::wait`, so that they end with their client.
  http::client_link& client;
  /// Of the whole process, for the route that shows it; null = none is kept.
  const metrics_registry* metrics = nullptr;
  /// `product::parts` of the route's product.
  const product_parts* parts = nullptr;
  /// The row, for a handler that serves several.
  const route* row = nullptr;
  /// The admission of this request. Set by the listener.
  pipeline::request_access* admission = nullptr;

  bool client_gone() const noexcept { return client.gone(); }
};

/// Exceptions that leave a handler are answered 500 and counted; they are bugs.
using handler = boost::asio::awaitable<http::response> (*)(context&);

/// Which switch guards a route. `always` = no switch, every caller passes
/// (login, state, health).
enum class scope : std::uint8_t {
  open,
  admin,
  console,
  always,
  accounts, ///< guarded as soon as one of the first three is
  metrics,
  /// The product has tokens of its own, and sets the caller by them.
  product,
  /// Like `always`, but the request limits apply.
  anonymous,
};
using access::action;
/// What names the resource the permission is asked for. Requests say it in
/// words of their product, which translates them (`resource_namer`).
enum class resource : std::uint8_t {
  none,
  identity,       ///< nothing: it suffices to be somebody
  fixed,          ///< `permission::fixed_name`
  config,         ///< one config
  config_list,    ///< a list of configs
  config_pattern, ///< a pattern that names of configs fit
  naming,         ///< one service
  naming_group,   ///< a group of services
  naming_pattern, ///< a pattern that names of services fit
};

/// What the audit log keeps of requests that were let in. It keeps all that
/// were refused.
enum class audited : std::uint8_t {
  by_action, ///< those that need `write`
  change,    ///< of accounts, though it needs nobody
  log_in,
  nothing, ///< a sign of life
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
enum class audit_subject : std::uint8_t { by_resource, other };

/// What a route or gRPC method requires of its caller. There is no default.
struct permission {
  stated<scope> where;
  stated<action> what;
  resource of = resource::none;
  /// For `resource::fixed`. Else what the audit log calls the resource, where
  /// requests name none.
  std::string_view fixed_name = {};
  audited recorded = audited::by_action;
  strict_rule strict = strict_rule::login;
  audit_subject subject = audit_subject::by_resource;
  /// Only the handler knows the resource, so it completes the check. A
  /// successful response without that check is replaced by an error.
  bool checked_in_handler = false;
  /// Bits that the product's own authenticator interprets.
  std::uint8_t product_flags = 0;

  /// False for probes, logins and metrics, which must not fail because of what
  /// other callers do.
  constexpr bool is_rate_limited() const noexcept {
    return where != scope::always && where != scope::metrics;
  }
  /// Whether the request is served by a node that is starting or impaired.
  /// Creating the first administrator is not: an import may bring the real one.
  constexpr bool is_served_while_closed() const noexcept {
    return (!is_rate_limited() || where == scope::anonymous)
           && recorded != audited::change;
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
} // namespace route_trait

/// Which compatibility switch turns a route off.
enum class compat_switch : std::uint8_t { none, client, admin, console };
inline constexpr std::size_t compat_switch_count = 4;

struct route {
  http::method verb;
  /// Path below the context path, starting with '/'; `{name}` matches one
  /// segment that is not empty, `{name...}` at the end all that follows,
  /// slashes included, also nothing. Compared byte by byte with the decoded
  /// path: no
  /// ";matrix", and what `path_rules` say. A pattern without `{}` wins over one
  /// with, and that over one with `{name...}`.
  std::string_view pattern;
  permission needs;
  compat_switch switched_by = compat_switch::none;
  handler call = nullptr;
  /// Largest body taken, bytes; 0 = the listener's default
  /// (`http::limits::body_bytes_default`). Never more than what the listener
  /// takes at all (`body_bytes_max` there).
  std::size_t body_bytes_max = 0;
  /// Held requests: not counted as slow, given a longer deadline.
  bool long_poll = false;
  /// What rules of limits call its requests; empty = none is for them.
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

/// Why a request is answered without its handler.
enum class refusal_kind : std::uint8_t {
  malformed,       ///< 400 not HTTP, bad path, too many parameters
  unauthenticated, ///< 401 nobody known asks, and only somebody may
  forbidden,       ///< 403 the authorizer said no
  not_found,       ///< 404
  wrong_method,    ///< 405
  timed_out,       ///< 408 head or body came too slowly
  body_too_large,  ///< 413
  target_too_long, ///< 414
  head_too_large,  ///< 431
  switched_off,    ///< 410 by a compatibility switch
  failed,          ///< 500 a handler threw
  unsupported,     ///< 501 a method or transfer coding we do not know
  busy,            ///< 503 over a limit; nothing was done
  over_limit,      ///< 429 its caller, or all of them, ask too often
};

unsigned status_of(refusal_kind kind) noexcept;

struct refusal {
  refusal_kind kind = refusal_kind::malformed;
  /// A sentence for a person.
  std::string detail;
  /// The route, where one was found.
  const route* where = nullptr;
  /// Methods that the path knows, for 405.
  std::string allow;
  /// When to come again, for `busy` and `over_limit`.
  std::chrono::seconds retry_after{1};
  /// For `busy`: the node is starting or cannot write to its storage.
  bool is_closed = false;
};

/// The body of a refusal in the product's own form. `request` has target, path
/// and method where these were read, else they are empty. The listener adds
/// `Allow` and `Retry-After`. Must not throw.
using refuser = http::response (*)(const refusal&, const http::request&);

/// `{"status":…,"error":…,"message":…,"path":…}`, for requests that belong to
/// no product.
http::response plain_refusal(const refusal& why, const http::request& request);

/// Where products differ about paths.
struct path_rules {
  /// An encoded slash (%2F) or backslash belongs to the value of its segment;
  /// else such a path is refused, since it means two things.
  bool slashes_in_values = false;
  /// "/a/" is "/a".
  bool ignores_last_slash = false;
  /// HEAD finds the row of GET.
  bool head_like_get = true;
};

/// Names what a request asks for, in the form that the product's permissions
/// are written in: at least one name, and the caller must be allowed all of
/// them. It reads the request as the row's handler does, or one thing would be
/// checked and another one given. Must not throw.
using resource_namer = std::vector<std::string> (*)(const route& row,
                                                    const http::request&);

/// Reads from a request who sent it, as the product's clients say it. Called
/// only if that matters. Must not throw.
using credential_reader = shown_credentials (*)(const http::request&);

/// The token of `Authorization: Bearer` (RFC 6750), and nothing else.
shown_credentials read_bearer(const http::request& request);
/// The token in such a header's value; empty if it holds another thing.
std::string_view bearer_token(std::string_view value) noexcept;

/// What the audit log tells of a product's requests. Views of static data.
struct audit_words {
  /// Parameters that say what a request to a fixed resource is about. Never one
  /// that may hold a secret or a content.
  std::span<const std::string_view> params = {};
  /// Whether the body of an answer says that nothing was done, though its
  /// status is that of a success. Null: none does.
  bool (*says_not_done)(std::string_view body) = nullptr;
};

/// The result of a product's own authentication.
struct product_caller {
  /// The rejection in the product's format; none if the caller is accepted.
  std::optional<http::response> rejection = {};
  /// For the handler, which knows its type.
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
  /// "/nacos"; routes are reachable with and without it. Empty = none. A
  /// request that matches no route goes to the product whose context path is
  /// the longest prefix of its path; the first product takes the rest.
  std::string context_path;
  std::span<const route> routes;
  refuser refuse = &plain_refusal;
  std::shared_ptr<const product_parts> parts = {};
  path_rules paths = {};
  /// Null: all its permissions are for `resource::fixed`.
  resource_namer name_resources = nullptr;
  credential_reader read_credentials = &read_bearer;
  audit_words audit = {};
  /// Called before every handler in `scope::product`. May be null.
  product_authenticator authenticate = nullptr;
};

} // namespace muster::common
