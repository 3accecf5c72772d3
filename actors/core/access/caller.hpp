#pragma once

#include <cstdint>
#include <memory>
#include <string>
#include <string_view>

#include "actors/core/access/role.hpp"
#include "actors/core/base/shared_list.hpp"

/// Callers and the authorization check.
namespace muster::access {

/// An identity, such as a user, a token or a service. It is immutable and can
/// be used on any thread. A new directory shares unchanged principals with the
/// old one.
struct principal {
  /// Unique in its directory. Empty for callers without credentials.
  std::string name;
  /// An administrator, who has all permissions.
  bool unbounded = false;
  shared_list<std::shared_ptr<const role>> roles;
  /// The principal that limits this one, such as a token's user: both must
  /// allow an action. May be null.
  std::shared_ptr<const principal> within;
};
using principal_ptr = std::shared_ptr<const principal>;

/// The principal used where no credentials are required. Copying it does not
/// touch a reference count.
principal_ptr anybody() noexcept;

/// How a caller was authenticated.
enum class credential : std::uint8_t { none, password, token };
/// The protocol that the request arrived on.
enum class transport_kind : std::uint8_t { http, grpc };

/// The caller of a request or stream. It is created once and stays valid for
/// the whole request, even if the accounts change meanwhile. An unauthenticated
/// client is a caller too.
struct caller {
  /// Null for an unauthenticated caller, who has no permissions.
  principal_ptr who;
  credential by = credential::none;
  transport_kind through = transport_kind::http;
  /// The remote address. It lives as long as the connection.
  std::string_view from;

  /// Used to filter lists to what the caller is allowed to read.
  bool may(action action, std::string_view resource) const noexcept;
};

/// Whether the caller is allowed to do that. It is pure, takes no lock and can
/// run on any thread. `action::none` is always allowed.
bool may(const caller& caller, action action,
         std::string_view resource) noexcept;

/// Whether the caller is allowed to do everything, on any resource.
bool may_everything(const caller& caller) noexcept;

} // namespace muster::access
