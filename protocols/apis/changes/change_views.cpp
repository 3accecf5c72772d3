#include "protocols/apis/changes/change_views.hpp"

#include <algorithm>
#include <cstdint>
#include <numeric>

#include "actors/core/base/utc_text.hpp"
#include "actors/core/model/changes/targets.hpp"
#include "actors/core/model/policy/rules.hpp"
#include "actors/core/rollout/roster.hpp"

namespace muster::changes {

using pb::changes::Change;

namespace {

void add_service(common::json_out& out,
                 const pb::rollouts::Evidence::Service& service) {
  out.object()
      .member("name", service.name())
      .member("isProgram", service.is_program())
      .member("selected", service.selected().clients())
      .member("selectedBad", service.selected().bad())
      .member("control", service.control().clients())
      .member("controlBad", service.control().bad())
      .member("left", service.left())
      .member("isTested", service.is_tested())
      .member("isConcerned", service.is_concerned());
  out.key("history").array();
  for (const auto& point : service.history())
    out.object()
        .member("time", rfc3339_seconds(point.time_ms()))
        .member("selectedGood", point.selected_good())
        .member("controlGood", point.control_good())
        .member("bad", point.bad())
        .end();
  out.end().end();
}

} // namespace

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
      .member("approvalsNeeded",
              row.has_details()
                      && (row.has_rule() || row.status() != Change::PENDING)
                  ? row.rule().count()
                  : 1)
      .member("isEmergency",
              std::ranges::any_of(steps, &Change::Step::is_emergency));
  out.key("editors").values(row.editors());
  out.key("approvers").array();
  for (const auto& step : steps)
    if (step.status() == Change::APPROVED && !step.actor().empty())
      out.value(step.actor());
  out.end().member("updated",
                   rfc3339_seconds(steps.empty() ? row.created_ms()
                                                 : steps.rbegin()->time_ms()));
  out.member("stage", row.progress().stage())
      .member("stages", row.rollout().stages_size());
}

void add_history(common::json_out& out, const Change& row) {
  const auto add = [&out](const std::string& name, const auto& step) {
    out.object()
        .member("event", name)
        .member("actor", step.actor())
        .member("note", step.comment())
        .member("time", rfc3339_seconds(step.time_ms()))
        .end();
  };
  out.key("history").array();
  auto event = row.events().begin();
  const auto add_events_before = [&](std::uint64_t time_ms) {
    for (; event != row.events().end() && event->time_ms() < time_ms; ++event)
      add(model::changes::event_name(*event), *event);
  };
  for (const auto& step : row.history()) {
    const bool ends_stages = step.status() > Change::APPROVED;
    add_events_before(ends_stages ? UINT64_MAX : step.time_ms());
    add(model::changes::event_name(row, step), step);
  }
  add_events_before(UINT64_MAX);
  out.end();
}

void add_rollout(common::json_out& out, const Change& row, bool with_services,
                 const std::vector<std::size_t>& listeners) {
  if (!row.has_rollout())
    return;
  const auto& plan = row.rollout();
  const auto& progress = row.progress();
  const auto& evidence = progress.evidence();
  out.key("rollout").object().member("timedOnly", plan.timed_only());
  const auto estimates = rollout::estimate_reach(plan, listeners);
  const auto all = std::reduce(listeners.begin(), listeners.end());
  out.key("stages").array();
  for (int at = 0; const auto& stage : plan.stages()) {
    out.object()
        .member("clients", rollout::clients_text(stage))
        .member("bakeSeconds", stage.bake_seconds());
    if (at < progress.sizes_size())
      out.member("selected", progress.sizes(at).selected())
          .member("of", progress.sizes(at).all());
    else if (const auto index = static_cast<std::size_t>(at);
             all != 0 && index < estimates.size())
      out.member("selected", estimates[index].least)
          .member("selectedAtMost", estimates[index].most)
          .member("of", all);
    out.end();
    ++at;
  }
  out.end().key("checks").array();
  for (int at = 0; const auto& check : plan.checks()) {
    out.object().member("query", check.query()).member("max", check.max());
    out.member("result",
               at < evidence.checks_size() ? evidence.checks(at) : "");
    out.end();
    ++at;
  }
  out.end()
      .key("services")
      .values(with_services && progress.stage() != 0 ? progress.services()
                                                     : plan.services());
  out.key("evidence")
      .object()
      .member("selected", evidence.selected().clients())
      .member("selectedBad", evidence.selected().bad())
      .member("control", evidence.control().clients())
      .member("controlBad", evidence.control().bad())
      .member("roster", evidence.roster())
      .member("fetched", evidence.fetched())
      .member("bakedSeconds", evidence.baked_ms() / 1'000)
      .member("waitsFor", evidence.waits_for());
  out.key("badClients").values(evidence.bad_clients());
  out.key("departedClients").values(evidence.departed_clients());
  out.member("serviceCount", evidence.service_count());
  out.key("services").array();
  if (with_services)
    for (const auto& service : evidence.services())
      add_service(out, service);
  out.end();
  out.end().end();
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
