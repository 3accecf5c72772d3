#include "protocols/apis/admin/administrators.hpp"

#include <string>
#include <string_view>
#include <utility>

#include "actors/api/accounts.hpp"
#include "actors/api/node.hpp"
#include "actors/core/model/accounts/tables.hpp"
#include "actors/core/model/administration/domain.hpp"
#include "protocols/apis/admin/members.hpp"
#include "protocols/apis/admin/routes.hpp"
#include "protocols/base/async/ask.hpp"
#include "protocols/frontend/routing/json_handler.hpp"
#include "protocols/frontend/store/store.hpp"

namespace muster::admin {

namespace {
namespace administrators {

using model::administration_domain;

/// Responds once this node's accounts have the change.
awaitable<result<std::string>> set_role(context& call, bool is_wanted) {
  if (!frontend::is_upgrade_complete(call.node,
                                     administration_domain::command_set))
    co_return fail(errc::failed_precondition,
                   "adding or removing an administrator needs all members to "
                   "run this version of "
                   "Muster");
  call.request.change_details.add("role", model::admin_role);
  std::string name(call.request.params().get("username"));
  administration_domain::change change;
  if (is_wanted)
    change.set_add_administrator(std::move(name));
  else
    change.set_remove_administrator(std::move(name));
  MUSTER_CO_TRY(administration_domain::check(change));
  api::change_accounts message{
      call.request.meta, frontend::packed(call.node, partition_id{0},
                                          administration_domain::number, change)
                             .command};
  const auto outcome =
      co_await common::ask(call.node.account_cache(), std::move(message));
  MUSTER_CO_TRY(outcome);
  if (outcome->code != errc::ok)
    co_return std::unexpected(outcome->to_error());
  co_return outcome->existed == is_wanted ? R"({"changed":false})"
                                          : R"({"changed":true})";
}

awaitable<result<std::string>> add(context& call) {
  return set_role(call, true);
}

awaitable<result<std::string>> remove(context& call) {
  return set_role(call, false);
}

constexpr common::permission needs{common::scope::accounts,
                                   common::action::write,
                                   common::resource::fixed, "console/roles"};

constexpr common::route rows[] = {
    {http::method::post, "/v1/administrators", needs,
     common::compat_switch::none, &frontend::json_handler<add>},
    {http::method::del, "/v1/administrators", needs,
     common::compat_switch::none, &frontend::json_handler<remove>}};

} // namespace administrators
} // namespace

common::product administrators_product() {
  static constexpr std::string_view audited[] = {"username"};
  auto product = http_product();
  product.routes = administrators::rows;
  product.audit = {.params = audited};
  return product;
}

} // namespace muster::admin
