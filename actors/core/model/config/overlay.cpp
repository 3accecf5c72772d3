#include "actors/core/model/config/overlay.hpp"

#include "actors/core/model/config/records.hpp"

namespace muster::model {

std::uint32_t count_grays_and_overlay(const state_reader& state,
                                      std::string_view config) {
  return count_grays(state, config)
         + (state.get(overlay_table::id, config) ? 1U : 0U);
}

bool put_overlay(const apply_step& step, const config_key& name,
                 std::optional<pb::rollouts::Overlay> overlay) {
  const auto key = key_of(name);
  const auto stored = step.state.get(overlay_table::id, key);
  if (!stored && !overlay)
    return false;
  auto formal = config_table::get(step.state, key);
  if (formal && overlay) {
    overlay->set_base(overlay_base(*to_version(pb::ConfigRecord(*formal))));
    if (stored == to_bytes(*overlay))
      return false;
    overlay_table::put(step.state, key, *overlay);
  } else {
    overlay_table::erase(step.state, key);
  }
  if (!formal)
    return stored.has_value();
  formal->set_gray_count(count_grays_and_overlay(step.state, key));
  formal->set_revision(step.index.value);
  config_table::put(step.state, key, *formal, formal);
  return true;
}

} // namespace muster::model
