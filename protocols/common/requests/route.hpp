#pragma once

#include <chrono>
#include <cstddef>
#include <cstdint>
#include <memory>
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

struct permission {
  scope where = scope::always;
  action what = action::none;
  resource of = resource::none;
  /// For `resource::fixed`. Else what the audit log calls the resource, where
  /// requests name none.
  std::string_view fixed_name = {};
  audited recorded = audited::by_action;
};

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
};

} // namespace muster::common
