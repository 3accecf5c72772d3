#include "tools/musterctl/accounts/cluster_login.hpp"

#include "tools/musterctl/accounts/account_client.hpp"
#include "tools/musterctl/client/login_files.hpp"

namespace muster::ctl {

namespace {

bool is_local_address(const std::string& address) {
  return address.starts_with("127.") || address.starts_with("[::1]")
         || address.starts_with("localhost:");
}

} // namespace

std::vector<std::string> trusted_members(const member_table& members,
                                         const std::string& node) {
  // Through a tunnel or proxy, the cluster's loopback is not ours.
  const bool shares_host =
      is_local_address(node) && members.find(node) != nullptr;
  std::vector<std::string> out;
  for (const auto& row : members.rows)
    // An address that was added but never joined may be a typo.
    if (row.address != node && row.entered == "true" && row.wish != "leaving"
        && (shares_host || !is_local_address(row.address)))
      out.push_back(row.address);
  return out;
}

std::unexpected<error> cannot_save_login(const error& why) {
  return fail(why.code, why.message
                            + "\nTo log in without a writable home directory, "
                              "run: export MUSTER_TOKEN=$(musterctl login "
                              "--print-token)");
}

result<std::vector<std::string>> log_in_and_save(const node_client& node,
                                                 const std::string& user,
                                                 const std::string& password) {
  const auto files = login_files::of_user();
  if (!files)
    return cannot_save_login(files.error());
  const auto token = log_in(node, user, password);
  if (!token)
    return std::unexpected(token.error());
  saved_login login{user, *token, node.ca()};
  if (const auto members =
          cluster_client(node.at_port(node.where().port, *token)).members())
    login.members = trusted_members(*members, node.name());
  if (const auto saved = files->save(node.where(), login); !saved)
    return cannot_save_login(saved.error());
  return login.members;
}

} // namespace muster::ctl
