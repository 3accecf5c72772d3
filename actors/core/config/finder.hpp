#pragma once

#include <memory>

#include "actors/core/model/apply.hpp"
#include "muster/query.pb.h"

namespace muster::config {

/// Serves one partition's config searches and history pages without scanning
/// its tables each time. From the first query on, it caches the names in a
/// namespace, the results of its last 16 searches, and the nids of 64 long
/// histories. Each query reads only a portion of the tables, so that writes are
/// not starved.
///
/// All commands must be applied through it, and it must be discarded if the
/// tables change in another way. It is not thread-safe and throws
/// `state_error`.
class finder {
public:
  finder();
  ~finder();

  /// Works like `model::apply`.
  model::applied apply(const pb::Command& command, partition_id partition,
                       log_index index, state_writer& state);
  /// Works like `model::answer`.
  bool answer(const state_reader& state, const pb::Query& query,
              pb::Answer& into);

private:
  class memory;
  std::unique_ptr<memory> memory_;
};

} // namespace muster::config
