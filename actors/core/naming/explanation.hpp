#pragma once

#include <string>
#include <vector>

#include "actors/core/naming/view.hpp"

/// Says why a consumer's list has an instance or lacks it. Pure; any thread.
namespace muster::naming {

struct finding {
  const char* code;
  std::string text;
};

struct standing {
  bool is_listed = false;
  /// Whether a consumer that gets the list would send requests to it.
  bool takes_traffic = false;
  std::vector<finding> findings = {};
};

/// `listed` is what `select_with_remote` returns for `request`, and `host` is
/// one of the view's.
standing standing_of(const service_view& view, const selection& request,
                     const selected& listed, const hosted_ptr& host);

/// Such as `heartbeats` or `consul`.
const char* source_name(const hosted_instance& host);

} // namespace muster::naming
