#include "protocols/apis/changes/change_views.hpp"

#include <algorithm>

#include "actors/core/base/utc_text.hpp"
#include "actors/core/model/changes/targets.hpp"
#include "actors/core/model/policy/rules.hpp"

namespace muster::changes {

using pb::changes::Change;

void add_scope(common::json_out& out, const pb::policies::Scope& scope) {
  out.member("api", model::policies::api_name(scope))
      .member("scope", model::policies::scope_name(scope));
}

void add_change(common::json_out& out, const Change& row) {
  const auto& steps = row.history();
  out.member("state", model::changes::state_name(row));
  add_scope(out, model::changes::scope_of(row.target()));
  out.member("config", model::changes::path_of(row.target()))
      .member("author", row.author())
      .member("note", steps.empty() ? "" : steps.begin()->comment())
      .member("created", rfc3339_seconds(row.created_ms()))
      .member("approverRole", row.rule().role())
      .member("approvals", model::changes::count_approvals(row))
      // A proposal without a policy needs a second person.
      .member("approvalsNeeded", row.has_details() ? row.rule().count() : 1)
      .member("isEmergency",
              std::ranges::any_of(steps, &Change::Step::is_emergency));
  out.key("editors").values(row.editors());
}

void add_history(common::json_out& out, const Change& row) {
  out.key("history").array();
  for (const auto& step : row.history())
    out.object()
        .member("event", model::changes::event_name(row, step))
        .member("actor", step.actor())
        .member("note", step.comment())
        .member("time", rfc3339_seconds(step.time_ms()))
        .end();
  out.end();
}

void add_diff(common::json_out& out, const pb::changes::Found& found) {
  const auto add_text = [&out](const char* name, bool exists,
                               const std::string& text) {
    if (exists)
      out.member(name, text);
    else
      out.member(name, nullptr);
  };
  out.key("diff").array();
  for (const auto& part : found.parts()) {
    out.object().member("name", part.name());
    add_text("before", part.has_before(), part.before());
    add_text("after", part.has_after(), part.after());
    out.end();
  }
  out.end();
}

} // namespace muster::changes
