#include "actors/node/security/strict_routes.hpp"

namespace muster {

common::permission strict_permission(common::permission needs) {
  using common::action;
  using common::resource;
  using common::scope;
  using common::strict_rule;
  if (needs.what != action::none)
    return needs;
  switch (needs.strict) {
  case strict_rule::unchanged:
    return needs;
  case strict_rule::product_credential:
    needs.what = action::read;
    return needs;
  case strict_rule::administrator:
    return {scope::accounts, action::write, resource::fixed, "console/users"};
  case strict_rule::login:
    break;
  }
  return {scope::open, action::read, resource::identity};
}

void strict_routes::apply(std::span<common::product> products) {
  for (auto& product : products) {
    auto& table =
        tables_.emplace_back(product.routes.begin(), product.routes.end());
    for (auto& row : table)
      row.needs = strict_permission(row.needs);
    product.routes = table;
  }
}

} // namespace muster
