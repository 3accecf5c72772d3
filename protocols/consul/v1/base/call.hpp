#pragma once

#include <cstdint>
#include <functional>
#include <map>
#include <memory>
#include <optional>
#include <span>
#include <string>
#include <string_view>
#include <utility>
#include <variant>
#include <vector>

#include "actors/core/catalog/book.hpp"
#include "actors/core/cluster/members.hpp"
#include "protocols/common/requests/params.hpp"
#include "protocols/consul/v1/base/door.hpp"

/// Consul's HTTP API without sockets, actors or waiting: a handler makes of a
/// request and of what the node knows an answer, or says what has to be done
/// first.
namespace muster::consul::v1 {

namespace catalog = muster::catalog;
namespace groups = model::catalog;
using access::action;
using acl::kind;

/// Thrown by handlers, and answered by `run`: a status with plain text.
struct refused {
  unsigned status;
  std::string text;
};
[[noreturn]] void refuse(unsigned status, std::string text);

/// Who shows a token, and what it may. Immutable.
struct token {
  access::caller caller; ///< named by the token's accessor
  acl::rights rights;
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
  /// The same of other members, as they last told it.
  std::map<node_id, std::uint64_t> applied_by = {};
};

/// One request, and what the node knows at one moment. Views live as long as
/// the request.
struct call {
  const door& at;
  const common::params& query;
  std::function<cluster_view()> cluster = {};
  std::string_view name = {}; ///< what the route's pattern leaves open
  std::string_view body = {};
  std::string_view accept = {}; ///< the header
  std::string_view from = {};   ///< the IP address of the caller's machine
  std::string_view consistency = "leader";

  wall_time now = {};
  catalog::book_ptr stored = {};
  /// Hosts, services and checks, with those of other doors.
  catalog::book_ptr merged = {};
  /// Those of the namespace that `ns` names; null: none that is shown.
  catalog::book_ptr of_namespace = {};
  /// Null: ACLs are off, or the route needs no token.
  std::shared_ptr<const token> who = {};
  std::string_view secret = {}; ///< of the token, as the request has it
  /// Something was left out that the token may not read.
  bool is_filtered = false;
  /// The strongest action that `may` has been asked for. `dispatch` rejects a
  /// result for which the handler has not checked the row's permission.
  mutable action checked = action::none;

  bool has(std::string_view parameter) const;
  std::string_view get(std::string_view parameter) const;
  std::vector<std::string_view> all(std::string_view parameter) const;
  /// None: it is not given. Refuses what is no such number.
  std::optional<std::uint64_t> number(std::string_view parameter) const;
  /// `name`; refused with that text if it is empty.
  std::string named(std::string_view missing) const;

  bool may(action what, kind of, std::string_view thing = {}) const;
  void require(action what, kind of, std::string_view thing = {}) const;
  /// For a handler that has found that the request needs no permission, or has
  /// checked it without `may`.
  void count_as_checked() const noexcept { checked = action::write; }
  /// Whether a list may show it.
  bool shows(kind of, std::string_view thing = {});
  /// Whether the client is to be told of `is_filtered`.
  bool tells_filtered() const;
  void require_datacenter(std::string_view wanted) const;
};

/// What came of an effect.
struct outcome {
  errc code = errc::ok;
  std::string message = {};
  bool existed = false;
  std::string data = {};
};

/// Makes a member lead, or takes it out of the cluster.
struct member_order {
  bool leads = false;
  cluster::member who;
};
/// What blocks or takes long; its result is the outcome's data. Runs on another
/// thread, and may outlive the request.
using slow_work = std::function<result<std::string>()>;
/// An HTTP GET of an auth method's URL; the body is the outcome's data.
struct download {
  std::string url;
};
/// What only the server around the handlers can answer.
enum class handed_over : std::uint8_t {
  config,
  key_transfer,
  machine,
  metrics,
  metric_stream,
  log
};

/// When a blocking query has news.
enum class news : std::uint8_t {
  greater_index,
  /// The index stands for more than is shown: the body has to differ, too.
  other_body,
  /// The handler has compared something else than an index that rises.
  not_yet,
  at_once,
};

struct reply {
  unsigned status = 200;
  std::string_view type = {}; ///< static text; empty: none
  std::string body = {};
  /// Instead of the body, from a render cache.
  std::shared_ptr<const std::string> kept = {};
  std::vector<std::pair<std::string, std::string>> headers = {};

  /// Of a query that can block; 0: it cannot.
  std::uint64_t index = 0;
  /// Whose changes may be news for it (core/catalog/watched_rows.hpp).
  std::vector<std::string> watches = {};
  news ends_wait = news::greater_index;

  /// If there is one, `then` answers, by a call that shows what it did. After a
  /// change that is `aborted` the handler is asked anew instead.
  std::variant<std::monostate, pb::CatalogChange, member_order, slow_work,
               download, handed_over>
      effect = {};
  std::function<reply(call&, const outcome&)> then = {};

  /// It shows that group of rows, too.
  reply&& of(const catalog::book& in, std::string_view group) &&;
  reply&& of_documents(const call& c, std::string_view sort) &&;
  reply&& when(news ends) &&;
};

inline constexpr std::string_view json_type = "application/json";
inline constexpr std::string_view text_type = "text/plain; charset=utf-8";

reply json_reply(std::string json, unsigned status = 200);
reply text_reply(std::string text = {}, unsigned status = 200);
reply flag_reply(bool is_so);

/// `then` answers if the change was made; else its reason is, behind `prefix`.
reply after(pb::CatalogChange change, std::function<reply(call&)> then,
            std::string_view prefix = {});
reply after(pb::CatalogChange change, reply fixed,
            std::string_view prefix = {});

/// What a handler answers or refuses.
template <class Handler>
reply run(const Handler& handler) {
  try {
    return handler();
  } catch (refused& why) {
    return text_reply(std::move(why.text), why.status);
  }
}

} // namespace muster::consul::v1
