#include "protocols/apis/bridge/rules/instances.hpp"

#include <algorithm>

#include "actors/core/base/md5.hpp"
#include "actors/core/catalog/mapping.hpp"
#include "actors/core/catalog/names.hpp"
#include "actors/core/cluster/members.hpp"
#include "actors/core/model/table.hpp"
#include "actors/core/naming/bridged.hpp"

namespace muster::bridge {

address address_of(const instance& registered) {
  return {std::string(registered.ip), registered.port,
          std::string(registered.metadata.get(id_key))};
}

const instance* find_same(const instance_map& instances, const address& where) {
  if (const auto exact = instances.find(where); exact != instances.end())
    return &exact->second;
  const auto first = instances.lower_bound({where.host, where.port});
  const bool is_same = first != instances.end()
                       && first->first.host == where.host
                       && first->first.port == where.port
                       && (where.id.empty() || first->first.id.empty());
  return is_same ? &first->second : nullptr;
}

std::string source_of(std::string_view bridge_id) {
  return std::string(naming::bridge_source_prefix).append(bridge_id);
}

bool is_copy(const instance& listed) {
  return std::ranges::any_of(listed.metadata, [](const auto& entry) {
    return entry.first == export_mark_key
           || (entry.first == import_mark_key
               && entry.second.starts_with(naming::bridge_source_prefix));
  });
}

bool is_from_sync_tool(const instance& listed) {
  return std::ranges::any_of(listed.metadata, [](const auto& entry) {
    return catalog::marks_copy(entry.first);
  });
}

bool is_drained(const naming::hosted_instance& hosted) {
  return hosted.shown->metadata.contains(drain_mark_key);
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

void add_original(instance_map& originals, const instance& listed) {
  if (is_copy(listed))
    return;
  const auto [known, is_new] = originals.emplace(address_of(listed), listed);
  if (!is_new && is_serving(listed) && !is_serving(known->second))
    known->second = listed;
}

instance_map originals_in(const instance_list& listed) {
  instance_map originals;
  for (const auto& candidate : listed)
    add_original(originals, candidate);
  return originals;
}

void add_original(instance_map& originals,
                  const naming::hosted_instance& hosted) {
  if (hosted.source == naming::instance_source::catalog_lapsed
      || is_copy(*hosted.registered) || is_from_sync_tool(*hosted.registered))
    return;
  auto original = *hosted.shown;
  if (is_drained(hosted) && hosted.keep_seconds == 0)
    original.enabled = hosted.registered->enabled;
  // An operator who edits a copy stores its marks in the override, which then
  // applies to the client that moves here.
  if (const bool has_marks = is_copy(original);
      has_marks || is_drained(hosted)) {
    std::vector<naming::metadata_map::value_type> entries;
    for (const auto& entry : original.metadata)
      if (entry.first != drain_mark_key
          && (!has_marks
              || (entry.first != import_mark_key
                  && entry.first != catalog::status_key)))
        entries.push_back(entry);
    original.metadata = naming::metadata_map::from(std::move(entries));
  }
  add_original(originals, original);
}

instance_map originals_in(const naming::service_view& view) {
  instance_map originals;
  for (const auto& hosted : view.hosts)
    add_original(originals, *hosted);
  return originals;
}

service_key key_in_catalog(std::string_view name) {
  const auto key = catalog::parse_catalog_name(name);
  return {std::string(key.space), std::string(key.group),
          std::string(key.name)};
}

std::string text_of(const service_key& key) {
  return key.space + '/' + key.group + '/' + key.service;
}

std::string text_of(const address& where) {
  return cluster::address_text(where.host, where.port);
}

} // namespace muster::bridge
