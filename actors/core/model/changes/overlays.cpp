#include "actors/core/model/changes/overlays.hpp"

#include <algorithm>
#include <array>
#include <string>
#include <utility>

#include "actors/core/config/choose.hpp"
#include "actors/core/model/apollo/work.hpp"
#include "actors/core/model/config/overlay.hpp"
#include "actors/core/model/conflux/changes.hpp"
#include "actors/core/model/conflux/rules.hpp"
#include "actors/core/model/row_recorder.hpp"

namespace muster::model::changes {

namespace {
namespace overlaying {

namespace ap = pb::apollo;
namespace cx = pb::conflux;

/// For Apollo and Conflux, whose configs are all in partition 0.
using release_overlays = table<table_id{233}, Overlay>;
constexpr std::array announced{apollo::notice_table, releases::release_table};

std::string overlay_key(const ap::Place& place) {
  return encode("namespace") + apollo::key_of(place);
}
std::string overlay_key(const cx::Name& name) {
  return encode("config") + releases::key_of(name);
}

std::string base_of(const ap::Namespace& main) {
  return std::to_string(main.release());
}
std::string base_of(const cx::Config& config) {
  const auto* rule = releases::default_rule(config.rules());
  return std::to_string(config.id()) + ' '
         + std::to_string(rule != nullptr ? rule->version() : 0);
}

template <class Row>
std::optional<Overlay> applying_to(const state_reader& state,
                                   const std::string& key, const Row& row) {
  auto out = release_overlays::get(state, key);
  if (out && out->base() != base_of(row))
    out.reset();
  return out;
}

/// Returns whether clients can notice it.
template <class Row>
bool store(state_writer& state, const std::string& key,
           const std::optional<Row>& row, std::optional<Overlay> overlay) {
  if (row && overlay) {
    overlay->set_base(base_of(*row));
    release_overlays::put(state, key, *overlay);
    return true;
  }
  const bool has_applied = row && applying_to(state, key, *row);
  release_overlays::erase(state, key);
  return has_applied;
}

/// Caches take only one snapshot for each revision.
void report_config(const apply_step& step, config_key name, applied& out) {
  auto now = load_config(step.state, name);
  for (auto& event : out.events)
    if (auto* earlier = std::get_if<config_changed>(&event.what);
        earlier != nullptr && earlier->key == name) {
      earlier->now = std::move(now);
      earlier->content_changed = true;
      return;
    }
  step.tell(out, config_changed{std::move(now), std::move(name), true});
}

} // namespace overlaying
} // namespace

bool replaces_content(const part_list& parts) {
  return std::ranges::any_of(parts, [](const wire::Part& part) {
    return part.has_before() && part.has_after()
           && (part.name() == "content" || part.name() == "release"
               || part.name() == "content (default)");
  });
}

std::optional<Overlay> candidate_in(const state_reader& after,
                                    const wire::Target& target) {
  using namespace overlaying;
  Overlay out;
  if (target.api() == wire::Target::NACOS) {
    auto record = config_table::get(after, model::key_of(nacos_key(target)));
    if (!record)
      return std::nullopt;
    out.set_candidate(std::move(*record->mutable_content()));
    out.set_md5(record->md5());
    out.set_type(record->type());
    out.set_encrypted_data_key(record->encrypted_data_key());
    out.set_time_ms(record->modify_time_ms());
  } else if (target.api() == wire::Target::APOLLO) {
    const auto row = apollo_row(after, target);
    const auto release =
        row ? apollo::current_release(after, *row) : std::nullopt;
    if (!release)
      return std::nullopt;
    out.set_candidate(to_bytes(*release));
  } else {
    const auto row = conflux_row(after, target).value_or(cx::Config{});
    const auto* rule = releases::default_rule(row.rules());
    const auto version =
        rule != nullptr
            ? releases::with_content(after, row.id(), rule->version())
            : std::nullopt;
    if (!version)
      return std::nullopt;
    out.set_candidate(to_bytes(*version));
  }
  return out;
}

std::optional<Overlay> overlay_of(const state_reader& state,
                                  const wire::Target& target) {
  using namespace overlaying;
  if (target.api() == wire::Target::APOLLO) {
    const auto row = apollo_row(state, target);
    return row ? overlay_of(state, *row) : std::nullopt;
  }
  if (target.api() == wire::Target::CONFLUX) {
    const auto row = conflux_row(state, target);
    return row ? overlay_of(state, *row) : std::nullopt;
  }
  const auto name = to_config_key(nacos_key(target));
  const auto served = load_config(state, name);
  if (!served || served->grays.empty()
      || served->grays.back()->rule_type != config::rollout_rule)
    return std::nullopt;
  return overlay_table::get(state, model::key_of(name));
}

std::optional<Overlay> overlay_of(const state_reader& state,
                                  const pb::apollo::Namespace& main) {
  using namespace overlaying;
  return applying_to(state, overlay_key(main.place()), main);
}

std::optional<Overlay> overlay_of(const state_reader& state,
                                  const pb::conflux::Config& config) {
  using namespace overlaying;
  return applying_to(state, overlay_key(config.name()), config);
}

void serve_overlay(const apply_step& step, const wire::Target& target,
                   std::optional<Overlay> overlay, applied& out) {
  using namespace overlaying;
  if (target.api() == wire::Target::NACOS) {
    auto name = to_config_key(nacos_key(target));
    if (put_overlay(step, name, std::move(overlay)))
      report_config(step, std::move(name), out);
    return;
  }
  row_recorder rows{step.state, announced};
  if (target.api() == wire::Target::APOLLO) {
    const auto row = apollo_row(rows, target);
    const ap::Author nobody;
    apollo::work on{rows, step.time_ms, nobody};
    if (store(rows, overlay_key(apollo_place(target)), row, std::move(overlay))
        && row)
      apollo::announce(on, *row);
  } else {
    const auto name = conflux_name(target);
    const std::string nobody;
    releases::work on{rows, step.time_ms, step.index.value, nobody};
    if (store(rows, overlay_key(name), conflux_row(rows, target),
              std::move(overlay)))
      releases::announce_again(on, name);
  }
  rows.emit_events(step, out);
}

void erase_overlay(state_writer& state, const pb::conflux::Name& name) {
  overlaying::release_overlays::erase(state, overlaying::overlay_key(name));
}

} // namespace muster::model::changes
