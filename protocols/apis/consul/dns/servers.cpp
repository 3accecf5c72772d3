#include "protocols/apis/consul/dns/servers.hpp"

#include <algorithm>
#include <utility>

#include "actors/core/catalog/names.hpp"
#include "protocols/base/text/words.hpp"

namespace muster::consul {

namespace {

class nodes final : public member_nodes {
public:
  explicit nodes(std::function<cluster::member_list_ptr()> members)
      : members_(std::move(members)) {}

  std::vector<listed_node> all() const override { return of_members(false); }

  std::vector<listed_node> of_members(bool with_unavailable) const {
    std::vector<listed_node> out;
    const auto list = members_();
    if (!list)
      return out;
    const auto add = [&](const cluster::member& one) {
      listed_node node{"muster-" + muster::catalog::host_name_of(one.host),
                       one.host};
      if (std::ranges::find(out, node.name, &listed_node::name) == out.end())
        out.push_back(std::move(node));
    };
    add(list->own());
    for (const auto& each : list->all)
      if (with_unavailable
          || (each.state != cluster::member_state::down
              && each.state != cluster::member_state::draining))
        add(each);
    return out;
  }

  std::shared_ptr<const instance_list>
  service(std::string_view /*name*/) const override {
    return nullptr;
  }

  std::optional<listed_node> node(std::string_view name) const override {
    for (auto& each : of_members(true))
      if (common::same_letters(each.name, name))
        return std::move(each);
    return std::nullopt;
  }

  /// Reverse lookups resolve to the nodes of services, not to members.
  std::optional<listed_node>
  node_at(const ip_address& /*address*/) const override {
    return std::nullopt;
  }

  std::vector<std::string>
  services_at(const ip_address& /*address*/) const override {
    return {};
  }

private:
  const std::function<cluster::member_list_ptr()> members_;
};

} // namespace

std::shared_ptr<const member_nodes>
make_member_nodes(std::function<cluster::member_list_ptr()> members) {
  return std::make_shared<nodes>(std::move(members));
}

} // namespace muster::consul
