#include "actors/core/catalog/watched_rows.hpp"

#include "actors/core/model/catalog/tables.hpp"
#include "muster/query.pb.h"

namespace muster::catalog {

namespace {

constexpr char of_key = 'k';
constexpr char of_front = 'f';
constexpr char of_group = 'g';
constexpr char of_session = 's';

std::string named(char kind, std::string_view what) {
  return kind + std::string(what);
}

} // namespace

std::string name_of_key(std::string_view key) {
  return named(of_key, key);
}

std::string name_below(std::string_view prefix) {
  return named(of_front, prefix);
}

std::string name_of_group(std::string_view group) {
  return named(of_group, group);
}

std::string name_of_session(std::string_view id) {
  return named(of_session, id);
}

void watched_rows::add(std::string_view name) {
  if (name.starts_with(of_front))
    front_sizes_.insert(name.size() - 1);
}

void watched_rows::visit(
    const pb::Rows& changed,
    const std::function<void(const std::string& name)>& notify) const {
  for (const auto& row : changed.rows()) {
    const auto& key = row.key().key();
    switch (row.key().table()) {
    case static_cast<std::uint32_t>(model::catalog::kv_table::id):
      notify(name_of_key(key));
      for (const auto size : front_sizes_) {
        if (size > key.size())
          break;
        notify(name_below(std::string_view(key).substr(0, size)));
      }
      break;
    case static_cast<std::uint32_t>(model::catalog::session_table::id):
      notify(name_of_session(key));
      break;
    case static_cast<std::uint32_t>(model::catalog::index_table::id):
      notify(name_of_group(key));
      break;
    default: // reported through its group's newest change
      break;
    }
  }
}

} // namespace muster::catalog
