#include "actors/core/model/ai/domain.hpp"

#include "actors/core/model/ai/mcp_index.hpp"

namespace muster::model {

result<void> ai_domain::check(const pb::McpIndexBuild& /*command*/) {
  return {};
}

applied ai_domain::apply(const apply_step& step,
                         const pb::McpIndexBuild& /*command*/) {
  ai::build_mcp_index(step.state);
  return step.done(0, false);
}

void ai_domain::query(const state_reader& state, const pb::McpIdsRead& what,
                      pb::McpIds& answer) {
  answer.set_is_complete(ai::is_mcp_index_complete(state));
  if (!answer.is_complete())
    return;
  for (const auto& id : ai::mcp_ids_named(state, what.space(), what.name()))
    answer.add_ids(id);
}

} // namespace muster::model
