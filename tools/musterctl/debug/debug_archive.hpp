#pragma once

#include <string>
#include <vector>

#include "actors/core/base/result.hpp"
#include "tools/musterctl/client/node_client.hpp"

namespace muster::ctl {

struct debug_request {
  node_options at;
  std::string file; ///< empty: named after the current time
  unsigned duration_s = 10;
  unsigned timeout_s = 10;
};

/// The other members that may get the caller's credentials. A node that refuses
/// other requests still lists them.
result<std::vector<std::string>> other_members(const node_client& node);

/// Collects from every member that `node` knows, writes the archive, and
/// returns its summary. Fails if no member could be collected.
result<std::string> write_debug_archive(const node_client& node,
                                        const debug_request& request);

} // namespace muster::ctl
