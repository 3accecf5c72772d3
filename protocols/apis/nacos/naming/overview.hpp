#pragma once

#include "actors/core/base/clock.hpp"
#include "actors/core/naming/view.hpp"
#include "protocols/base/text/json_out.hpp"

/// The JSON that `overview=true` adds to Nacos' service and instance lists for
/// the console, such as which API registered them. Metadata cannot show that,
/// because clients control it.
namespace muster::nacos::naming_admin {

/// Adds the APIs of the service's instances to an open object, as `doors`.
void write_apis(common::json_out& out, const naming::service_view& view);

/// Adds the service's settings to an open object. An update must repeat them.
void write_definition(common::json_out& out,
                      const naming::service_definition& definition);

/// Writes one instance. `has_warning` means that a Consul check of it warns.
void write_overview(common::json_out& out, const service_key& service,
                    const naming::hosted_instance& host, bool has_warning,
                    milliseconds override_kept);

} // namespace muster::nacos::naming_admin
