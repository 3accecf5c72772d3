#include "actors/core/model/changes/served.hpp"

#include <utility>

namespace muster::model::changes {

std::string on_one_line(std::string_view text, std::string_view special) {
  std::string out;
  for (const char c : text) {
    if (c == '\\' || c == '\n' || c == '\r' || special.contains(c))
      out += '\\';
    out += c == '\n' ? 'n' : c;
    if (c == '\r')
      out.back() = 'r';
  }
  return out;
}

served_parts served_by(const state_reader& state, const wire::Target& target) {
  return api_of(target).served_by(state, target);
}

part_list differences(const served_parts& before, const served_parts& after) {
  std::map<std::string_view, wire::Part> all;
  for (const auto& [name, text] : before)
    if (const auto now = after.find(name);
        now == after.end() || now->second != text)
      all[name].set_before(text);
  for (const auto& [name, text] : after)
    if (all.contains(name) || !before.contains(name))
      all[name].set_after(text);
  part_list out;
  for (auto& [name, part] : all) {
    part.set_name(std::string(name));
    *out.Add() = std::move(part);
  }
  return out;
}

std::map<std::string, wire::Target> touched_by(const state_reader& before,
                                               const draft_state& after) {
  std::map<std::string, wire::Target> out;
  after.visit_changed([&](table_id table, std::string_view key) {
    for (const auto* api : config_apis())
      if (const auto target = api->target_of(before, after, table, key))
        out.try_emplace(target_key(*target), *target);
  });
  return out;
}

} // namespace muster::model::changes
