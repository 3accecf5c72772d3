#pragma once

#include <algorithm>
#include <cstdint>
#include <utility>

#include "actors/core/fitness/view.hpp"
#include "muster/peer.pb.h"

namespace muster::runtime {

inline void to_wire(const fitness::report& own, pb::FitnessReport& out) {
  out.set_ailment(std::to_underlying(own.cause));
  out.set_evidence_ms(static_cast<std::uint64_t>(own.evidence.count()));
  out.set_steps_aside(own.steps_aside);
  out.set_takes_work(own.takes_work);
  for (const auto member : own.unreached)
    out.add_unreached(member.value);
  for (const auto member : own.lossy)
    out.add_lossy(member.value);
  out.set_time_ms(to_unix_ms(own.time));
  if (own.agreed_time)
    out.set_agreed_time_ms(to_unix_ms(*own.agreed_time));
}

/// An ailment that only a newer version knows still counts as one.
inline fitness::report from_wire(const pb::FitnessReport& received) {
  fitness::report out{
      .cause = static_cast<fitness::ailment>(
          std::min<std::uint32_t>(received.ailment(), UINT8_MAX)),
      .evidence = milliseconds{received.evidence_ms()},
      .steps_aside = received.steps_aside(),
      .takes_work = received.takes_work(),
      .time = wall_time{milliseconds{received.time_ms()}}};
  if (received.has_agreed_time_ms())
    out.agreed_time = wall_time{milliseconds{received.agreed_time_ms()}};
  for (const auto member : received.unreached())
    out.unreached.emplace_back(member);
  for (const auto member : received.lossy())
    out.lossy.emplace_back(member);
  return out;
}

} // namespace muster::runtime
