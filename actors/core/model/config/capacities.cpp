#include "actors/core/model/config/capacities.hpp"

#include <string_view>

#include "actors/core/model/orphan_kind.hpp"

namespace muster::model {

namespace {

bool is_unset_capacity(const state_reader& /*state*/, std::string_view /*key*/,
                       std::string_view value) {
  const auto limits = group_capacity_table::parse(value);
  return limits.quota() == 0 && limits.max_size() == 0
         && limits.max_aggr_count() == 0 && limits.max_aggr_size() == 0
         && limits.max_history_count() == 0;
}

} // namespace

constinit const orphan_kind unset_group_capacities{
    .table = group_capacity_table::id, .test_in = each_row<is_unset_capacity>};
constinit const orphan_kind unset_space_capacities{
    .table = space_capacity_table::id, .test_in = each_row<is_unset_capacity>};

} // namespace muster::model
