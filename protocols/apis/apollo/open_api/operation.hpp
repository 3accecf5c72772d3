#pragma once

#include <array>
#include <cstddef>
#include <cstdint>
#include <functional>
#include <optional>
#include <string>
#include <string_view>
#include <type_traits>
#include <utility>
#include <variant>
#include <vector>

#include "protocols/apis/apollo/access/authorization.hpp"
#include "protocols/apis/apollo/responses.hpp"
#include "protocols/base/text/json.hpp"

/// An operation of Apollo's Open (admin) API is a function that reads a request
/// and returns either the response or a table access with a continuation.
namespace muster::apollo {

using common::json_value;

/// One request, which lives until its response is sent.
///
/// The call records the first validation error. Accessors then return harmless
/// values, and the error becomes the response in place of the next step. An
/// operation therefore needs no `if` after each line, and an invalid request
/// never reads or changes the tables.
class call {
public:
  call(common::context& from, api_caller by);

  api::node& node;
  const api_context& shared;
  const http::request& request;
  const api_caller who;
  /// Taken from the path's {env}, {appId}, {clusterName} and {namespaceName}.
  ap::Place place;

  bool is_by_consumer() const { return who.is == api_caller::kind::consumer; }

  /// Returns a JSON null if the request has no body.
  const json_value& body() const noexcept { return *body_; }
  std::string path(std::string_view name) const;

  /// These read query parameters.
  std::string query(std::string_view name) const;
  std::string required(std::string_view name);
  bool flag(std::string_view name, bool otherwise);
  std::int64_t number(std::string_view name, std::int64_t otherwise);
  /// `page` starts at 0, and `size` is at least 1.
  struct window {
    std::uint32_t page = 0, size = 0;
  };
  window paging(std::uint32_t default_page_size);

  /// These read object members. An absent or null member is empty, false or 0.
  std::string text(const json_value& of, std::string_view name);
  bool flag(const json_value& of, std::string_view name,
            bool otherwise = false);
  std::int64_t number(const json_value& of, std::string_view name);
  std::vector<std::string> texts(const json_value& of, std::string_view name);

  /// Like `text`, without surrounding whitespace.
  std::string trimmed(const json_value& of, std::string_view name);

  /// Reads a numeric ID from the path.
  std::uint64_t id(std::string_view name);
  /// Returns the canonical name of a configured environment.
  std::string env(std::string_view written);

  /// Fails with 403 unless the caller has the permission at `place` or `where`.
  void need(right wants) { need(wants, place); }
  void need(right wants, const ap::Place& where);
  /// Takes the place of `need` for a request that every caller may make.
  void need_nothing() noexcept { is_checked_ = true; }
  /// Fails with 400 and `message` unless `holds` is true.
  void require(bool holds, std::string_view message);
  void refuse(error why);

  /// Returns the author of a change: the calling user or, for a consumer, the
  /// query's `operator`, or else `named` from the body. It must be a user.
  ap::Author author(std::string_view named = {});
  /// For the cases in which Apollo's error text differs from that of `author`.
  bool can_name_author(std::string_view named = {}) const;
  const std::string& last_author() const noexcept { return author_; }

  const std::optional<error>& fault() const noexcept { return fault_; }
  /// Parses the body, for routes that take JSON.
  void read_body();

  /// Marks a request to a write route as read-only, for the audit log.
  bool only_reads = false;

private:
  template <class Value>
  Value converted(std::string_view name, std::optional<Value> value,
                  const char* kind);

  bool& is_checked_;
  common::params query_;
  common::json_document body_;
  std::string author_;
  std::optional<error> fault_;
};

/// The response, or a function that produces the next step.
struct step {
  using later = std::function<awaitable<step>(call&)>;

  step(http::response response) : next(std::move(response)) {}
  step(const std::unexpected<error>& why) : next(respond(why.error())) {}
  step(later then) : next(std::move(then)) {}

  std::variant<http::response, later> next;
  /// Such a step may run before the permission check, to find the resource.
  bool is_read = false;
};

using operation = step(call&);
using continuation = std::function<step(call&, const result<std::string>&)>;

step read_step(std::uint32_t domain, std::string subject, continuation then);
step change_step(std::uint32_t domain, std::string subject, continuation then);

template <class Answer, class Then>
continuation make_continuation(Then then) {
  return [go_on = std::move(then)](call& in,
                                   const result<std::string>& bytes) -> step {
    const auto answer = parsed<Answer>(bytes);
    MUSTER_TRY(answer);
    return go_on(in, *answer);
  };
}

/// `then(call&, const Domain::found&)` returns the next step.
template <class Domain, class Then>
step ask(const typename Domain::read& query, Then then) {
  return read_step(Domain::number, query.SerializeAsString(),
                   make_continuation<typename Domain::found>(std::move(then)));
}

template <class Found>
concept reports_not_found = requires(Found rows) { rows.is_not_found(); };

/// Like `ask`, but a rejected query becomes the error response.
template <class Domain, class Then>
step lookup(const typename Domain::read& query, Then then) {
  return ask<Domain>(
      query,
      [go_on = std::move(then)](call& in,
                                const typename Domain::found& rows) -> step {
        if (rows.refusal().empty())
          return go_on(in, rows);
        if constexpr (reports_not_found<typename Domain::found>) {
          if (rows.is_not_found())
            return fail(errc::not_found, rows.refusal());
        }
        return fail(errc::invalid_argument, rows.refusal());
      });
}

/// Calls `then(call&, const Domain::changed&)`, or responds with the error.
template <class Domain, class Then>
step propose(const typename Domain::change& change, Then then) {
  return change_step(
      Domain::number, change.SerializeAsString(),
      make_continuation<typename Domain::changed>(std::move(then)));
}
/// This overload responds with an empty body.
template <class Domain>
step propose(const typename Domain::change& change) {
  return propose<Domain>(
      change, [](call&, const typename Domain::changed&) { return ok(); });
}

enum class body_is : std::uint8_t { json, anything };

/// A permission check that depends on the kind of caller.
using caller_check = void(call&);
template <right Wanted>
void need_at_path(call& in) {
  in.need(Wanted);
}
inline right right_to_read_releases(const call& in) {
  return in.is_by_consumer() ? right::release : right::read;
}
inline void need_to_read_releases(call& in) {
  in.need(right_to_read_releases(in));
}
/// For data that every caller may see, and for lists that are filtered.
inline void any_caller(call& /*in*/) {}
/// Only the operation knows the resource. Until it has called `need`, it can
/// read, but can neither change anything nor respond with a success.
inline constexpr std::nullptr_t in_operation = nullptr;

/// `check` is null for `in_operation`.
awaitable<http::response> run(caller_check* check, operation& op,
                              common::context& request, body_is body);

template <operation& What, auto Needs, body_is Body>
awaitable<http::response> serve(common::context& request) {
  if constexpr (std::is_same_v<decltype(Needs), right>)
    return run(&need_at_path<Needs>, What, request, Body);
  else
    return run(Needs, What, request, Body);
}

inline constexpr std::size_t body_bytes_max = std::size_t{8} << 20U;

/// Declares a route: `row<get_item, right::read>(get, "/openapi/v1/…")`.
/// `Needs` is a `right` at the place that the path names, a `caller_check` or
/// `in_operation`.
template <operation& What, auto Needs, audience Wanted = audience::anybody,
          body_is Body = body_is::json>
constexpr common::route row(http::method verb, std::string_view pattern,
                            std::size_t bytes_max = body_bytes_max) {
  return {
      .verb = verb,
      .pattern = pattern,
      .needs = {.where = common::scope::product,
                .what = common::action::none,
                .recorded = common::audited::nothing,
                .strict = common::strict_rule::unchanged,
                .checked_in_handler = std::is_null_pointer_v<decltype(Needs)>,
                .product_flags = Wanted == audience::people
                                     ? row_flag::for_people
                                     : std::uint8_t{0}},
      .call = &serve<What, Needs, Body>,
      .body_bytes_max = bytes_max};
}

/// Returns `target` with a `row_flag` added.
constexpr common::route flagged(std::uint8_t flag, common::route target) {
  target.needs.product_flags |= flag;
  return target;
}

/// Marks every route in `rows` as an account change.
template <std::size_t Size>
constexpr auto on_accounts(std::array<common::route, Size> rows) {
  for (auto& one : rows)
    one = flagged(row_flag::changes_accounts, one);
  return rows;
}

} // namespace muster::apollo

/// Pattern prefixes. They are macros because literals must be concatenated.
#define APOLLO_V1 "/openapi/v1"
#define APOLLO_APP APOLLO_V1 "/apps/{appId}"
#define APOLLO_CLUSTER                                                         \
  APOLLO_V1 "/envs/{env}/apps/{appId}/clusters/{clusterName}"
#define APOLLO_NAMESPACE APOLLO_CLUSTER "/namespaces/{namespaceName}"
/// The newer operations name the application first.
#define APOLLO_APP_CLUSTER APOLLO_APP "/envs/{env}/clusters/{clusterName}"
#define APOLLO_APP_NAMESPACE APOLLO_APP_CLUSTER "/namespaces/{namespaceName}"
