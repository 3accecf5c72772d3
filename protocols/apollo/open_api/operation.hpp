#pragma once

#include <array>
#include <cstddef>
#include <cstdint>
#include <functional>
#include <optional>
#include <string>
#include <string_view>
#include <utility>
#include <variant>
#include <vector>

#include "protocols/apollo/access/gate.hpp"
#include "protocols/apollo/answers.hpp"
#include "protocols/common/text/json.hpp"

/// An operation of the Open API is a plain function: it reads its request,
/// and gives the answer or says what to ask the tables and how to go on.
namespace muster::apollo {

using common::json_value;

/// One request; lives until it is answered.
///
/// It keeps the first thing that is wrong with it: what reads or checks gives
/// a harmless value then, and that fault is the answer in place of the next
/// step. So an operation needs no `if` after each line, and nothing is asked
/// or changed for a request that lacks something.
class call {
public:
  call(common::context& from, visitor by);

  api::node& node;
  const door& shared;
  const http::request& request;
  const visitor who;
  /// Of the path's {env}, {appId}, {clusterName}, {namespaceName}.
  ap::Place place;

  /// Null if the request has none.
  const json_value& body() const noexcept { return *body_; }
  std::string path(std::string_view name) const;

  /// Parameters of the query.
  std::string query(std::string_view name) const;
  std::string required(std::string_view name);
  bool flag(std::string_view name, bool otherwise);
  std::int64_t number(std::string_view name, std::int64_t otherwise);
  /// `page` from 0, `size` from 1.
  struct window {
    std::uint32_t page = 0, size = 0;
  };
  window paging(std::uint32_t usual_size);

  /// Members of an object; one that is absent or null is empty, false, 0.
  std::string text(const json_value& of, std::string_view name);
  bool flag(const json_value& of, std::string_view name,
            bool otherwise = false);
  std::int64_t number(const json_value& of, std::string_view name);
  std::vector<std::string> texts(const json_value& of, std::string_view name);

  /// An id in the path.
  std::uint64_t id(std::string_view name);
  /// The usual name of one of the door's environments.
  std::string env(std::string_view written);

  /// 403 unless the visitor has that right at `place`, or at `where`.
  void need(right wants) { need(wants, place); }
  void need(right wants, const ap::Place& where);
  /// 400 with that message unless it holds.
  void require(bool holds, std::string_view message);
  void refuse(error why);

  /// In whose name: a user's own; for a consumer the query's `operator`, else
  /// `named`, which is from the body. That has to be a user.
  ap::Author author(std::string_view named = {});
  const std::string& last_author() const noexcept { return author_; }

  const std::optional<error>& fault() const noexcept { return fault_; }
  /// For rows whose bodies are JSON.
  void read_body();

  /// Set by an operation whose row also serves changes, for the audit log.
  bool only_reads = false;

private:
  template <class Value>
  Value converted(std::string_view name, std::optional<Value> value,
                  const char* kind);

  common::params query_;
  common::json_document body_;
  std::string author_;
  std::optional<error> fault_;
};

/// The answer, or what gives the next step.
struct step {
  using later = std::function<awaitable<step>(call&)>;

  step(http::response answer) : next(std::move(answer)) {}
  step(const std::unexpected<error>& why) : next(respond(why.error())) {}
  step(later then) : next(std::move(then)) {}

  std::variant<http::response, later> next;
};

using operation = step(call&);
using sequel = std::function<step(call&, const result<std::string>&)>;

step read_step(std::uint32_t domain, std::string what, sequel then);
step change_step(std::uint32_t domain, std::string what, sequel then);

template <class Answer, class Then>
sequel sequel_of(Then then) {
  return [go_on = std::move(then)](call& in,
                                   const result<std::string>& bytes) -> step {
    const auto answer = parsed<Answer>(bytes);
    if (!answer)
      return std::unexpected(answer.error());
    return go_on(in, *answer);
  };
}

/// `then(call&, const Domain::found&)` gives the next step.
template <class Domain, class Then>
step ask(const typename Domain::read& what, Then then) {
  return read_step(Domain::number, what.SerializeAsString(),
                   sequel_of<typename Domain::found>(std::move(then)));
}

/// `then(call&, const Domain::changed&)`; a refusal is the answer.
template <class Domain, class Then>
step propose(const typename Domain::change& what, Then then) {
  return change_step(Domain::number, what.SerializeAsString(),
                     sequel_of<typename Domain::changed>(std::move(then)));
}
/// The same, answered with an empty body.
template <class Domain>
step propose(const typename Domain::change& what) {
  return propose<Domain>(
      what, [](call&, const typename Domain::changed&) { return ok(); });
}

enum class body_is : std::uint8_t { json, anything };

awaitable<http::response> run(operation& what, common::context& request,
                              body_is body);

template <operation& What, body_is Body>
awaitable<http::response> serve(common::context& request) {
  return run(What, request, Body);
}

inline constexpr std::size_t body_bytes_max = std::size_t{8} << 20U;

/// `row<get_item>(http::method::get, "/openapi/v1/…")`
template <operation& What, audience Wanted = audience::anybody,
          body_is Body = body_is::json>
constexpr common::route row(http::method verb, std::string_view pattern,
                            std::size_t bytes_max = body_bytes_max) {
  return {.verb = verb,
          .pattern = pattern,
          .needs = {.where = common::scope::product,
                    .what = common::action::none,
                    .recorded = common::audited::nothing,
                    .strict = common::strict_rule::unchanged,
                    .product_flags = Wanted == audience::people
                                         ? row_flag::for_people
                                         : std::uint8_t{0}},
          .call = &serve<What, Body>,
          .body_bytes_max = bytes_max};
}

/// `one`, with a `row_flag` added.
constexpr common::route flagged(std::uint8_t flag, common::route one) {
  one.needs.product_flags |= flag;
  return one;
}

/// A table whose changes are all changes of accounts.
template <std::size_t Size>
constexpr auto on_accounts(std::array<common::route, Size> rows) {
  for (auto& one : rows)
    one = flagged(row_flag::changes_accounts, one);
  return rows;
}

} // namespace muster::apollo

/// What patterns begin with; macros, since literals have to be joined.
#define APOLLO_V1 "/openapi/v1"
#define APOLLO_APP APOLLO_V1 "/apps/{appId}"
#define APOLLO_CLUSTER                                                         \
  APOLLO_V1 "/envs/{env}/apps/{appId}/clusters/{clusterName}"
#define APOLLO_NAMESPACE APOLLO_CLUSTER "/namespaces/{namespaceName}"
/// The newer operations name the application first.
#define APOLLO_APP_CLUSTER APOLLO_APP "/envs/{env}/clusters/{clusterName}"
#define APOLLO_APP_NAMESPACE APOLLO_APP_CLUSTER "/namespaces/{namespaceName}"
