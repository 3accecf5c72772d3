#include "actors/core/model/changes/overlays.hpp"

#include <algorithm>

#include "actors/core/model/table.hpp"

namespace muster::model::changes {

namespace {

using release_overlays = table<table_id{233}, Overlay>;

} // namespace

bool replaces_content(const part_list& parts) {
  return std::ranges::any_of(parts, [](const wire::Part& part) {
    return part.has_before() && part.has_after()
           && (part.name() == "content" || part.name() == "release"
               || part.name() == "content (default)");
  });
}

std::optional<Overlay> stored_overlay(const state_reader& state,
                                      const std::string& key,
                                      const std::string& base) {
  auto out = release_overlays::get(state, key);
  if (out && out->base() != base)
    out.reset();
  return out;
}

bool store_overlay(state_writer& state, const std::string& key,
                   const std::optional<std::string>& base,
                   std::optional<Overlay> overlay) {
  if (base && overlay) {
    overlay->set_base(*base);
    release_overlays::put(state, key, *overlay);
    return true;
  }
  const bool has_applied = base && stored_overlay(state, key, *base);
  release_overlays::erase(state, key);
  return has_applied;
}

} // namespace muster::model::changes
