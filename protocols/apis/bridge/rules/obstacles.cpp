#include "protocols/apis/bridge/rules/obstacles.hpp"

#include "protocols/apis/bridge/rules/nacos_format.hpp"

namespace muster::bridge {

namespace {

constexpr std::size_t nacos_metadata_max = 1'024;

} // namespace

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

std::vector<std::string> obstacles_to_copying(const instance_list& remote,
                                              const instance_map& muster,
                                              const wire::Bridge& bridge) {
  std::vector<std::string> findings;
  auto originals = originals_in(remote);
  originals.insert(muster.begin(), muster.end());
  for (const auto& listed : remote)
    if (is_copy(listed) && !is_exported_by(listed, bridge.id()))
      findings.push_back(
          text_of(address_of(listed))
          + " is not copied, because it is another bridge's copy");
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
