#include "protocols/apis/consul/dns/registered.hpp"

#include <algorithm>
#include <utility>

#include "actors/core/catalog/names.hpp"
#include "protocols/base/text/words.hpp"
#include "protocols/transport/dns/live_hosts.hpp"

namespace muster::consul {

namespace {

constexpr double weight_max = 65'535;

class registered_list final : public instance_list {
public:
  explicit registered_list(naming::service_view_ptr view)
      : hosts_(std::move(view)) {
    shown_.reserve(hosts_.size());
    for (std::uint32_t i = 0; i < hosts_.size(); ++i)
      if (const auto one = hosts_[i]; one.port != 0 && !one.is_copy)
        shown_.push_back(i);
  }

  std::size_t size() const override { return shown_.size(); }

  listed_instance at(std::size_t i) const override {
    const auto one = hosts_[shown_[i]];
    listed_instance out;
    if (one.is_address)
      out.address = one.address;
    else
      out.host = hosts_.instance(one).ip;
    out.port = one.port;
    out.weight = static_cast<std::uint16_t>(
        std::clamp(one.weight + 0.5, 1.0, weight_max));
    return out;
  }

  bool has_tag(std::size_t i, std::string_view tag) const override {
    const auto& metadata = hosts_.instance(hosts_[shown_[i]]).metadata;
    const auto tags = metadata.find(muster::catalog::tags_key);
    return tags != metadata.end()
           && std::ranges::any_of(muster::catalog::read_tags(tags->second),
                                  [&](const auto& each) {
                                    return common::same_letters(each, tag);
                                  });
  }

  std::string_view zone(std::size_t i) const override {
    return hosts_.instance(hosts_[shown_[i]]).metadata.get("zone");
  }

private:
  const dns::live_hosts hosts_;
  std::vector<std::uint32_t> shown_;
};

class registered_services final : public catalog {
public:
  explicit registered_services(std::shared_ptr<dns::services> known)
      : known_(std::move(known)) {}

  std::shared_ptr<const instance_list>
  service(std::string_view name) const override {
    auto view = known_->find(muster::catalog::parse_catalog_name(name));
    return view ? std::make_shared<registered_list>(std::move(view)) : nullptr;
  }

  std::optional<listed_node> node(std::string_view name) const override {
    std::string text(name);
    std::ranges::replace(text, '-', '.');
    auto address = ip_address::parse(text);
    if (!address) {
      std::ranges::replace(text, '.', ':');
      address = ip_address::parse(text);
    }
    auto found = address ? node_at(*address) : std::nullopt;
    return found && common::same_letters(found->name, name) ? found
                                                            : std::nullopt;
  }

  std::optional<listed_node> node_at(const ip_address& address) const override {
    const auto there = known_->at(address);
    if (std::ranges::none_of(there, [](const auto& view) {
          return view->key.space == public_namespace;
        }))
      return std::nullopt;
    const auto text = address.text();
    return listed_node{muster::catalog::host_name_of(text), text};
  }

  std::vector<std::string>
  services_at(const ip_address& /*address*/) const override {
    return {}; // each address is a node
  }

private:
  const std::shared_ptr<dns::services> known_;
};

} // namespace

std::shared_ptr<const catalog>
make_registered_services(std::shared_ptr<dns::services> known) {
  return std::make_shared<registered_services>(std::move(known));
}

} // namespace muster::consul
