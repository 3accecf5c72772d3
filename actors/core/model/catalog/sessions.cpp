#include "actors/core/model/catalog/sessions.hpp"

#include <algorithm>
#include <optional>

#include "actors/core/model/catalog/documents.hpp"
#include "actors/core/model/catalog/kv.hpp"
#include "actors/core/model/catalog/tables.hpp"
#include "actors/core/model/rows.hpp"

namespace muster::model::catalog {

namespace {

constexpr std::uint64_t lock_delay_ms_max = 60'000;
constexpr std::uint64_t ns_per_ms = 1'000'000;

/// Returns why the session cannot be created, or nullopt if it can.
std::optional<std::string> missing_need(const state_reader& state,
                                        const pb::SessionRecord& session) {
  if (!state.get(host_table::id, key_codec::encode(lower(session.host()))))
    return "Missing node registration";
  for (const auto* checks : {&session.host_checks(), &session.service_checks()})
    for (const auto& id : *checks) {
      const auto check = check_table::get(state, on_host(session.host(), id));
      if (!check)
        return "Missing check '" + id + "' registration";
      if (check->status() == pb::CheckRecord::CRITICAL)
        return "Check '" + id + "' is in critical state";
    }
  return std::nullopt;
}

/// Rounds up, so that a delay below one millisecond still takes effect.
std::uint64_t delay_of(const pb::SessionRecord& session) {
  const auto ns = session.lock_delay_ns();
  return std::min(ns / ns_per_ms + (ns % ns_per_ms != 0 ? 1 : 0),
                  lock_delay_ms_max);
}

void end(const apply_step& step, const std::string& id,
         const pb::SessionRecord& session) {
  session_table::erase(step.state, id, session);
  touch(step, all_sessions);
  erase_documents_of(step, id);
  free_keys(step, id, session.behavior() == pb::SessionRecord::DELETE,
            delay_of(session));
}

} // namespace

applied create_session(const apply_step& step,
                       const pb::SessionCreate& command) {
  if (session_table::get(step.state, command.id()))
    return step.refuse(errc::already_exists,
                       "a session with this ID already exists");
  if (auto why = missing_need(step.state, command.record()))
    return step.refuse(errc::failed_precondition, std::move(*why));
  auto record = command.record();
  record.set_create_index(step.index.value);
  record.set_modify_index(step.index.value);
  session_table::put(step.state, command.id(), record, std::nullopt);
  touch(step, all_sessions);
  return step.done(0, false);
}

applied renew_session(const apply_step& step, const pb::SessionRenew& command) {
  const auto was = session_table::get(step.state, command.id());
  if (!was)
    return step.done(0, false);
  auto record = *was;
  record.set_renewals(record.renewals() + 1);
  session_table::put(step.state, command.id(), record, was);
  return step.done(0, true);
}

applied end_session(const apply_step& step, const pb::SessionEnd& command) {
  const auto session = session_table::get(step.state, command.id());
  if (!session
      || (command.has_renewals() && command.renewals() != session->renewals()))
    return step.done(0, false);
  end(step, command.id(), *session);
  return step.done(0, true);
}

void end_sessions_with(const apply_step& step, std::string_view host,
                       std::string_view check) {
  for (const auto& id :
       values_below(step.state, sessions_by_need::id, on_host(host, check))) {
    const auto session = session_table::get(step.state, id);
    if (!session)
      corrupt("a check leads to no session");
    end(step, id, *session);
  }
}

} // namespace muster::model::catalog
