#include "protocols/apis/bridge/rules/instances.hpp"

#include <algorithm>

#include "actors/core/base/md5.hpp"
#include "actors/core/catalog/check_warnings.hpp"
#include "actors/core/catalog/mapping.hpp"
#include "actors/core/catalog/names.hpp"
#include "actors/core/cluster/members.hpp"
#include "actors/core/model/table.hpp"
#include "actors/core/naming/bridged.hpp"

namespace muster::bridge {

namespace {

void add_original(instance_map& originals, const instance& listed) {
  if (is_copy(listed))
    return;
  const auto [known, is_new] = originals.emplace(address_of(listed), listed);
  if (!is_new && is_serving(listed) && !is_serving(known->second))
    known->second = listed;
}

} // namespace

address address_of(const instance& registered) {
  return {std::string(registered.ip), registered.port};
}

std::string source_of(std::string_view bridge_id) {
  return std::string(naming::bridge_source_prefix).append(bridge_id);
}

bool is_copy(const instance& listed) {
  return std::ranges::any_of(listed.metadata, [](const auto& entry) {
    return entry.first == export_mark_key || catalog::marks_copy(entry.first)
           || (entry.first == import_mark_key
               && entry.second.starts_with(naming::bridge_source_prefix));
  });
}

bool is_exported_by(const instance& listed, std::string_view bridge_id) {
  const auto mark = listed.metadata.get(export_mark_key);
  return mark.substr(0, mark.find(':')) == bridge_id;
}

bool is_serving(const instance& listed) {
  return listed.healthy && listed.enabled && listed.weight > 0;
}

std::string digest_of(const instance& listed) {
  auto fields = key_codec::encode(
      std::string_view(listed.ip), std::uint64_t{listed.port},
      std::string_view(listed.cluster), std::to_string(listed.weight),
      std::uint64_t{listed.healthy}, std::uint64_t{listed.enabled});
  for (const auto& [key, value] : listed.metadata)
    fields += key_codec::encode(key, value);
  return plain_md5_hex(fields).substr(0, 12);
}

instance as_import(instance original, std::string_view bridge_id) {
  original.metadata.set(import_mark_key, source_of(bridge_id));
  return original;
}

instance as_export(instance original, std::string_view bridge_id) {
  original.metadata.set(export_mark_key,
                        std::string(bridge_id) + ':' + digest_of(original));
  return original;
}

bool is_current(const instance& listed, const instance& exported) {
  return listed.metadata.get(export_mark_key)
             == exported.metadata.get(export_mark_key)
         && is_serving(listed) == is_serving(exported);
}

instance_map originals_in(const instance_list& listed) {
  instance_map originals;
  for (const auto& candidate : listed)
    add_original(originals, candidate);
  return originals;
}

instance_map originals_in(const naming::service_view& view,
                          const catalog::table_snapshot_ptr& checks) {
  const catalog::check_warnings warnings(checks, view);
  instance_map originals;
  for (const auto& host : view.hosts) {
    if (host->source == naming::instance_source::catalog_lapsed
        || is_copy(*host->registered))
      continue;
    // An operator who edits a copy stores its marks in the override, which then
    // applies to the client that moves here.
    auto original = *host->shown;
    if (is_copy(original)) {
      std::vector<naming::metadata_map::value_type> entries;
      for (const auto& entry : original.metadata)
        if (entry.first != import_mark_key
            && entry.first != catalog::status_key)
          entries.push_back(entry);
      original.metadata = naming::metadata_map::from(std::move(entries));
    }
    if (warnings.contains(host))
      original.metadata.set(catalog::status_key, catalog::warning_status);
    add_original(originals, original);
  }
  return originals;
}

std::string text_of(const service_key& key) {
  return key.space + '/' + key.group + '/' + key.service;
}

std::string text_of(const address& where) {
  return cluster::address_text(where.first, where.second);
}

} // namespace muster::bridge
