#pragma once

#include <cstdint>
#include <memory>
#include <string>
#include <string_view>
#include <vector>

#include "actors/core/access/caller.hpp"
#include "protocols/apollo/door.hpp"
#include "protocols/common/requests/loggable_path.hpp"

/// Who calls the Open API, and what they may do.
namespace muster::apollo {

enum class right : std::uint8_t {
  read,             ///< of the place; anybody, but for a user's token
  modify,           ///< items and gray rules of the namespace
  release,          ///< the namespace; read its releases and instances
  create_namespace, ///< in the application; branches, too
  delete_namespace,
  create_cluster,
  app_admin, ///< AssignRole on the application, or `super_admin`
  create_app,
  manage_users,
  manage_masters,
  super_admin, ///< never a consumer
};

/// Whom a row is for.
enum class audience : std::uint8_t {
  anybody, ///< who has a token
  people,  ///< what Apollo keeps for its portal and super administrators
};

/// The `product_flags` of Apollo's permissions.
namespace row_flag {
/// The row is for `audience::people`.
inline constexpr std::uint8_t for_people = 1U << 0U;
/// The audit log records it as a change of accounts, not of configs.
inline constexpr std::uint8_t changes_accounts = 1U << 1U;
/// It changes nothing, although its method is not GET.
inline constexpr std::uint8_t only_reads = 1U << 2U;
} // namespace row_flag

struct visitor {
  enum class kind : std::uint8_t { consumer, user_token, user };
  kind is = kind::consumer;
  /// Of the user; a consumer's application id.
  std::string name;
  access::caller caller;
  /// What else the gate knows of them.
  struct details;
  std::shared_ptr<const details> more;

  /// `where` may be a branch: rights in its parent cluster count there.
  bool may(right wants, const ap::Place& where) const;
  /// The applications in which it has a role and which it may read, in lower
  /// case and in order.
  std::vector<std::string> own_apps() const;
};

/// The Open API's authenticator; its principal is a `visitor`. Afterwards this
/// node has applied all that was acknowledged before the request. It rejects
/// with 401, 429 or 503, and with 403 a consumer on a row for people.
awaitable<common::product_caller> identify(const common::context& request);

/// Whether a consumer may name that user as its operator, or as an owner.
bool is_user(const api::node& node, std::string_view name);

/// What the audit log calls the thing that a request is about.
std::vector<std::string> audit_resources(const common::route& row,
                                         const http::request& asked);

/// Tells the audit log of a request that would change something; the listener
/// tells it of refusals. `author` is empty if it did not get that far.
void tell_audit(const common::context& request, const visitor& who,
                std::string_view author, unsigned status);

/// A consumer's token is part of one route's path.
inline constexpr common::secret_path paths_with_secrets[] = {
    {"/openapi/v1/consumers/", "by-appId"}};

} // namespace muster::apollo
