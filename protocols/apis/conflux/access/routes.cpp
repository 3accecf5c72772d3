#include "protocols/apis/conflux/access/routes.hpp"

#include "protocols/apis/conflux/access/administration.hpp"
#include "protocols/apis/conflux/http/responses.hpp"
#include "protocols/frontend/routing/json_handler.hpp"

namespace muster::conflux {

namespace {
namespace access_api {

using common::route;
using http::method;

constexpr std::size_t body_bytes_max = std::size_t{16} << 10;

constexpr route row(method verb, std::string_view path,
                    const common::permission& needs, common::handler call) {
  return {verb, path, needs, common::compat_switch::none, call, body_bytes_max};
}

template <operation& What>
constexpr route get(std::string_view path) {
  return row(method::get, path, reads, &serve<What>);
}

template <operation& What>
constexpr route sends(method verb, std::string_view path) {
  return row(verb, path, writes_accounts, &serve<What>);
}

template <auto Handler>
constexpr route login_route(std::string_view path) {
  return row(method::post, path, common::public_login(),
             &frontend::json_handler<Handler, login_error>);
}

constexpr route rows[] = {
    login_route<log_in>("/login"),
    login_route<log_in>("/auth/login"),
    login_route<refresh>("/auth/refresh"),

    sends<create_tenant>(method::post, "/sa/tenants"),
    get<list_tenants>("/sa/tenants"),
    get<get_tenant>("/sa/tenants/{tenant}"),
    sends<delete_tenant>(method::del, "/sa/tenants/{tenant}"),
    sends<put_quotas>(method::put, "/sa/tenants/{tenant}/quotas"),
    sends<suspend_tenant>(method::post, "/sa/tenants/{tenant}/suspend"),
    sends<resume_tenant>(method::post, "/sa/tenants/{tenant}/resume"),

    get<tenant_status>("/tenants/{tenant}/status"),
    get<read_audit>("/tenants/{tenant}/audit"),
    get<list_applications>("/tenants/{tenant}/applications"),
    sends<add_application>(method::post, "/tenants/{tenant}/applications"),
    sends<delete_application>(method::del,
                              "/tenants/{tenant}/applications/{app}"),
    get<list_users>("/tenants/{tenant}/users"),
    sends<add_user>(method::post, "/tenants/{tenant}/users"),
    get<user_roles>("/tenants/{tenant}/users/{user}/roles"),
    sends<grant_user_role>(method::post,
                           "/tenants/{tenant}/users/{user}/roles"),
    sends<revoke_user_role>(method::del,
                            "/tenants/{tenant}/users/{user}/roles/{role}"),
    get<list_roles>("/tenants/{tenant}/roles"),
    get<list_permissions>("/tenants/{tenant}/roles/{role}/permissions"),
    sends<add_permission>(method::post,
                          "/tenants/{tenant}/roles/{role}/permissions"),
    sends<remove_permission>(method::del,
                             "/tenants/{tenant}/roles/{role}/permissions"),
    sends<add_permission>(method::post, "/_auth/roles/{role}/permissions"),
    row(method::post, "/_auth/check", reads, &serve<check_permission>),
    row(method::post, "/_auth/reload", reads, &serve<reload_permissions>),
};

constexpr route older_rows[] = {login_route<log_in>("/v1/login")};

} // namespace access_api
} // namespace

std::vector<common::product>
access_products(const std::shared_ptr<const api_context>& shared) {
  return {product_of("/api/v1", access_api::rows, shared),
          product_of({}, access_api::older_rows, shared)};
}

} // namespace muster::conflux
