#pragma once

#include <cstdint>
#include <functional>
#include <string>
#include <vector>

#include "actors/core/model/apply_step.hpp"
#include "actors/core/model/changes/tables.hpp"

/// The pending calls of webhooks. A command queues them in its own partition,
/// so that an effect and its notices are one log entry.
namespace muster::model::changes {

/// Runs `change`, and reports the rows that wake the dispatchers and Conflux's
/// job. It is for domains that do not watch these tables themselves.
applied with_outbox(const apply_step& step,
                    const std::function<applied(const apply_step&)>& change);

/// Queues the notice for each webhook of the cluster that wants it. A full
/// queue drops and counts its oldest delivery.
void announce(state_writer& state, const wire::Notice& notice);
/// The same for several notices, outside of `with_outbox`.
void announce_all(const apply_step& step,
                  const std::vector<wire::Notice>& notices, applied& out);

/// Gives the delivery an ID, and makes it due.
void enqueue(state_writer& state, std::uint64_t time_ms,
             wire::Delivery delivery);
void record_attempt(state_writer& state, std::uint64_t time_ms,
                    const wire::Operation::Attempt& attempt);

/// Returns the keys of the webhook's deliveries, the oldest first.
std::vector<std::string> deliveries_to(const state_reader& state,
                                       std::uint64_t webhook);
void drop_deliveries(state_writer& state, std::uint64_t webhook);

} // namespace muster::model::changes
