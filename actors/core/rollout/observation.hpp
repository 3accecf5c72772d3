#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "actors/core/rollout/plan.hpp"

namespace muster::rollout {

/// A rollout as it is stored. The references last for one call.
struct rollout_state {
  const wire::Plan& plan;
  std::uint64_t seed;
  const wire::Progress& progress;
  const wire::Roster& roster; ///< the last one, even after a resume
  std::string_view config_name = {};
};

struct observed_instance {
  std::uint64_t id = 0; ///< a hash of its service, address and port
  std::uint64_t connection = 0;
  bool is_healthy = true;
  std::uint32_t service = 0; ///< an index into `observation::services`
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
  std::uint64_t time_ms = 0;
  /// False while clients move, as after a member has failed or started.
  bool is_settled = true;
  /// Whether all members have reported their readers.
  bool is_complete = true;
  /// Whether all members can tell who is listening, and can serve a list.
  bool is_upgraded = true;
  wire::Readers readers = {};
  /// Those of the roster. In a roll call, these can be any.
  std::vector<std::string> services = {};
  std::vector<observed_instance> instances = {};
  std::vector<check_result> checks = {}; ///< in the plan's order
};

} // namespace muster::rollout
