#pragma once

#include "actors/core/naming/view.hpp"
#include "protocols/common/text/json_out.hpp"

/// What `overview=true` shows: where things came from, as the server knows it.
/// Metadata cannot tell, since clients write what they like there.
namespace muster::nacos::naming_admin {

/// The member `doors` of an open object.
void write_doors(common::json_out& out, const naming::service_view& view);

/// Members of an open object: all that an update of the service has to repeat.
void write_definition(common::json_out& out,
                      const naming::service_definition& definition);

void write_overview(common::json_out& out, const service_key& service,
                    const naming::hosted_instance& host);

} // namespace muster::nacos::naming_admin
