#include "protocols/apis/bridge/rules/verification.hpp"

#include <algorithm>
#include <cmath>
#include <map>
#include <set>

#include "actors/core/catalog/mapping.hpp"
#include "actors/core/catalog/names.hpp"
#include "protocols/apis/bridge/rules/nacos_format.hpp"

namespace muster::bridge {

namespace {

constexpr std::size_t nacos_metadata_max = 1'024;
constexpr const char* omitted_without_port =
    " has no port, so Muster's Consul API omits it";

/// It leaves out the copies of other bridges and tools, which never cross.
instance_map serving_in(const instance_list& listed, const std::string& id) {
  instance_map serving;
  for (const auto& candidate : listed)
    if (is_serving(candidate)
        && (!is_copy(candidate) || is_exported_by(candidate, id)
            || candidate.metadata.get(import_mark_key) == source_of(id)))
      serving.emplace(address_of(candidate), candidate);
  return serving;
}

/// A copy has all metadata of its original, and may have more.
bool has_metadata_of(const instance& copy, const instance& original) {
  for (const auto& [key, value] : original.metadata) {
    const auto copied = copy.metadata.get(key);
    if (key == catalog::tags_key) {
      const auto tags = catalog::read_tags(copied);
      for (const auto& tag : catalog::read_tags(value))
        if (std::ranges::count(tags, tag) == 0)
          return false;
    } else if (copied != value && !key.starts_with("preserved.")
               && key != import_mark_key) {
      return false;
    }
  }
  return true;
}

std::string describe_use(const char* side, const service_lists& lists,
                         const address& where) {
  const bool is_protected =
      std::ranges::any_of(lists.registered, [&where](const instance& listed) {
        return !listed.healthy && address_of(listed) == where;
      });
  return std::string("only ") + side + " clients use " + text_of(where)
         + (is_protected ? ", which is unhealthy; check the service's "
                           "protection threshold"
                         : "");
}

/// For Consul's clients, a copy also has the checks of a node at its address.
void apply_checks(const catalog::service& in_catalog, instance_list& served) {
  std::map<address, std::set<pb::CheckRecord::Status>> states;
  for (const auto& listed : in_catalog.instances)
    states[{std::string(catalog::ip_of(listed)),
            static_cast<std::uint16_t>(listed.what->port())}]
        .insert(catalog::status_of(listed));
  for (auto& candidate : served) {
    const auto found = states.find(address_of(candidate));
    if (found == states.end()
        || found->second.contains(pb::CheckRecord::PASSING))
      continue;
    if (found->second.contains(pb::CheckRecord::WARNING))
      candidate.metadata.set(catalog::status_key, catalog::warning_status);
    else
      candidate.healthy = false;
  }
}

} // namespace

service_lists lists_of(const naming::service_view& view,
                       const catalog::service* in_catalog,
                       const wire::Bridge& bridge) {
  service_lists lists;
  for (const auto& host : view.hosts)
    lists.registered.push_back(*host->shown);
  const auto chosen = naming::select(view, {});
  // Consul's API does not apply the threshold.
  const bool is_protected = chosen.protect && bridge.system() != wire::CONSUL;
  for (const auto& host : chosen.hosts)
    lists.served.emplace_back(*host->shown).healthy |= is_protected;
  if (in_catalog != nullptr)
    apply_checks(*in_catalog, lists.served);
  return lists;
}

reason_map differing_betas(const digest_map& remote, const digest_map& muster) {
  reason_map findings;
  for (const auto& [key, digest] : remote)
    if (!muster.contains(key))
      findings[key] = "only the old system has a beta release of it";
    else if (muster.at(key) != digest)
      findings[key] = "its beta releases differ";
  for (const auto& [key, digest] : muster)
    if (!remote.contains(key))
      findings[key] = "only Muster has a beta release of it";
  return findings;
}

std::vector<std::string> differences_between(const service_lists& remote,
                                             const service_lists& muster,
                                             const wire::Bridge& bridge) {
  std::vector<std::string> findings;
  auto own = serving_in(muster.served, bridge.id());
  for (const auto& [where, theirs] : serving_in(remote.served, bridge.id())) {
    const auto found = own.extract(where);
    if (!found) {
      findings.push_back(describe_use("the old system's", remote, where));
      continue;
    }
    const auto& ours = found.mapped();
    const bool is_consul = bridge.system() == wire::CONSUL;
    if (is_consul && theirs.port == 0)
      findings.push_back(where.first + omitted_without_port);
    const double weight =
        is_consul ? catalog::weight_in_catalog(ours) : ours.weight;
    if (std::abs(weight - theirs.weight) > 0.01)
      findings.push_back("the weights of " + text_of(where) + " differ");
    if (!is_consul && ours.cluster != theirs.cluster)
      findings.push_back("the clusters of " + text_of(where) + " differ");
    if (is_consul && catalog::has_warning(ours) != catalog::has_warning(theirs))
      findings.push_back("only one side has a warning for " + text_of(where));
    else if (!(is_copy(theirs) ? has_metadata_of(theirs, ours)
                               : has_metadata_of(ours, theirs)))
      findings.push_back("the metadata of " + text_of(where) + " differs");
  }
  for (const auto& [where, ours] : own)
    findings.push_back(describe_use("Muster's", muster, where));
  return findings;
}

std::vector<std::string> obstacles_to_copying(const instance_list& remote,
                                              const instance_map& muster,
                                              const wire::Bridge& bridge) {
  std::vector<std::string> findings;
  auto originals = originals_in(remote);
  originals.insert(muster.begin(), muster.end());
  for (const auto& listed : remote)
    if (is_copy(listed))
      findings.push_back(text_of(address_of(listed))
                         + " is not copied, because it is another tool's copy");
    else if (listed.port == 0 && bridge.system() == wire::CONSUL)
      findings.push_back(std::string(listed.ip) + omitted_without_port);
  if (bridge.system() == wire::NACOS)
    for (const auto& [where, original] : originals)
      if (nacos_format::metadata_size(as_export(original, bridge.id()))
          > nacos_metadata_max)
        findings.push_back("Nacos may refuse a copy of " + text_of(where)
                           + ", because its metadata would exceed 1024 "
                             "characters");
  return findings;
}

} // namespace muster::bridge
