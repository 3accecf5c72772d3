#include "tools/musterctl/accounts/cluster_login.hpp"

#include <algorithm>

#include "actors/core/cluster/members.hpp"
#include "protocols/base/fields/lenient_fields.hpp"
#include "tools/musterctl/accounts/account_client.hpp"
#include "tools/musterctl/client/contexts.hpp"
#include "tools/musterctl/client/login_files.hpp"
#include "tools/musterctl/conflux/documents.hpp"

namespace muster::ctl {

namespace {

bool is_local_address(const std::string& address) {
  return address.starts_with("127.") || address.starts_with("[::1]")
         || address.starts_with("localhost:");
}

/// The user has declared these nodes to be one cluster.
void add_context_nodes(const saved_context& context, const node_client& node,
                       std::vector<std::string>& members) {
  for (const auto& address : addresses_in(context.nodes))
    if (const auto other = node.at(address);
        other && other->name() != node.name()
        && std::ranges::count(members, other->name()) == 0)
      members.push_back(other->name());
}

} // namespace

result<std::vector<std::string>> conflux_addresses(const node_client& node) {
  const auto body = node.ask({.path = "/muster/v1/conflux/address"});
  if (!body
      && (body.error().code == errc::unauthenticated
          || body.error().code == errc::unavailable))
    return std::unexpected(body.error());
  const auto fields = object_in(body.value_or(""));
  if (!fields)
    return {};
  const boost::json::value reported = *fields;
  if (conflux::integer_at(reported, "mainPort") != node.where().port)
    return {};
  const auto port =
      static_cast<std::uint16_t>(conflux::integer_at(reported, "port"));
  const auto host = string_at(*fields, "host");
  std::vector out{
      cluster::address_text(host.empty() ? node.where().host : host, port)};
  if (is_local_address(out.front()) && !is_local_address(node.name()))
    return {};
  // This is how the Conflux commands spell their default server.
  if (out.front().starts_with("localhost:"))
    out.push_back(cluster::address_text("127.0.0.1", port));
  return out;
}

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
  MUSTER_TRY(token);
  saved_login login{user, *token, node.ca()};
  const auto logged_in = node.at_port(node.where().port, *token);
  if (const auto members = cluster_client(logged_in).members())
    login.members = trusted_members(*members, node.name());
  if (const auto addresses = conflux_addresses(logged_in))
    login.members.insert(login.members.end(), addresses->begin(),
                         addresses->end());
  if (const auto* context = active_context();
      context != nullptr && is_node_of_context(node.where())) {
    add_context_nodes(*context, node, login.members);
    // Otherwise a failover could switch to the user of an earlier login.
    MUSTER_TRY(files->remove_all());
  }
  if (const auto saved = files->save(node.where(), login); !saved)
    return cannot_save_login(saved.error());
  return login.members;
}

} // namespace muster::ctl
