#pragma once

#include <functional>
#include <string>
#include <string_view>
#include <vector>

#include "actors/core/catalog/book.hpp"
#include "actors/core/naming/service_core.hpp"

/// An instance of one door as the other one shows it. Pure, any thread.
namespace muster::catalog {

/// Where clients reach it: an IP address, if one is known.
std::string_view ip_of(const instance& one);

/// Whether a service of the default namespace shows it.
bool is_for_services(const pb::HostedServiceRecord& one);
/// Whether the catalog shows it.
bool is_for_catalog(const naming::hosted_instance& one);

/// Calls `visit(was, is)` for each instance that differs between two snapshots
/// of a service. Null stands for no service, and for no instance.
void visit_changed(
    const service* before, const service* after,
    const std::function<void(const instance*, const instance*)>& visit);

/// What changes in the service `of`, if the catalog's service of that name goes
/// from `before` to `after`. `wall` and `now` are the same moment.
naming::catalog_changes changes_for(const service_key& of,
                                    const service* before, const service* after,
                                    wall_time wall, steady_time now);

/// Of an instance of the service that the catalog calls `name`.
std::string id_in_catalog(std::string_view name, const naming::instance& one);
pb::HostedServiceRecord service_record(std::string_view host,
                                       std::string_view name,
                                       const naming::instance& one,
                                       const std::vector<std::string>& tags);
pb::CheckRecord check_record(const pb::HostedServiceRecord& of, bool healthy);

/// The host that stands for a client's machine, and its check that always
/// passes.
pb::HostRecord implicit_host(std::string_view address);
pb::CheckRecord alive_check(std::string_view host);

} // namespace muster::catalog
