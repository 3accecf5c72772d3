#pragma once

#include <memory>
#include <span>
#include <string_view>

#include "protocols/conflux/operations/operations.hpp"

/// What all of Conflux' routes read and answer alike.
namespace muster::conflux {

/// What rows need: somebody, whose rights the gate then decides on. The audit
/// log keeps the requests of `writes`.
inline constexpr common::permission reads{
    common::scope::accounts, common::action::read, common::resource::identity};
/// With these, the chain rejects a success that `admit` has not allowed.
constexpr common::permission in_tenant(common::action what,
                                       common::audited recorded) {
  return {.where = common::scope::accounts,
          .what = what,
          .of = common::resource::identity,
          .recorded = recorded,
          .checked_in_handler = true};
}
inline constexpr auto checked_reads =
    in_tenant(common::action::read, common::audited::by_action);
inline constexpr auto writes =
    in_tenant(common::action::write, common::audited::by_action);
/// For changes that the gate tells the audit log of.
inline constexpr auto gated =
    in_tenant(common::action::write, common::audited::nothing);

call call_of(const common::context& request);
/// The body's members, the query's parameters and the path's values; of equal
/// names the later counts.
result<json::object> given_of(const http::request& request);
/// The two halves of that.
result<json::value> read_json(std::string_view text);
void add_target(const http::request& request, json::object& given);

http::response respond(unsigned status, const json::value& body);
/// `{"error":"QuotaExceeded","message":"…"}` with the status that belongs to
/// it. `resource_exhausted` is 403 if its message has the word "quota", else
/// 503.
http::response respond(const error& why);

/// The handler of a row that is one operation.
awaitable<http::response> run(operation& what, common::context& request);
awaitable<http::response> run(operation& what, common::context& request,
                              result<json::object> given);
template <operation& What>
awaitable<http::response> serve(common::context& request) {
  return run(What, request);
}

/// Rows under a context path, which clients may leave out. `shared` is null
/// where routes are only listed.
common::product product_of(std::string_view context_path,
                           std::span<const common::route> rows,
                           std::shared_ptr<const door> shared);

} // namespace muster::conflux
