#include "tools/musterctl/operator/plan/status.hpp"

#include <algorithm>
#include <chrono>
#include <utility>

#include "actors/core/base/utf8.hpp"

namespace muster::k8s_operator {

namespace {
namespace status_parts {

constexpr std::chrono::minutes step_time_max{10};
constexpr std::size_t message_bytes_max = 1000;

std::string bounded(std::string_view message) {
  return to_utf8(message.substr(0, message_bytes_max));
}

struct condition {
  const char* type;
  std::string_view status;
  std::string reason;
  std::string message = {};
};

const json::value& stored(const cluster_resource& cluster,
                          std::string_view type) {
  static const json::value absent;
  for (const auto& one : items_at(cluster.status, {"conditions"}))
    if (text_at(one, {"type"}) == type)
      return one;
  return absent;
}

condition available(const observation& seen, const cluster_state& state) {
  if (!state.is_formed)
    return {"Available", "False", "NotFormed", "no pod has been ready yet"};
  if (seen.members.is_null() && state.ready_pods() != 0)
    return {"Available", "Unknown", "MembersUnknown",
            "cannot read the member list: " + seen.members_failure};
  if (state.has_lost_quorum())
    return {"Available", "False", "NoMajority",
            "a partition has no leader; " + std::to_string(state.ready_pods())
                + " of " + std::to_string(state.replicas) + " pods are ready"};
  return {"Available", "True", "MajorityUp", "every partition has a majority"};
}

condition progressing(const cluster_state& state, const verdict& outcome) {
  const auto& next = outcome.next;
  if (!outcome.blocker.reason.empty())
    return {"Progressing", "False", "Blocked", outcome.blocker.message};
  if (next.what == action::done)
    return {"Progressing", "False", "UpToDate", "the cluster matches its spec"};
  return {"Progressing", "True",
          next.current ? std::string(name_of(next.current->what)) + "Member"
          : state.is_formed ? "Waiting"
                            : "Creating",
          next.message};
}

condition degraded(const observation& seen, const cluster_state& state,
                   const verdict& outcome, const json::value& step_status) {
  if (!outcome.blocker.reason.empty())
    return {"Degraded", "True", outcome.blocker.reason,
            outcome.blocker.message};
  if (!seen.last_failure.empty())
    return {"Degraded", "True", "RequestFailed", seen.last_failure};
  if (auto problem = unexpected_problem(state); !problem.empty())
    return {"Degraded", "True", "MemberUnhealthy", std::move(problem)};
  if (auto members = available(seen, state); members.status == "Unknown")
    return {"Degraded", "True", members.reason, members.message};
  if (step_status.is_object()
      && text_at(step_status, {"startTime"})
             < timestamp(seen.now - step_time_max))
    return {"Degraded", "True", "StepStalled", outcome.next.message};
  return {"Degraded", "False", "Healthy"};
}

condition restored(const cluster_state& state, const verdict& outcome) {
  if (outcome.is_restored)
    return {"Restored", "True", "Restored", "the archive was restored"};
  if (state.is_formed)
    return {"Restored", "False", "DataExists",
            "the archive was not restored, because the claims have data"};
  return {"Restored", "False", "NotRestored",
          "the archive is not restored yet"};
}

json::value step_of(const cluster_resource& cluster, const observation& seen,
                    const cluster_state& state, const decision& next) {
  if (!next.current)
    return nullptr;
  if (next.current == state.current)
    return value_at(cluster.status, {"step"});
  return json::object{{"action", name_of(next.current->what)},
                      {"member", next.current->member},
                      {"startTime", timestamp(seen.now)}};
}

std::vector<condition> conditions(const cluster_resource& cluster,
                                  const observation& seen,
                                  const cluster_state& state,
                                  const verdict& outcome,
                                  const json::value& step_status) {
  const auto progress = progressing(state, outcome);
  const auto trouble = degraded(seen, state, outcome, step_status);
  const auto& cause = trouble.status == "True" ? trouble : progress;
  std::vector<condition> out{{"Ready",
                              cause.status == "True" ? "False" : "True",
                              cause.reason, cause.message},
                             available(seen, state),
                             progress,
                             trouble};
  if (!cluster.restore_claim().empty())
    out.push_back(restored(state, outcome));
  return out;
}

/// Leaders move all the time, which must not make a cluster unready.
bool is_only_an_election(const cluster_resource& cluster,
                         const observation& seen, const cluster_state& state,
                         const verdict& outcome) {
  return !seen.members.is_null() && !state.has_quorum
         && state.ready_pods() == state.replicas
         && outcome.blocker.reason.empty()
         && value_at(cluster.status, {"observedGeneration"})
                == value_at(cluster.object, {"metadata", "generation"});
}

void add_event(const condition& now, const json::value& before,
               std::vector<event>& to) {
  if (text_at(before, {"reason"}) == now.reason)
    return;
  const std::string_view type = now.type;
  const bool is_warning = (type == "Degraded" && now.status == "True")
                          || now.reason == "NoMajority"
                          || now.reason == "DataExists";
  if (is_warning
      || (now.status == "True" && (type == "Ready" || type == "Restored")))
    to.push_back({now.reason, now.message, is_warning});
}

} // namespace status_parts
} // namespace

status_report report_status(const cluster_resource& cluster,
                            const observation& seen, const cluster_state& state,
                            const verdict& outcome) {
  const auto generation = number_at(cluster.object, {"metadata", "generation"});
  const auto updated = std::ranges::count_if(state.slots, [](const slot& one) {
    return one.pod && !one.pod->is_outdated;
  });
  json::object status{{"observedGeneration", generation},
                      {"replicas", state.replicas},
                      {"readyReplicas", state.ready_pods()},
                      {"updatedReplicas", updated},
                      {"formed", state.is_formed}};
  const auto current =
      status_parts::step_of(cluster, seen, state, outcome.next);
  if (!current.is_null())
    status["step"] = current;
  const auto& schedule =
      seen.find(cluster.path("cronjobs", cluster.name + "-backup"));
  if (const auto time = text_at(schedule, {"status", "lastSuccessfulTime"});
      !time.empty())
    status["lastBackupTime"] = time;
  if (status_parts::is_only_an_election(cluster, seen, state, outcome)) {
    status["conditions"] = value_at(cluster.status, {"conditions"});
    return {std::move(status), {}};
  }
  json::array list;
  std::vector<event> events;
  for (const auto& one :
       status_parts::conditions(cluster, seen, state, outcome, current)) {
    const auto& before = status_parts::stored(cluster, one.type);
    status_parts::add_event(one, before, events);
    const auto since =
        text_at(before, {"status"}) == one.status
            ? std::string(text_at(before, {"lastTransitionTime"}))
            : timestamp(seen.now);
    list.emplace_back(
        json::object{{"type", one.type},
                     {"status", one.status},
                     {"reason", one.reason},
                     {"message", status_parts::bounded(one.message)},
                     {"observedGeneration", generation},
                     {"lastTransitionTime", since}});
  }
  status["conditions"] = std::move(list);
  return {std::move(status), std::move(events)};
}

json::value event_object(const cluster_resource& cluster, const event& event,
                         wall_time now) {
  const json::object subject{
      {"apiVersion", api_version},
      {"kind", "MusterCluster"},
      {"namespace", cluster.settings.space},
      {"name", cluster.name},
      {"uid", text_at(cluster.object, {"metadata", "uid"})}};
  return json::object{
      {"metadata", json::object{{"generateName", cluster.name + '-'}}},
      {"involvedObject", subject},
      {"type", event.is_warning ? "Warning" : "Normal"},
      {"reason", event.reason},
      {"message", status_parts::bounded(event.message)},
      {"source", json::object{{"component", operator_name}}},
      {"firstTimestamp", timestamp(now)},
      {"lastTimestamp", timestamp(now)},
      {"count", 1}};
}

} // namespace muster::k8s_operator
