#pragma once

#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "actors/core/model/apply_step.hpp"
#include "muster/catalog.pb.h"

/// Hosts, the services on them, and checks. What a write does not change keeps
/// its index, and wakes nobody. Each `put_…` gives back why it cannot be done;
/// then it may have done a part, so it works on a draft.
namespace muster::model::catalog {

using refusal = std::optional<std::string>;

/// The checks of one service, in the order of their IDs. Scans all checks of
/// the host.
std::vector<pb::CheckRecord> checks_about(const state_reader& state,
                                          std::string_view host,
                                          std::string_view service_id);

/// Another name for a known id renames the host: what was on it goes.
refusal put_host(const apply_step& step, pb::HostRecord record);
refusal put_service(const apply_step& step, pb::HostedServiceRecord record);
/// `keeps_status`: that of a check that is known.
refusal put_check(const apply_step& step, pb::CheckRecord record,
                  bool keeps_status = false);

/// False: there is no such check, or it was renewed meanwhile.
bool update_check(const apply_step& step, const pb::CheckUpdate& what);

/// An implicit host goes if nothing stands on it.
void erase_host_if_unused(const apply_step& step, std::string_view name);

/// With all that is on it; false: there is no such one.
bool erase_host(const apply_step& step, std::string_view name);
bool erase_service(const apply_step& step, std::string_view host,
                   std::string_view id);
bool erase_check(const apply_step& step, std::string_view host,
                 std::string_view id);

} // namespace muster::model::catalog
