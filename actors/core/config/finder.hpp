#pragma once

#include <memory>

#include "actors/core/model/apply.hpp"
#include "muster/query.pb.h"

namespace muster::config {

/// Answers searches and pages of history of one partition without a pass over
/// its tables for each. It keeps in memory, from the first question on, the
/// names in a namespace, what its last 16 searches found, and the nids of 64
/// long histories. Tables are read a portion for each question, so that writes
/// get their turn.
///
/// All commands have to be applied through it; if the tables change otherwise,
/// it has to go. One thread. Throws `state_error`.
class finder {
public:
  finder();
  ~finder();

  /// As `model::apply`.
  model::applied apply(const pb::Command& command, partition_id partition,
                       log_index index, state_writer& state);
  /// As `model::answer`.
  bool answer(const state_reader& state, const pb::Query& query,
              pb::Answer& into);

private:
  class memory;
  std::unique_ptr<memory> memory_;
};

} // namespace muster::config
