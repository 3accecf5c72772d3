#pragma once

#include <cstdint>
#include <string>
#include <string_view>
#include <vector>

#include "actors/core/permissions/apollo.hpp"
#include "protocols/apis/apollo/context.hpp"
#include "protocols/base/http/loggable_path.hpp"

/// Authentication and authorization for Apollo's Open API (its management API).
namespace muster::apollo {

/// The callers that a route accepts.
enum class audience : std::uint8_t {
  anybody, ///< any caller with a token
  people,  ///< reserved in Apollo for the portal and super administrators
};

/// The `product_flags` of Apollo's permissions.
namespace row_flag {
/// The route is for `audience::people`.
inline constexpr std::uint8_t for_people = 1U << 0U;
/// The audit log records the request as an account change, not a config change.
inline constexpr std::uint8_t changes_accounts = 1U << 1U;
/// The route changes nothing, although its method is not GET.
inline constexpr std::uint8_t only_reads = 1U << 2U;
} // namespace row_flag

/// The Open API's authenticator; its principal is a `api_caller`. When it
/// returns, this node has applied every write acknowledged before the request.
/// It rejects with 401, 429 or 503, or 403 for a consumer on a `people` route.
awaitable<common::product_caller> identify(const common::context& request);

/// Whether a consumer is allowed to name this user as an operator or owner.
bool is_user(const api::node& node, std::string_view name);

/// Returns the names of the request's resources for the audit log.
std::vector<std::string> audit_resources(const common::route& row,
                                         const http::request& request);

/// Records a write request in the audit log; the listener records rejections.
/// `author` is empty if the request failed before the author was known.
void record_in_audit_log(const common::context& request,
                         const api_caller& caller, std::string_view author,
                         unsigned status);

/// A consumer's token is part of one route's path.
inline constexpr common::secret_path paths_with_secrets[] = {
    {"/openapi/v1/consumers/", "by-appId"}};

} // namespace muster::apollo
