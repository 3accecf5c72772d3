#include <optional>
#include <string_view>
#include <utility>

#include "actors/core/model/config/domain.hpp"
#include "actors/core/model/config/overlay.hpp"
#include "actors/core/model/config/records.hpp"
#include "actors/core/model/row_differences.hpp"

/// Finds the configs that changed when a snapshot replaced commands.
namespace muster::model {

namespace {

bool same_formal(const std::string& was, const std::string& is) {
  return config_table::parse(was).content()
         == config_table::parse(is).content();
}

config_changed config_event(const state_reader& after, config_key key,
                            bool created = false, bool removed = false) {
  auto now = load_config(after, key);
  return {std::move(now), std::move(key), true, created, removed};
}

} // namespace

void config_domain::differences(const state_reader& before,
                                const state_reader& after,
                                const change_sink& notify) {
  visit_row_differences(
      before, after, table_id::config,
      [&](std::string_view key, const auto* was, const auto* is) {
        // Each write of an overlay also writes the formal record.
        const bool has_same_overlay = before.get(overlay_table::id, key)
                                      == after.get(overlay_table::id, key);
        auto change = config_event(after, take_config_key(key), !was, !is);
        // Caches on other nodes also need to know of a new type or time.
        change.content_changed =
            !was || !is || !same_formal(*was, *is) || !has_same_overlay;
        notify(std::move(change));
      });
  std::optional<config_key> told;
  visit_row_differences(
      before, after, table_id::gray,
      [&](std::string_view key, const auto* was, const auto* is) {
        const auto config = take_config_key(key);
        if (told == config)
          return;
        auto change = config_event(after, config);
        change.content_changed =
            !was || !is
            || !same_delivery(gray_table::parse(*was), gray_table::parse(*is));
        if (change.content_changed)
          told = config;
        notify(std::move(change));
      });
}

} // namespace muster::model
