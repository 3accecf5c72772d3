#include "actors/core/model/policy/retries.hpp"

#include <array>
#include <string>

#include "actors/core/model/apollo/nacos/links.hpp"
#include "actors/core/model/apollo/nacos/mirror.hpp"
#include "actors/core/model/conflux/changes.hpp"
#include "actors/core/model/row_recorder.hpp"

namespace muster::model::policies {

void retry_refused(const apply_step& step, const wire::Scope& scope,
                   applied& out) {
  // As `watched_tables`, a snapshot would report these twice.
  static constexpr std::array borrowed{apollo_nacos_domain::progress_table,
                                       apollo_nacos_domain::link_events_table,
                                       releases::maintenance_table};
  row_recorder rows{step.state, borrowed};
  const pb::apollo::Author no_author;
  const std::string no_actor;
  apollo::work in_apollo{rows, step.time_ms, no_author};
  releases::work in_conflux{rows, step.time_ms, step.index.value, no_actor};
  if (scope.api() == wire::Scope::NACOS) {
    apollo::copy_again(in_apollo, scope.name());
    releases::mirror_refused_again(in_conflux, scope.name());
  } else if (scope.api() == wire::Scope::APOLLO) {
    apollo::follow_refused_again(in_apollo,
                                 apollo::place_of(scope.env(), scope.name()));
  }
  rows.emit_events(step, out);
}

} // namespace muster::model::policies
