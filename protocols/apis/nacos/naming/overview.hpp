#pragma once

#include "actors/core/naming/view.hpp"
#include "protocols/base/text/json_out.hpp"

/// The JSON that `overview=true` adds to services and instances: which API
/// registered them. Metadata cannot show that, because clients control it.
namespace muster::nacos::naming_admin {

/// Writes the member `doors` into an open object.
void write_apis(common::json_out& out, const naming::service_view& view);

/// Writes the members that a service update must repeat into an open object.
void write_definition(common::json_out& out,
                      const naming::service_definition& definition);

void write_overview(common::json_out& out, const service_key& service,
                    const naming::hosted_instance& host, bool has_warning);

} // namespace muster::nacos::naming_admin
