#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <vector>

#include "actors/core/rollout/plan.hpp"

namespace muster::rollout {

struct observed_instance {
  std::uint64_t id = 0; ///< a hash of its service, address and port
  std::uint64_t connection = 0;
  bool is_healthy = true;
  // Only a roll call needs the rest.
  std::string service = {};
  std::string address = {};
};

/// The result of one query.
struct check_result {
  std::optional<double> value;
  std::string problem = {}; ///< why a series, or the query, has no value
  bool is_malformed = false;
};

/// What the job has found in one sample.
struct observation {
  /// False while clients move, as after a member has failed or started.
  bool is_settled = true;
  /// Whether all members have reported their readers.
  bool is_complete = true;
  /// The answers to the roll call if there is one, or else the clients that
  /// have the candidate.
  wire::Readers readers;
  /// Those of the rollout's services. Before the first stage, these can be any.
  std::vector<observed_instance> instances;
  std::vector<check_result> checks; ///< in the plan's order
};

} // namespace muster::rollout
