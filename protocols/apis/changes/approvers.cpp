#include "protocols/apis/changes/approvers.hpp"

#include "actors/core/accounts/table_snapshot.hpp"

namespace muster::changes {

approver_count::approver_count(const api::node& node, bool has_accounts)
    : has_accounts_(has_accounts) {
  if (const auto accounts = node.account_snapshot())
    for (const auto& user : accounts->roles_of_users())
      for (const auto& role : user->roles)
        ++by_role_[role];
}

std::string
approver_count::shortage_for(const pb::policies::Policy::Approval& rule) const {
  if (rule.count() != 0 && !has_accounts_)
    return "a change needs approval, but authentication is disabled";
  const auto found = by_role_.find(rule.role());
  const auto members = found != by_role_.end() ? found->second : 0;
  if (members >= rule.count())
    return {};
  return "a change needs " + std::to_string(rule.count())
         + " of the accounts with the role " + rule.role() + ", but there are "
         + std::to_string(members) + "; run `musterctl role add " + rule.role()
         + " --user NAME`";
}

} // namespace muster::changes
