#pragma once

#include <string>

#include <boost/json/value.hpp>

#include "tools/musterctl/client/node_client.hpp"

namespace muster::ctl {

/// Calls one of Muster's own JSON routes, with the tokens that requests for all
/// data need. A node without that route causes the error `if_missing`. Status
/// 400 has the code `if_invalid`.
result<boost::json::value>
call_admin_api(const node_client& node, node_request request,
               const std::string& if_missing,
               errc if_invalid = errc::failed_precondition);

} // namespace muster::ctl
