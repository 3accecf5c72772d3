#include "protocols/apis/k8s/client/object.hpp"

#include <algorithm>

namespace muster::k8s {

const json::value& value_at(const json::value& in, field_path path) {
  static const json::value absent;
  const auto* at = &in;
  for (const auto name : path) {
    const auto* members = at->if_object();
    at = members != nullptr ? members->if_contains(name) : nullptr;
    if (at == nullptr)
      return absent;
  }
  return *at;
}

std::string_view text_at(const json::value& in, field_path path) {
  const auto* text = value_at(in, path).if_string();
  return text != nullptr ? std::string_view(*text) : std::string_view();
}

std::span<const json::value> items_at(const json::value& in, field_path path) {
  const auto* items = value_at(in, path).if_array();
  if (items == nullptr)
    return {};
  return {items->data(), items->size()};
}

std::int64_t number_at(const json::value& in, field_path path) {
  const auto* number = value_at(in, path).if_int64();
  return number != nullptr ? *number : 0;
}

bool flag_at(const json::value& in, field_path path, bool fallback) {
  const auto* flag = value_at(in, path).if_bool();
  return flag != nullptr ? *flag : fallback;
}

label_map texts_at(const json::value& in, field_path path) {
  label_map out;
  if (const auto* members = value_at(in, path).if_object())
    for (const auto& one : *members)
      out.emplace(one.key(), text_at(one.value(), {}));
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
    return std::ranges::equal(items_at(object, {}), items_at(patch, {}),
                              &satisfies);
  return object == patch;
}

} // namespace muster::k8s
