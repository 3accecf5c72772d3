#include "protocols/apis/consul/dns/zone.hpp"

#include <algorithm>
#include <set>
#include <span>
#include <tuple>
#include <utility>

#include "actors/core/base/join.hpp"
#include "actors/core/base/split.hpp"
#include "actors/core/base/text.hpp"
#include "protocols/apis/consul/dns/names.hpp"
#include "protocols/base/text/words.hpp"
#include "protocols/transport/dns/domain.hpp"
#include "protocols/transport/dns/live_hosts.hpp"

namespace muster::consul {

namespace {

using common::same_letters;
using dns::name;
using dns::outcome;
using dns::question;
using dns::record;
using dns::record_type;
using dns::reply;
using label_span = std::span<const std::string_view>;

/// Limits for TCP responses, which have more room than any client needs.
constexpr std::size_t answers_most = 4'096, srv_answers_most = 1'024;
constexpr std::size_t servers_most = 3;
/// The longest chain of aliases within this domain.
constexpr int aliases_most = 3;
constexpr std::uint16_t priority = 1;

bool wants_address(const question& what, const ip_address& of) {
  return what.wants(of.v6 ? record_type::aaaa : record_type::a);
}

class consul_zone final : public dns::zone {
public:
  consul_zone(std::vector<std::shared_ptr<const catalog>> catalogs,
              server_list servers, std::vector<name> domains, dns_settings s)
      : catalogs_(std::move(catalogs)), servers_(std::move(servers)),
        domains_(std::move(domains)), settings_(std::move(s)) {}

  std::string_view product() const noexcept override { return "consul"; }

  bool covers(const name& asked) const override {
    return domain_of(asked) != nullptr
           || ip_address::parse_reverse(asked.labels()).has_value();
  }
  std::optional<reply> answer(const question& what) const override {
    return domain_of(what.asked) != nullptr ? in_domain(what, 0)
                                            : backwards(what);
  }
  reply none(const question& what) const override {
    return head(domains_.front()).nothing(what, outcome::no_such_name);
  }

private:
  /// A found instance: its list and its index there.
  struct candidate {
    const instance_list* in;
    std::size_t at;
    std::optional<std::uint16_t> named_port = {};
  };
  struct found_service {
    std::vector<std::shared_ptr<const instance_list>> lists;
    std::vector<candidate> shown;
    std::uint32_t ttl = 0;
  };

  const name* domain_of(const name& asked) const {
    const auto it = std::ranges::find_if(
        domains_, [&](const name& each) { return asked.is_in(each); });
    return it == domains_.end() ? nullptr : &*it;
  }
  dns::zone_apex head(const name& domain) const {
    return {domain,
            name::below("ns", domain).value_or(domain),
            {.minimum = settings_.negative_ttl}};
  }
  /// A prepared query may have failed over to another datacenter.
  std::string datacenter_of(const instance_list* list) const {
    return list == nullptr || list->datacenter().empty()
               ? settings_.datacenter
               : std::string(list->datacenter());
  }
  std::optional<name> node_name_in(std::string_view node, const name& domain,
                                   const instance_list* list = nullptr) const {
    return name::below(std::string(node) + ".node." + datacenter_of(list),
                       domain);
  }

  reply in_domain(const question& what, int depth) const;
  std::optional<reply> in_other_datacenter(const question& what,
                                           label_span labels, int depth) const;
  std::optional<reply> backwards(const question& what) const;
  reply of_domain(const question& what, const name& domain) const;
  reply of_address(const question& what, const name& domain,
                   label_span labels) const;
  reply of_node(const question& what, const name& domain, label_span labels,
                int depth) const;
  reply of_service(const question& what, const name& domain,
                   const meaning& asked, int depth) const;

  found_service find(const question& what, const meaning& asked) const;
  found_service find(const std::string& service, std::string_view tag,
                     name_kind kind = name_kind::service,
                     const std::optional<ip_address>& client_ip = {}) const;
  reply addresses_of(const question& what, const found_service& of,
                     int depth) const;
  reply servers_of(const question& what, const found_service& of,
                   const name& domain, int depth) const;
  /// Returns a CNAME, with the target's records if it is in this domain.
  reply alias(const question& what, std::uint32_t ttl, std::string_view host,
              int depth) const;
  /// The records of a host in this domain, and the name outside it that is left
  /// to resolve.
  reply resolve_host(const question& what, const name& host, int depth) const;

  const std::vector<std::shared_ptr<const catalog>> catalogs_;
  const server_list servers_;
  const std::vector<name> domains_;
  const dns_settings settings_;
};

reply consul_zone::in_domain(const question& what, int depth) const {
  const auto& known = *domain_of(what.asked);
  const auto domain = what.asked.spelled(known);
  if (what.type == record_type::soa || what.type == record_type::ns)
    return of_domain(what, domain);
  const auto all = what.asked.labels();
  const auto labels = label_span(all).first(all.size() - known.labels().size());
  const auto asked = read_name(labels, settings_.datacenter);
  if (!asked) {
    auto found = in_other_datacenter(what, labels, depth);
    return found ? std::move(*found)
                 : head(domain).nothing(what, outcome::no_such_name);
  }
  switch (asked->kind) {
  case name_kind::addr:
    return of_address(what, domain, asked->labels);
  case name_kind::node:
    return of_node(what, domain, asked->labels, depth);
  case name_kind::virtual_ip:
    for (const auto& each : catalogs_)
      if (const auto ip = each->virtual_ip(join(asked->labels, "."));
          ip && wants_address(what, *ip)) {
        reply out;
        out.answers.push_back(
            record::address(what.asked, settings_.node_ttl, *ip));
        return out;
      }
    return head(domain).nothing(what, outcome::done);
  case name_kind::service:
  case name_kind::connect:
  case name_kind::query:
    break;
  }
  return of_service(what, domain, *asked, depth);
}

std::optional<reply> consul_zone::in_other_datacenter(const question& what,
                                                      label_span labels,
                                                      int depth) const {
  if (labels.size() < 2 || catalogs_.empty())
    return std::nullopt;
  // `.dc` and `.name.port` may follow the datacenter.
  constexpr std::size_t behind_max = 4;
  for (const auto label : labels.last(std::min(labels.size(), behind_max))) {
    const auto datacenter = ascii::lower(label);
    auto other = catalogs_.front()->of_datacenter(datacenter);
    if (!other || !read_name(labels, datacenter))
      continue;
    auto wanted = settings_;
    wanted.datacenter = datacenter;
    wanted.near_zone.clear();
    return consul_zone({std::move(other)}, servers_, domains_,
                       std::move(wanted))
        .in_domain(what, depth);
  }
  return std::nullopt;
}

/// The SOA and NS records are the same for every name in the domain.
reply consul_zone::of_domain(const question& what, const name& domain) const {
  reply out;
  const bool asks_soa = what.type == record_type::soa;
  if (asks_soa)
    out.answers.push_back(head(domain).soa(what));
  auto& names = asks_soa ? out.authority : out.answers;
  for (const auto& each : servers_()) {
    const auto target = node_name_in(each.name, domain);
    if (!target || names.size() == servers_most)
      continue;
    names.push_back(
        record::link(record_type::ns, domain, settings_.node_ttl, *target));
    if (const auto address = ip_address::parse(each.address))
      out.additional.push_back(
          {record::address(*target, settings_.node_ttl, *address),
           reply::of_all});
  }
  return out;
}

reply consul_zone::of_address(const question& what, const name& domain,
                              label_span labels) const {
  const auto address =
      labels.size() == 1 ? ip_address::parse_hex(labels[0]) : std::nullopt;
  if (!address)
    return head(domain).nothing(what, outcome::no_such_name);
  reply out;
  auto one = record::address(what.asked, settings_.node_ttl, *address);
  // Like Consul, return an address of another type as an additional record.
  if (wants_address(what, *address))
    out.answers.push_back(std::move(one));
  else
    out.additional.push_back({std::move(one), reply::of_all});
  return out;
}

reply consul_zone::of_node(const question& what, const name& domain,
                           label_span labels, int depth) const {
  const auto text = join(labels, ".");
  std::optional<listed_node> node;
  for (const auto& each : catalogs_)
    if (!node)
      node = each->node(text);
  if (!node)
    return head(domain).nothing(what, outcome::no_such_name);
  const auto ttl = settings_.node_ttl;
  const auto address = ip_address::parse(node->address);
  const bool asks_address =
      what.wants(record_type::a) || what.wants(record_type::aaaa);
  reply out;
  if (address && wants_address(what, *address))
    out.answers.push_back(record::address(what.asked, ttl, *address));
  else if (!address && asks_address)
    out = alias(what, ttl, node->address, depth);
  for (const auto& each : node->texts) {
    auto one = record::txt(what.asked, ttl, std::span(&each, 1));
    if (what.wants(record_type::txt))
      out.answers.push_back(std::move(one));
    else if (asks_address)
      out.additional.push_back({std::move(one), reply::of_all});
  }
  if (out.answers.empty())
    out.authority.push_back(head(domain).soa(what));
  return out;
}

std::optional<reply> consul_zone::backwards(const question& what) const {
  const auto address = ip_address::parse_reverse(what.asked.labels());
  if (!address)
    return std::nullopt;
  reply out;
  const auto add = [&](const std::string& text) {
    if (const auto target = name::below(text, domains_.front()))
      out.answers.push_back(
          record::link(record_type::ptr, what.asked, 0, *target));
  };
  for (const auto& each : catalogs_)
    if (const auto node = each->node_at(*address); node && out.answers.empty())
      add(node->name + ".node." + settings_.datacenter);
  if (out.answers.empty())
    for (const auto& each : catalogs_)
      for (const auto& service : each->services_at(*address))
        add(service + ".service." + settings_.datacenter);
  if (out.answers.empty())
    return std::nullopt;
  if (!what.wants(record_type::ptr)) // the name exists, so not NXDOMAIN
    return head(domains_.front()).nothing(what, outcome::done);
  return out;
}

// -- services -----------------------------------------------------------------

consul_zone::found_service
consul_zone::find(const std::string& service, std::string_view tag,
                  name_kind kind,
                  const std::optional<ip_address>& client_ip) const {
  found_service out;
  out.ttl = settings_.services.of(service);
  for (const auto& each : catalogs_)
    if (auto list = kind == name_kind::query ? each->query(service, client_ip)
                    : kind == name_kind::connect ? each->in_mesh(service)
                                                 : each->service(service)) {
      if (kind == name_kind::query)
        out.ttl =
            list->ttl().value_or(settings_.services.of(list->service_name()));
      for (std::size_t i = 0; i < list->size(); ++i)
        if ((tag.empty() || list->has_tag(i, tag))
            && !(settings_.only_passing && list->at(i).warning))
          out.shown.push_back({list.get(), i});
      out.lists.push_back(std::move(list));
    }
  return out;
}

/// Consul treats all labels but the last as one tag. Other clients use dots in
/// service names, so the shortest name that exists wins.
consul_zone::found_service consul_zone::find(const question& what,
                                             const meaning& asked) const {
  if (asked.kind != name_kind::service)
    return find(asked.is_rfc2782 ? std::string(asked.labels[0].substr(1))
                                 : join(asked.labels, "."),
                {}, asked.kind, what.from);
  if (asked.is_rfc2782) {
    const auto tag = asked.labels[1].substr(1);
    return find(std::string(asked.labels[0].substr(1)),
                same_letters(tag, "tcp") ? std::string_view{} : tag);
  }
  for (auto at = asked.labels.size(); at-- > 0;) {
    auto found = find(join(asked.labels.subspan(at), "."),
                      join(asked.labels.first(at), "."));
    if (!found.lists.empty())
      return found;
  }
  return {};
}

reply consul_zone::of_service(const question& what, const name& domain,
                              const meaning& asked, int depth) const {
  auto found = find(what, asked);
  if (!asked.port.empty() && what.type == record_type::srv) {
    for (auto& each : found.shown)
      each.named_port = each.in->named_port(each.at, asked.port);
    std::erase_if(found.shown,
                  [](const candidate& each) { return !each.named_port; });
  }
  if (found.shown.empty())
    return head(domain).nothing(what, outcome::no_such_name);
  if (!found.lists.front()->is_sorted()) {
    std::ranges::shuffle(found.shown, what.order);
    if (!settings_.near_zone.empty())
      std::ranges::stable_partition(found.shown, [this](const candidate& one) {
        return one.in->zone(one.at) == settings_.near_zone;
      });
  }
  reply out;
  switch (what.type) {
  case record_type::srv:
    out = servers_of(what, found, domain, depth);
    break;
  case record_type::a:
  case record_type::aaaa:
  case record_type::txt: // odd, but Consul does this
  case record_type::any:
    out = addresses_of(what, found, depth);
    break;
  default:
    break;
  }
  if (out.answers.empty())
    return head(domain).nothing(what, outcome::done);
  out.sets_truncated_flag = settings_.sets_tc_flag;
  out.is_client_specific = asked.kind == name_kind::query;
  return out;
}

reply consul_zone::addresses_of(const question& what, const found_service& of,
                                int depth) const {
  auto most = std::min(what.answers_max, answers_most);
  if (what.is_small)
    most = std::min(most, settings_.small_responses_max);
  if (settings_.addresses_max != 0)
    most = std::min(most, settings_.addresses_max);
  const bool both =
      what.type == record_type::any || what.type == record_type::txt;
  reply out;
  std::set<ip_address> given;
  bool has_addresses = false;
  std::string_view host;
  for (const auto& each : of.shown) {
    const auto one = each.in->at(each.at);
    has_addresses |= one.address.has_value();
    if (!one.address) {
      host = one.host;
    } else if ((both || wants_address(what, *one.address))
               && given.insert(*one.address).second) {
      if (out.answers.size() == most) {
        out.left_out = true;
        break;
      }
      out.answers.push_back(record::address(what.asked, of.ttl, *one.address));
    }
  }
  return has_addresses ? std::move(out) : alias(what, of.ttl, host, depth);
}

reply consul_zone::servers_of(const question& what, const found_service& of,
                              const name& domain, int depth) const {
  auto most = std::min(what.answers_max, srv_answers_most);
  if (what.is_small)
    most = std::min(most, settings_.small_responses_max);
  reply out{.follow_ttl = of.ttl};
  std::set<std::pair<std::string, std::uint16_t>> given;
  std::set<std::string> beside;
  for (const auto& each : of.shown) {
    auto one = each.in->at(each.at);
    one.port = each.named_port.value_or(one.port);
    const auto target =
        !one.address       ? name::parse(one.host)
        : one.node.empty() ? dns::address_name(
              *one.address, "addr." + datacenter_of(each.in), domain)
                           : node_name_in(one.node, domain, each.in);
    if (!target || !given.emplace(std::string(target->wire()), one.port).second)
      continue;
    if (out.answers.size() == most) {
      out.left_out = true;
      break;
    }
    const auto at = out.answers.size();
    out.answers.push_back(record::srv(what.asked, of.ttl, priority, one.weight,
                                      one.port, *target));
    if (!beside.emplace(target->wire()).second)
      continue;
    if (one.address) {
      out.additional.push_back(
          {record::address(*target, of.ttl, *one.address), at});
    } else {
      auto resolved = resolve_host(what, *target, depth);
      for (auto& known : resolved.answers)
        out.additional.push_back({std::move(known), at});
      if (resolved.follow)
        out.external_targets.push_back({std::move(*resolved.follow), at});
    }
    if (const auto node = each.in->described_node(each.at))
      if (const auto owner = node_name_in(node->name, domain, each.in))
        for (const auto& text : node->texts)
          out.additional.push_back(
              {record::txt(*owner, of.ttl, std::span(&text, 1)), at});
  }
  return out;
}

reply consul_zone::resolve_host(const question& what, const name& host,
                                int depth) const {
  if (domain_of(host) == nullptr)
    return {.follow = host};
  if (depth == aliases_most)
    return {};
  const bool is_for_srv = what.type == record_type::srv;
  const question next{.asked = host,
                      .type = is_for_srv ? record_type::a : what.type,
                      .is_small = what.is_small,
                      .answers_max = what.answers_max,
                      .now = what.now,
                      .order = what.order};
  return in_domain(next, depth + 1);
}

reply consul_zone::alias(const question& what, std::uint32_t ttl,
                         std::string_view host, int depth) const {
  const auto target = name::parse(host);
  if (!target || target->is_root())
    return {};
  auto out = dns::alias(what, ttl, *target);
  auto resolved = resolve_host(what, *target, depth);
  for (auto& each : resolved.answers)
    out.answers.push_back(std::move(each));
  if (out.follow)
    out.follow = std::move(resolved.follow);
  return out;
}

} // namespace

// -- settings -----------------------------------------------------------------

std::optional<service_ttl_rules>
service_ttl_rules::parse(std::string_view text) {
  service_ttl_rules out;
  while (!common::blank(text)) {
    const auto rule = common::trim(take_until(text, ','));
    const auto equal = rule.rfind('=');
    if (equal == std::string_view::npos || equal == 0)
      return std::nullopt;
    const auto seconds =
        parse_number<std::uint32_t>(common::trim(rule.substr(equal + 1)));
    if (!seconds)
      return std::nullopt;
    out.rules_.emplace_back(common::trim(rule.substr(0, equal)), *seconds);
  }
  // Most specific first: exact names, then the longest prefixes.
  std::ranges::stable_sort(out.rules_, [](const auto& a, const auto& b) {
    return std::tuple(a.first.ends_with('*'), b.first.size())
           < std::tuple(b.first.ends_with('*'), a.first.size());
  });
  return out;
}

std::uint32_t service_ttl_rules::of(std::string_view service) const noexcept {
  for (const auto& [rule, seconds] : rules_) {
    const std::string_view begin = rule;
    if (begin.ends_with('*')
            ? service.size() + 1 >= begin.size()
                  && same_letters(service.substr(0, begin.size() - 1),
                                  begin.substr(0, begin.size() - 1))
            : same_letters(service, begin))
      return seconds;
  }
  return 0;
}

result<std::shared_ptr<const dns::zone>>
make_dns_zone(std::vector<std::shared_ptr<const catalog>> catalogs,
              server_list servers, const dns_settings& settings) {
  std::vector<name> domains;
  for (const auto& text : {settings.domain, settings.other_domain}) {
    if (text.empty() && !domains.empty())
      continue;
    auto domain = name::parse(text);
    if (!domain || domain->is_root())
      return fail(errc::invalid_argument,
                  "'" + text + "' is not a valid domain name");
    domains.push_back(std::move(*domain));
  }
  return std::make_shared<consul_zone>(std::move(catalogs), std::move(servers),
                                       std::move(domains), settings);
}

} // namespace muster::consul
