#pragma once

#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "actors/core/model/apply_step.hpp"
#include "muster/catalog.pb.h"

/// Writes Consul nodes (hosts), services and checks. Unchanged rows keep their
/// index and wake no watcher. Each `put_…` function returns the reason if it
/// fails. It may have written rows by then, so callers must pass a draft state.
namespace muster::model::catalog {

using refusal = std::optional<std::string>;

/// The checks of one service, in the order of their IDs. Until the indexes
/// of lookups.hpp are complete, it scans all checks of the host.
std::vector<pb::CheckRecord> checks_about(const state_reader& state,
                                          std::string_view host,
                                          std::string_view service_id);

/// A new name for a known ID renames the host and deletes what was on it.
refusal put_host(const apply_step& step, pb::HostRecord record);
refusal put_service(const apply_step& step, pb::HostedServiceRecord record);
/// With `keeps_status`, an existing check keeps its status.
refusal put_check(const apply_step& step, pb::CheckRecord record,
                  bool keeps_status = false);

/// Returns false if the check does not exist or was renewed in the meantime.
bool update_check(const apply_step& step, const pb::CheckUpdate& change);

/// Deletes an implicit host if nothing is registered on it.
void erase_host_if_unused(const apply_step& step, std::string_view name);

/// Also deletes everything on the host. Returns false if it does not exist.
bool erase_host(const apply_step& step, std::string_view name);
bool erase_service(const apply_step& step, std::string_view host,
                   std::string_view id);
bool erase_check(const apply_step& step, std::string_view host,
                 std::string_view id);

} // namespace muster::model::catalog
