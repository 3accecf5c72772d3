#include "protocols/apis/xds/mapping/hosts.hpp"

#include <algorithm>
#include <compare>
#include <map>
#include <set>
#include <tuple>
#include <unordered_map>

#include "actors/core/base/ascii.hpp"
#include "protocols/apis/xds/mapping/service_entry.hpp"
#include "protocols/apis/xds/rules/names.hpp"

namespace muster::xds {

namespace {
namespace hosts {

constexpr std::size_t namesakes_max = 16;
/// A namespace, a domain suffix of three labels, and a group.
constexpr std::size_t trailing_labels_max = 5;

enum class index_use : std::uint8_t { store, search };

/// A better kind wins regardless of age.
enum class kind : std::uint8_t {
  full,
  /// It reads like the full host of another group or namespace.
  misleading,
  abbreviated,
  /// The name alone, for a service outside the default group.
  without_group,
};

/// The least one wins.
struct precedence {
  kind what = kind::full;
  std::uint64_t since = 0;
  bool is_derived = false; ///< it is not the service's own name
  bool has_capitals = false;
  auto operator<=>(const precedence&) const = default;
};

struct claim {
  std::string domain;
  precedence rank;
};

/// Only services at home have short names, so that the requests for a missing
/// service never reach its namesake in another namespace.
std::vector<claim> claims_of(const service_resources& service,
                             std::string_view home,
                             std::string_view domain_suffix) {
  const auto& key = service.key;
  const bool is_default = key.group == default_group;
  const bool imitates_default =
      !is_default
      && (ascii::equal_ignoring_case(key.group, default_group)
          || ascii::equal_ignoring_case(key.group, "default-group"));
  const bool has_capitals = ascii::lower(key.service) != key.service
                            || ascii::lower(key.space) != key.space;
  std::vector<claim> out;
  const auto add = [&](std::string_view host, kind what, bool is_derived) {
    if (ascii::is_made_of(host, "-._"))
      out.push_back({ascii::lower(host),
                     {what, service.since, is_derived, has_capitals}});
  };
  for (const bool with_dash : {false, true}) {
    if (with_dash && !is_default)
      break;
    const auto host = full_host(key, with_dash);
    const auto what = imitates_default ? kind::misleading : kind::full;
    add(host + "." + std::string(domain_suffix), what, true);
    add(host,
        ascii::equal_ignoring_case(key.space, domain_suffix) ? kind::misleading
                                                             : what,
        true);
    if (key.space == home && !imitates_default)
      add(host.substr(0, host.rfind('.')), kind::abbreviated, true);
  }
  if (key.space == home)
    add(key.service, is_default ? kind::abbreviated : kind::without_group,
        false);
  for (const auto& host : platform_hosts(key))
    add(host, kind::abbreviated, true);
  return out;
}

/// Whether clients of other namespaces can use `domain` for the service.
bool is_global_host(const service_resources& service, const std::string& domain,
                    std::string_view domain_suffix) {
  const auto claims = claims_of(service, {}, domain_suffix);
  return std::ranges::count(claims, domain, &claim::domain) != 0;
}

/// Services can clash only if one searches for a key that the other stores.
std::vector<std::uint64_t> index_keys_of(const service_key& key,
                                         index_use use) {
  const auto hash = [](const std::string& space, const std::string& name) {
    auto text = ascii::lower(space + '/' + name);
    std::ranges::replace(text, '_', '-');
    return stable_hash(text);
  };
  auto host = key.service + '.' + key.group;
  const auto own = hash(key.space, host);
  std::vector out{hash(key.space, key.service), own};
  if (const auto meant = parse_platform_host(key.service))
    out.push_back(hash(meant->space, meant->service));
  // A name with dots can read like another service's full host. Such keys are
  // stored inverted, so that names with a common prefix do not find each other.
  if (use == index_use::search)
    out.push_back(~own);
  for (std::size_t labels = 0;
       labels < trailing_labels_max && std::ranges::count(host, '.') > 1;
       ++labels) {
    const auto dot = host.rfind('.');
    const auto space = host.substr(dot + 1);
    host.resize(dot);
    const auto imitated = hash(space, host);
    out.push_back(use == index_use::search ? imitated : ~imitated);
  }
  return out;
}

/// The service that gets the ServiceEntry in place of this one, or null. Of two
/// that are equally old, the one without underscores wins.
const service_resources*
istio_rival(const service_resources& service,
            std::span<const service_resources* const> others) {
  const auto rank = [](const service_resources& one) {
    return std::tuple(
        one.since, std::ranges::count(full_host(one.key, true), '_'), one.name);
  };
  for (const auto* other : others)
    if (service.view && other->view && rank(*other) < rank(service)
        && service_entry_name(service.key) == service_entry_name(other->key))
      return other;
  return nullptr;
}

} // namespace hosts
} // namespace

std::vector<std::vector<std::string>>
assign_hosts(std::span<const service_resources* const> services,
             std::string_view home, std::string_view domain_suffix) {
  struct holder {
    const hosts::claim* best;
    bool is_tied = false;
  };
  std::vector<std::vector<hosts::claim>> claims;
  claims.reserve(services.size());
  std::unordered_map<std::string_view, holder> holders;
  for (const auto* service : services)
    for (const auto& one :
         claims.emplace_back(hosts::claims_of(*service, home, domain_suffix))) {
      const auto [at, is_new] = holders.try_emplace(one.domain, holder{&one});
      if (is_new)
        continue;
      if (one.rank < at->second.best->rank)
        at->second = {&one};
      else if (one.rank == at->second.best->rank)
        at->second.is_tied = one.rank.what == hosts::kind::without_group;
    }
  std::vector<std::vector<std::string>> out(services.size());
  for (std::size_t i = 0; i < claims.size(); ++i)
    for (const auto& one : claims[i])
      // A 404 is better than a guess that sends requests to another team.
      if (const auto& [best, is_tied] = holders.at(one.domain);
          best == &one && !is_tied)
        out[i].push_back(one.domain);
  return out;
}

void namesake_index::add(const service_resources& service) {
  for (const auto key :
       hosts::index_keys_of(service.key, hosts::index_use::store))
    names_.emplace(key, service.name);
}

void namesake_index::remove(const service_resources& service) {
  for (const auto key :
       hosts::index_keys_of(service.key, hosts::index_use::store))
    names_.erase({key, service.name});
}

std::vector<std::string>
namesake_index::namesakes_of(const service_resources& service) const {
  std::vector<std::string> out;
  for (const auto key :
       hosts::index_keys_of(service.key, hosts::index_use::search)) {
    const auto limit = out.size() + hosts::namesakes_max;
    for (auto at = names_.lower_bound({key, {}});
         at != names_.end() && at->first == key && out.size() < limit; ++at)
      if (at->second != service.name
          && std::ranges::count(out, at->second) == 0)
        out.push_back(at->second);
  }
  return out;
}

void settle_clashes(service_resources& service,
                    std::span<const service_resources* const> others,
                    const mapping_settings& settings, bool serves_istio,
                    std::vector<std::string>& problems,
                    std::vector<std::string>& notes) {
  const auto* const in_istio = hosts::istio_rival(service, others);
  service.yields_service_entry = in_istio != nullptr;
  if (in_istio != nullptr && serves_istio)
    problems.push_back("Istio does not get this service, because "
                       + in_istio->name
                       + " has the same host name there; rename one of them");

  const auto& suffix = settings.domain_suffix;
  std::map<std::string, std::pair<hosts::precedence, std::string>> best;
  std::set<std::pair<std::string, hosts::precedence>> tied;
  for (const auto* other : others)
    for (auto& one : hosts::claims_of(*other, other->key.space, suffix)) {
      // No client sees the short hosts of two namespaces.
      if (other->key.space != service.key.space
          && !hosts::is_global_host(*other, one.domain, suffix)
          && !hosts::is_global_host(service, one.domain, suffix))
        continue;
      const std::pair rival(one.rank, other->name);
      const auto [at, is_new] = best.try_emplace(one.domain, rival);
      if (!is_new && rival.first == at->second.first)
        tied.emplace(one.domain, one.rank);
      at->second = std::min(at->second, rival);
    }
  // The shortest host is the one that people use.
  const decltype(best)::value_type* lost = nullptr;
  for (const auto& own : hosts::claims_of(service, service.key.space, suffix)) {
    const auto found = best.find(own.domain);
    if (found == best.end())
      continue;
    const auto& [rank, name] = found->second;
    const bool is_shared = own.rank.what == hosts::kind::without_group;
    if (is_shared && rank.what == own.rank.what && rank <= own.rank
        && (rank == own.rank || tied.contains({own.domain, rank})))
      notes.push_back("the host " + own.domain + " leads nowhere, because "
                      + name + " has it too; add the group to the host");
    // A name without its group yields to a better kind. That takes traffic only
    // from a service that was there first.
    else if (std::pair(own.rank, service.name) > found->second
             && (!is_shared || rank.what == own.rank.what
                 || own.rank.since < rank.since)
             && (!lost || own.domain.size() < lost->first.size()))
      lost = &*found;
    else if (is_shared && rank < own.rank && rank.since == own.rank.since)
      notes.push_back("the host " + own.domain + " leads to " + name
                      + "; add the group to the host");
  }
  if (lost)
    problems.push_back("the host " + lost->first + " leads to "
                       + lost->second.second + "; rename one of the services");
}

} // namespace muster::xds
