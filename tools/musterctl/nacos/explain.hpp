#pragma once

#include <string>

#include "tools/musterctl/client/node_client.hpp"

/// `musterctl config explain` and `musterctl instance explain`.
namespace muster::ctl {

/// Sends the query to `/muster/v1/explain/config`, and formats the response.
result<std::string> explain_config(const node_client& node, parameters query,
                                   const std::string& format);

/// The same for `/muster/v1/explain/instance`.
result<std::string> explain_instance(const node_client& node, parameters query,
                                     const std::string& format);

} // namespace muster::ctl
