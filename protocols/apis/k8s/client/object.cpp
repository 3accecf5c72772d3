#include "protocols/apis/k8s/client/object.hpp"

#include <algorithm>

namespace muster::k8s {

label_map texts_at(const json::value& in, const field_path& path) {
  label_map out;
  for (const auto& member : object_at(in, path))
    out.emplace(member.key(), text_at(member.value()));
  return out;
}

std::string_view label_of(const label_map& labels, std::string_view key) {
  const auto found = labels.find(key);
  return found != labels.end() ? std::string_view(found->second)
                               : std::string_view();
}

std::string id_of(const json::value& object) {
  std::string out(text_at(object, {"metadata", "namespace"}));
  if (!out.empty())
    out += '/';
  return out.append(text_at(object, {"metadata", "name"}));
}

std::string_view namespace_in(std::string_view id) {
  return id.substr(0, id.find('/'));
}

std::string_view name_in(std::string_view id) {
  return id.substr(id.find('/') + 1);
}

bool satisfies(const json::value& object, const json::value& patch) {
  if (const auto* members = patch.if_object())
    return std::ranges::all_of(*members, [&](const json::key_value_pair& one) {
      return satisfies(value_at(object, {one.key()}), one.value());
    });
  if (patch.is_array())
    return std::ranges::equal(items_at(object), items_at(patch), &satisfies);
  return object == patch;
}

} // namespace muster::k8s
