#include "actors/core/model/apollo/followed.hpp"

#include <optional>
#include <string>
#include <utility>

#include "actors/core/base/error_reason.hpp"
#include "actors/core/model/apollo/tables.hpp"
#include "actors/core/model/draft_state.hpp"

namespace muster::model::apollo {

std::optional<std::string> refusal_for(const followed_entries& followed,
                                       std::string_view env,
                                       const pb::apollo::Place& place) {
  return followed.refusal_of_release(
      env, lower(place.app() + '/' + place.cluster() + '/' + place.name()));
}

applied
unless_followed(const apply_step& step, const pb::apollo::Author& author,
                const std::function<applied(const apply_step&)>& change) {
  const followed_entries followed(step.state);
  if (author.is_bridge() || followed.empty())
    return change(step);
  draft_state draft(step.state);
  auto out = change({step.time_ms, step.partition, step.index, draft});
  std::optional<std::string> refusal;
  draft.visit_changed([&](table_id table, std::string_view key) {
    const auto before = table == namespaces::id && !refusal
                            ? namespaces::get(step.state, key)
                            : std::nullopt;
    if (!before || !before->parent_cluster().empty())
      return;
    const auto after = namespaces::get(draft, key);
    const auto& place = before->place();
    if (!after || after->release() != before->release())
      refusal = refusal_for(followed, place.env(), place);
  });
  if (refusal)
    return step.refuse(errc::failed_precondition, std::move(*refusal),
                       error_reason::config_managed_elsewhere);
  draft.write_to(step.state);
  return out;
}

} // namespace muster::model::apollo
