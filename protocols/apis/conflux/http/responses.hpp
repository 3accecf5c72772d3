#pragma once

#include <memory>
#include <span>
#include <string_view>

#include "protocols/apis/conflux/operations/operations.hpp"

/// HTTP request parsing and responses of the Conflux config release API.
namespace muster::conflux {

/// For routes that show no tenant's data, or that guard each of their
/// operations themselves.
inline constexpr common::permission any_account{
    common::scope::accounts, common::action::read, common::resource::identity};
/// The chain requires an authenticated caller, and rejects a success that
/// `admit` has not allowed. The audit log records requests with `writes`.
constexpr common::permission in_tenant(common::action action,
                                       common::audited recorded,
                                       common::audit_subject subject) {
  return {.where = common::scope::accounts,
          .what = action,
          .of = common::resource::identity,
          .recorded = recorded,
          .subject = subject,
          .checked_in_handler = true};
}
inline constexpr auto reads =
    in_tenant(common::action::read, common::audited::by_action,
              common::audit_subject::config);
inline constexpr auto writes =
    in_tenant(common::action::write, common::audited::by_action,
              common::audit_subject::other);
inline constexpr auto writes_accounts =
    in_tenant(common::action::write, common::audited::by_action,
              common::audit_subject::accounts);
/// For changes that are audited by `change` or `record_in_audit_log`.
inline constexpr auto audited_in_handler =
    in_tenant(common::action::write, common::audited::nothing,
              common::audit_subject::config);

call call_of(const common::context& request);
/// Merges the body's members, the query parameters and the path values. If
/// names collide, the later source takes precedence.
result<json::object> request_fields_of(const http::request& request);
/// The two steps of `request_fields_of`.
result<json::value> read_json(std::string_view text);
void add_target(const http::request& request, json::object& input);

http::response respond(unsigned status, const json::value& body);
/// Returns `{"error":"QuotaExceeded","message":"…"}` with the matching status.
/// `resource_exhausted` is 403 if its message contains "quota", else 503.
http::response respond(const error& why);

/// Handles a route that consists of one operation.
awaitable<http::response> run(operation& op, common::context& request);
awaitable<http::response> run(operation& op, common::context& request,
                              result<json::object> input);
template <operation& What>
awaitable<http::response> serve(common::context& request) {
  return run(What, request);
}

/// Builds a product from routes below a context path, which clients may omit.
/// `shared` is null if the routes are only listed.
common::product product_of(std::string_view context_path,
                           std::span<const common::route> rows,
                           std::shared_ptr<const api_context> shared);

} // namespace muster::conflux
