#pragma once

#include "actors/core/model/apollo/clients/numbers.hpp"
#include "actors/core/model/apollo/tables.hpp"
#include "muster/apollo_clients.pb.h"

/// Finds the config releases and change notifications for an Apollo client.
namespace muster::model::apollo::serving {

namespace cl = pb::apollo::clients;

using renewals = table<renewal_table, cl::Renewal>;
inline constexpr const char* renewal_key = "renewal";

/// The newest notification ID as it is stored (notification_ids.hpp).
std::uint64_t last_stored_notice(const state_reader& state);
/// Sets `is_unused` and `has_short_ids`.
void describe_ids(const state_reader& state, cl::Found& output);

void find_config(const state_reader& state, const cl::Read::Config& query,
                 cl::Found& output);
void find_notifications(const state_reader& state, const cl::Read::News& query,
                        cl::Found& output);

} // namespace muster::model::apollo::serving
