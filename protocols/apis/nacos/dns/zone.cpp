#include "protocols/apis/nacos/dns/zone.hpp"

#include <algorithm>
#include <cmath>
#include <set>
#include <span>
#include <utility>

#include "actors/core/base/join.hpp"
#include "actors/core/base/text.hpp"
#include "protocols/apis/nacos/codec/names.hpp"
#include "protocols/base/text/words.hpp"
#include "protocols/transport/dns/domain.hpp"
#include "protocols/transport/dns/live_hosts.hpp"

namespace muster::nacos {

namespace {

using common::same_letters;
using dns::live_hosts;
using dns::name;
using dns::outcome;
using dns::question;
using dns::record;
using dns::record_type;
using dns::reply;
using label_span = std::span<const std::string_view>;

constexpr std::string_view addresses = "addr";
constexpr double weight_unit = 100; ///< SRV weights are integers

std::string_view usual(std::string_view sent, std::string_view known) {
  return same_letters(sent, known) ? known : sent;
}

/// The subject of a query for a name under a suffix.
struct wanted {
  naming::service_view_ptr service; ///< null if the service does not exist
  std::string_view cluster;         ///< empty for all clusters
};

class service_zone final : public dns::zone {
public:
  service_zone(std::shared_ptr<dns::services> known, std::vector<name> suffixes,
               const dns_settings& s)
      : known_(std::move(known)), suffixes_(std::move(suffixes)), ttl_(s.ttl),
        near_zone_(s.near_zone), datagram_max_(s.datagram_max),
        own_(ip_address::parse(s.own_ip)), metadata_of_(s.metadata_of) {}

  std::string_view product() const noexcept override { return "nacos"; }

  bool covers(const name& asked) const override {
    return suffix_of(asked) != nullptr
           || ip_address::parse_reverse(asked.labels()).has_value();
  }

  std::optional<reply> answer(const question& what) const override;

  reply none(const question& what) const override {
    return head(suffixes_.front()).nothing(what, outcome::no_such_name);
  }

private:
  const name* suffix_of(const name& asked) const {
    const auto it = std::ranges::find_if(
        suffixes_, [&](const name& each) { return asked.is_in(each); });
    return it == suffixes_.end() ? nullptr : &*it;
  }

  name server(const name& domain) const {
    const auto out = own_ ? dns::address_name(*own_, addresses, domain)
                          : name::below("ns", domain);
    return out.value_or(domain);
  }

  dns::zone_apex head(const name& domain) const {
    return {domain, server(domain), {.minimum = ttl_}};
  }

  reply of_domain(const question& what, const name& domain) const;
  std::optional<reply> of_address(const question& what, const name& domain,
                                  label_span labels) const;
  std::optional<reply> backwards(const question& what) const;
  reply of_service(const question& what, const name& domain,
                   const wanted& of) const;
  reply services_of(const question& what, const name& domain,
                    const live_hosts& hosts,
                    const std::vector<std::uint32_t>& order) const;
  reply addresses_of(const question& what, const live_hosts& hosts,
                     const std::vector<std::uint32_t>& order) const;
  reply texts_of(const question& what, const naming::service_view& service,
                 const live_hosts& hosts,
                 const std::vector<std::uint32_t>& order) const;

  wanted read(label_span labels) const;
  naming::service_view_ptr find(label_span labels) const;
  /// Whether any service's name is under this name.
  bool is_above_services(label_span labels) const;

  const std::shared_ptr<dns::services> known_;
  const std::vector<name> suffixes_;
  const std::uint32_t ttl_;
  const std::string near_zone_;
  const std::size_t datagram_max_;
  const std::optional<ip_address> own_;
  const decltype(dns_settings::metadata_of) metadata_of_;
};

// -- names --------------------------------------------------------------------

/// Looks up `service[.group[.namespace]]`. Service names can contain dots, so
/// the longest existing name wins.
naming::service_view_ptr service_zone::find(label_span labels) const {
  constexpr std::size_t behind_max = 2;
  for (std::size_t behind = 0; behind <= behind_max && behind < labels.size();
       ++behind) {
    const auto rest = labels.last(behind);
    const auto text = join(labels.first(labels.size() - behind), ".");
    auto [group, service] = split_grouped(text);
    if (!group.empty() && behind != 0)
      continue;
    if (group.empty())
      group = behind == 0 ? default_group : usual(rest[0], default_group);
    const auto space =
        behind < 2 ? public_namespace : usual(rest[1], public_namespace);
    if (auto view = known_->find({space, group, service}))
      return view;
  }
  return nullptr;
}

wanted service_zone::read(label_span labels) const {
  if (labels.size() > 2 && same_letters(labels[1], "_c"))
    return {find(labels.subspan(2)), labels[0]};
  if (labels.size() < 2 || !labels[0].starts_with('_')
      || !labels[1].starts_with('_'))
    return {find(labels), {}};
  // RFC 2782 names start with `_service._tcp`.
  std::vector<std::string_view> plain{labels[0].substr(1)};
  plain.insert(plain.end(), labels.begin() + 2, labels.end());
  return {find(plain), {}};
}

bool service_zone::is_above_services(label_span labels) const {
  if (same_letters(labels[0], "_tcp") || same_letters(labels[0], "_c"))
    return true;
  // `shop[.group[.namespace]]` is a parent of the service `orders.shop`.
  for (std::size_t behind = 0; behind <= 2 && behind < labels.size();
       ++behind) {
    const auto rest = labels.last(behind);
    const auto ending = join(labels.first(labels.size() - behind), ".");
    if (known_->has_name_ending({behind < 2 ? public_namespace : rest[1],
                                 behind == 0 ? default_group : rest[0],
                                 ending}))
      return true;
  }
  if (labels.size() == 1)
    return same_letters(labels[0], addresses)
           || known_->has_group(usual(labels[0], public_namespace), {})
           || known_->has_group(public_namespace, labels[0]);
  return labels.size() == 2 && known_->has_group(labels[1], labels[0]);
}

// -- answers ------------------------------------------------------------------

std::optional<reply> service_zone::answer(const question& what) const {
  const auto* suffix = suffix_of(what.asked);
  if (suffix == nullptr)
    return backwards(what);
  const auto domain = what.asked.spelled(*suffix);
  const auto all = what.asked.labels();
  const auto labels =
      label_span(all).first(all.size() - suffix->labels().size());
  if (labels.empty())
    return of_domain(what, domain);
  if (auto found = of_address(what, domain, labels))
    return found;
  const auto of = read(labels);
  reply out = of.service ? of_service(what, domain, of) : reply{};
  if (out.answers.empty())
    out = head(domain).nothing(what, of.service || is_above_services(labels)
                                         ? outcome::done
                                         : outcome::no_such_name);
  out.datagram_max = datagram_max_;
  return out;
}

reply service_zone::of_domain(const question& what, const name& domain) const {
  const auto about = head(domain);
  reply out;
  if (what.type == record_type::soa)
    out.answers.push_back(about.soa(what));
  else if (what.type == record_type::ns && own_)
    out.answers.push_back(
        record::link(record_type::ns, what.asked, ttl_, about.server));
  else
    return about.nothing(what, outcome::done);
  if (own_)
    out.additional.push_back(
        {record::address(about.server, ttl_, *own_), reply::of_all});
  return out;
}

/// Resolves SRV targets such as `0a000007.addr`.
std::optional<reply> service_zone::of_address(const question& what,
                                              const name& domain,
                                              label_span labels) const {
  if (labels.size() != 2 || !same_letters(labels[1], addresses))
    return std::nullopt;
  const auto address = ip_address::parse_hex(labels[0]);
  if (!address)
    return std::nullopt;
  if (!what.wants(address->v6 ? record_type::aaaa : record_type::a))
    return head(domain).nothing(what, outcome::done);
  reply out;
  out.answers.push_back(record::address(what.asked, ttl_, *address));
  return out;
}

std::optional<reply> service_zone::backwards(const question& what) const {
  const auto address = ip_address::parse_reverse(what.asked.labels());
  if (!address)
    return std::nullopt;
  reply out;
  for (const auto& view : known_->at(*address)) {
    const auto& key = view->key;
    auto text = key.service;
    if (key.space != public_namespace)
      text += "." + key.group + "." + key.space;
    else if (key.group != default_group)
      text += "." + key.group;
    if (const auto target = name::below(text, suffixes_.front()))
      out.answers.push_back(
          record::link(record_type::ptr, what.asked, ttl_, *target));
  }
  if (out.answers.empty())
    return std::nullopt;
  if (!what.wants(record_type::ptr)) // the name exists, so not NXDOMAIN
    return head(suffixes_.front()).nothing(what, outcome::done);
  return out;
}

reply service_zone::of_service(const question& what, const name& domain,
                               const wanted& of) const {
  const live_hosts hosts(of.service);
  std::vector<std::uint32_t> members;
  std::vector<double> weights;
  for (std::uint32_t i = 0; i < hosts.size(); ++i)
    if (const auto one = hosts[i];
        of.cluster.empty()
        || same_letters(of.cluster, hosts.instance(one).cluster)) {
      members.push_back(i);
      weights.push_back(one.weight);
    }
  auto order = dns::weighted_shuffle(weights, what.order);
  for (auto& at : order)
    at = members[at];
  if (!near_zone_.empty())
    std::ranges::stable_partition(order, [&](std::uint32_t at) {
      const auto& metadata = hosts.instance(hosts[at]).metadata;
      const auto found = metadata.find("zone");
      return found != metadata.end() && found->second == near_zone_;
    });
  switch (what.type) {
  case record_type::a:
  case record_type::aaaa:
    return addresses_of(what, hosts, order);
  case record_type::srv:
    return services_of(what, domain, hosts, order);
  case record_type::txt:
    return texts_of(what, *of.service, hosts, order);
  case record_type::any: {
    reply out;
    out.answers.push_back(record::minimal_any(what.asked, ttl_));
    return out;
  }
  default:
    return {};
  }
}

reply service_zone::addresses_of(
    const question& what, const live_hosts& hosts,
    const std::vector<std::uint32_t>& order) const {
  reply out;
  std::set<ip_address> given;
  const bool v6 = what.type == record_type::aaaa;
  bool has_addresses = false;
  std::optional<live_hosts::host> by_name;
  for (const auto i : order) {
    const auto one = hosts[i];
    has_addresses |= one.is_address;
    if (!one.is_address) {
      by_name = one;
    } else if (one.address.v6 == v6 && given.insert(one.address).second) {
      if (out.answers.size() == what.answers_max) {
        out.left_out = true;
        break;
      }
      out.answers.push_back(record::address(what.asked, ttl_, one.address));
    }
  }
  // A CNAME record cannot be combined with other records.
  if (!has_addresses && by_name)
    if (const auto host = name::parse(hosts.instance(*by_name).ip))
      return dns::alias(what, ttl_, *host);
  return out;
}

std::uint16_t priority_of(const naming::instance& one) {
  const auto set = one.metadata.find("priority");
  return set == one.metadata.end()
             ? std::uint16_t{0}
             : parse_number<std::uint16_t>(set->second).value_or(0);
}

reply service_zone::services_of(const question& what, const name& domain,
                                const live_hosts& hosts,
                                const std::vector<std::uint32_t>& order) const {
  reply out{.follow_ttl = ttl_};
  std::set<std::pair<std::string_view, std::uint16_t>> given;
  std::set<std::string_view> host_names;
  for (const auto i : order) {
    const auto one = hosts[i];
    const auto& instance = hosts.instance(one);
    const auto target = one.is_address
                            ? dns::address_name(one.address, addresses, domain)
                            : name::parse(instance.ip);
    if (!target || !given.emplace(instance.ip, one.port).second)
      continue;
    if (out.answers.size() == what.answers_max) {
      out.left_out = true;
      break;
    }
    const auto weight = static_cast<std::uint16_t>(
        std::clamp(std::round(one.weight * weight_unit), 0.0, 65'535.0));
    if (one.is_address)
      out.additional.push_back(
          {record::address(*target, ttl_, one.address), out.answers.size()});
    else if (host_names.insert(instance.ip).second)
      out.external_targets.push_back({*target, out.answers.size()});
    out.answers.push_back(record::srv(what.asked, ttl_, priority_of(instance),
                                      weight, one.port, *target));
  }
  return out;
}

reply service_zone::texts_of(const question& what,
                             const naming::service_view& service,
                             const live_hosts& hosts,
                             const std::vector<std::uint32_t>& order) const {
  reply out;
  std::set<std::vector<std::string>> given;
  const auto allowed =
      metadata_of_ ? metadata_of_(service.key) : metadata_access{};
  for (const auto i : order) {
    if (!(service.hosts[hosts[i].at]->is_from_catalog() ? allowed.catalog
                                                        : allowed.own))
      continue;
    const auto& metadata = hosts.instance(hosts[i]).metadata;
    std::vector<std::string> texts;
    texts.reserve(metadata.size());
    for (const auto& [key, value] : metadata)
      texts.push_back(std::string(key).append("=").append(value));
    if (texts.empty() || !given.insert(texts).second)
      continue;
    if (out.answers.size() == what.answers_max) {
      out.left_out = true;
      break;
    }
    out.answers.push_back(record::txt(what.asked, ttl_, texts));
  }
  return out;
}

} // namespace

result<std::shared_ptr<const dns::zone>>
make_dns_zone(std::shared_ptr<dns::services> known,
              const dns_settings& settings) {
  std::vector<name> suffixes;
  for (const auto& text : settings.suffixes) {
    auto suffix = name::parse(text);
    if (!suffix || suffix->is_root())
      return fail(errc::invalid_argument,
                  "'" + text + "' is not a valid domain name");
    suffixes.push_back(std::move(*suffix));
  }
  if (suffixes.empty())
    return fail(errc::invalid_argument, "at least one domain is required");
  return std::make_shared<service_zone>(std::move(known), std::move(suffixes),
                                        settings);
}

} // namespace muster::nacos
