#pragma once

#include <cstdint>
#include <functional>
#include <map>
#include <memory>
#include <optional>
#include <string>
#include <string_view>
#include <utility>
#include <variant>
#include <vector>

#include "actors/core/catalog/merged_snapshot.hpp"
#include "actors/core/catalog/table_snapshot.hpp"
#include "actors/core/cluster/members.hpp"
#include "actors/core/model/consul/rules.hpp"
#include "protocols/apis/consul/v1/base/context.hpp"
#include "protocols/base/http/params.hpp"

namespace muster::common {
class audit_list;
} // namespace muster::common

/// Consul's HTTP API without sockets, actors or waiting. A handler takes a
/// request and the node's state, and returns either a response or an effect to
/// execute first.
namespace muster::consul::v1 {

namespace catalog = muster::catalog;
namespace groups = model::catalog;
using access::action;
using acl::kind;
using namespace model::catalog::document_kind;

/// A status and plain text. Handlers throw it, and `run` turns it into a reply.
struct refused {
  unsigned status;
  std::string text;
};
[[noreturn]] void refuse(unsigned status, std::string text);

/// The holder of an ACL token and its permissions. Immutable.
struct token {
  access::caller caller; ///< named by the token's accessor
  acl::token_permissions permissions;
  std::uint64_t expires_ms = 0; ///< 0: never
};

/// Partition 0, as this node sees it.
struct cluster_view {
  cluster::member_list_ptr members;
  node_id leader; ///< 0: none is known
  std::vector<node_id> voters;
  std::uint64_t term = 0;
  std::uint64_t applied = 0;
  milliseconds last_contact{};
  /// The applied indexes of the other members, as they last reported them.
  std::map<node_id, std::uint64_t> applied_by = {};
};

/// One request and a snapshot of the node's state. The views are valid as long
/// as the request.
struct call {
  const api_context& at;
  const common::params& query;
  std::function<cluster_view()> cluster = {};
  std::string_view name = {}; ///< the variable part of the route's pattern
  std::string_view body = {};
  std::string_view accept = {}; ///< the header
  std::string_view from = {};   ///< the IP address of the caller's machine
  std::string_view consistency = "leader";

  wall_time now = {};
  catalog::table_snapshot_ptr stored = {};
  /// The hosts, services and checks, including those from other APIs.
  catalog::merged_snapshot_ptr merged = {};
  /// The catalog of the namespace in `ns`, or null if it is not exposed.
  catalog::merged_snapshot_ptr of_namespace = {};
  /// The services that the selected instances point into.
  std::vector<std::shared_ptr<const catalog::service>> selected = {};
  /// The other datacenter that the request is for, or null.
  std::shared_ptr<const catalog::remote_datacenter> remote = {};
  /// The request comes from another datacenter, so it cannot reach a third.
  bool is_forwarded = false;
  /// Null if ACLs are disabled or the route needs no token.
  std::shared_ptr<const token> who = {};
  std::string_view secret = {}; ///< of the token, as the request has it
  /// Set if results were omitted because the token cannot read them.
  bool is_filtered = false;
  /// The strongest action passed to `may`. `dispatch` rejects a result if the
  /// handler has not checked the route's permission.
  mutable action checked = action::none;
  /// Gets the names of what is changed, if the path has none. May be null.
  common::audit_list* changed = nullptr;

  bool has(std::string_view parameter) const;
  std::string_view get(std::string_view parameter) const;
  std::vector<std::string_view> all(std::string_view parameter) const;
  /// Returns nothing if the parameter is absent. Rejects an invalid number.
  std::optional<std::uint64_t> number(std::string_view parameter) const;
  /// Returns `name`, or rejects the request with `missing` if it is empty.
  std::string named(std::string_view missing) const;

  bool may(action action, kind of, std::string_view thing = {}) const;
  void require(action action, kind of, std::string_view thing = {}) const;
  /// For a handler that has found that the request needs no permission, or has
  /// checked it without `may`.
  void count_as_checked() const noexcept { checked = action::write; }
  /// Whether a list may include the item.
  bool shows(kind of, std::string_view thing = {});
  /// Whether `is_filtered` must be reported to the client.
  bool reports_filtered() const;
  std::string_view datacenter() const {
    return remote ? remote->name : at.datacenter;
  }
};

/// The result of an effect.
struct outcome {
  errc code = errc::ok;
  std::string message = {};
  bool existed = false;
  std::string data = {};
};

/// A write that has passed the rules on a snapshot (record_writes.hpp).
struct record_write {
  pb::ConsulWrite command;
  pb::CatalogChange preview; ///< its effect there, for the audit log
};

/// Transfers leadership to a member, or removes it from the cluster.
struct membership_command {
  bool leads = false;
  cluster::member who;
};
/// Blocking or slow work, whose result becomes the outcome's data. It runs on
/// another thread and may outlive the request.
using slow_work = std::function<result<std::string>()>;
/// An HTTP GET of an auth method's URL; the body is the outcome's data.
struct download {
  std::string url;
};
/// Requests that only the surrounding server can handle.
enum class handed_over : std::uint8_t {
  config,
  other_datacenter,
  key_transfer,
  machine,
  metrics,
  metric_stream,
  log
};

/// The condition that ends a blocking query.
enum class wait_end : std::uint8_t {
  greater_index,
  /// The index covers more than the response, so the body must differ too.
  other_body,
  /// The handler has compared something other than an increasing index.
  not_yet,
  at_once,
};

struct reply {
  unsigned status = 200;
  std::string_view type = {}; ///< static text; empty: none
  std::string body = {};
  /// A body from a render cache, which is used instead of `body`.
  std::shared_ptr<const std::string> kept = {};
  std::vector<std::pair<std::string, std::string>> headers = {};

  /// The index of a blocking query, or 0 if the query cannot block.
  std::uint64_t index = 0;
  /// The rows whose changes may end the wait (core/catalog/watched_rows.hpp).
  std::vector<std::string> watches = {};
  wait_end ends_wait = wait_end::greater_index;

  /// If an effect is set, `then` builds the response from a call that reflects
  /// it. If a change fails with `aborted`, the handler runs again instead.
  std::variant<std::monostate, pb::CatalogChange, record_write,
               membership_command, slow_work, download, handed_over>
      effect = {};
  std::function<reply(call&, const outcome&)> then = {};
  /// Set if the effect would only restart a TTL. It is skipped if the member
  /// that runs the check confirms this heartbeat.
  std::shared_ptr<const pb::CheckUpdate> unchanged_heartbeat = {};

  /// Declares that the reply also depends on this group of rows.
  reply&& of(const catalog::table_snapshot& in, std::string_view group) &&;
  reply&& of(const catalog::merged_snapshot& in, std::string_view group) &&;
  reply&& of_documents(const call& c, std::string_view sort) &&;
  reply&& when(wait_end ends) &&;
};

inline constexpr std::string_view json_type = "application/json";
inline constexpr std::string_view text_type = "text/plain; charset=utf-8";

reply json_reply(std::string json, unsigned status = 200);
reply text_reply(std::string text = {}, unsigned status = 200);
reply flag_reply(bool is_so);

/// Calls `then` on success; otherwise responds with `prefix` and the error.
reply after(pb::CatalogChange change, std::function<reply(call&)> then,
            std::string_view prefix = {});
reply after(pb::CatalogChange change, reply fixed,
            std::string_view prefix = {});

/// Runs a handler and converts a thrown `refused` into a reply.
template <class Handler>
reply run(const Handler& handler) {
  try {
    return handler();
  } catch (refused& why) {
    return text_reply(std::move(why.text), why.status);
  }
}

} // namespace muster::consul::v1
