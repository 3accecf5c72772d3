#include "actors/core/model/answer.hpp"

#include "actors/core/model/domains.hpp"

namespace muster::model {

bool answer(const state_reader& state, const pb::Query& query,
            pb::Answer& output) {
  return domains::query(state, query, output);
}

} // namespace muster::model
