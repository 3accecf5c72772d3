#include "actors/core/model/changes/actions.hpp"

#include <utility>

#include "actors/core/model/changes/tables.hpp"
#include "actors/core/model/check.hpp"

namespace muster::model::changes {

result<void> check_action(const pb::Command& action) {
  for (const auto* api : config_apis())
    if (api->can_hold(action))
      return check_command(action);
  return fail(errc::invalid_argument,
              "a change request cannot hold this command");
}

std::string gray_of(const pb::Command& action) {
  return action.has_gray_publish() ? action.gray_publish().name()
                                   : action.gray_remove().name();
}

applied run_action(const apply_step& step, const pb::Command& action) {
  for (const auto* api : config_apis())
    if (auto done = api->run(step, action))
      return std::move(*done);
  return step.refuse(errc::invalid_argument,
                     "the change request holds no command");
}

bool rehearse_write(const apply_step& step, const wire::Change& row) {
  if (is_proposal(row))
    return api_of(row.target()).rehearse(step, row);
  const auto details = details_table::get(step.state, change_key(row.id()));
  pb::Command action;
  return details && action.ParseFromString(details->action())
         && run_action(step, action).result.code == errc::ok;
}

} // namespace muster::model::changes
