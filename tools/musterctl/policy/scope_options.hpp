#pragma once

#include <string>

#include "tools/musterctl/client/node_client.hpp"

namespace CLI {
class App;
}

/// The flags that name a namespace, an Apollo application or a Conflux tenant.
namespace muster::ctl {

struct scope_options {
  /// `scope_flag` is the flag that has set `api` and `scope`.
  std::string api, scope, scope_flag;
};

/// `wanted` must live as long as the parser.
void add_scope_options(CLI::App& command, scope_options& wanted);

/// Empty if no scope was named.
parameters scope_query(const scope_options& wanted);

/// A CLI11 check. An unset shell variable must not select another scope or drop
/// a rule.
std::string check_text(const std::string& text);

} // namespace muster::ctl
