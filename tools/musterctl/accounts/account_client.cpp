#include "tools/musterctl/accounts/account_client.hpp"

#include "protocols/base/fields/lenient_fields.hpp"

namespace muster::ctl {

const list_kind users{"/v3/auth/user", {"username"}};
const list_kind roles{"/v3/auth/role", {"role", "username"}};
const list_kind permissions{"/v3/auth/permission",
                            {"role", "resource", "action"}};

result<std::string> log_in(const node_client& at, const std::string& user,
                           const std::string& password) {
  const auto body =
      at.ask({.method = "POST",
              .path = std::string(users.path) + "/login",
              .form = {{"username", user}, {"password", password}}});
  MUSTER_TRY(body);
  const auto fields = object_in(*body);
  MUSTER_TRY(fields);
  auto token = string_at(*fields, "accessToken");
  if (token.empty())
    return fail(errc::data_loss, at.name() + " returned no token");
  // Nacos returns this token for any password while authentication is off.
  if (token == "AUTH_DISABLED")
    return fail(errc::failed_precondition,
                at.name()
                    + " has authentication disabled (core.auth.enabled), so no "
                      "login is needed");
  return token;
}

} // namespace muster::ctl
