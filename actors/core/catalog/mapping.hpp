#pragma once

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

/// What a service shows of the catalog. `wall` and `now` are the same moment.
std::vector<naming::catalog_instance> instances_for(const book& from,
                                                    const service_key& service,
                                                    wall_time wall,
                                                    steady_time now);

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
