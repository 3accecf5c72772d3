#pragma once

#include <string>
#include <vector>

#include "actors/core/base/result.hpp"
#include "protocols/apis/bridge/rules/entries.hpp"

namespace muster::bridge {

struct cutover_plan {
  /// A scope, or a prefix within one, in which some entry changes its side.
  struct move {
    std::string scope, name;
  };
  std::vector<move> moves;
  /// The scopes that were named, as they are afterward.
  std::vector<wire::Scope> scopes;

  std::vector<std::string> names() const;
};

/// Without names, it covers all scopes. A name also decides for all longer
/// prefixes, whichever side they had. Pure.
result<cutover_plan> plan_cutover(const wire::Bridge& bridge,
                                  std::vector<std::string> names,
                                  wire::Side writable, bool has_prefixes);

} // namespace muster::bridge
