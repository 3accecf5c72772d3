#pragma once

#include <algorithm>
#include <cstdio>
#include <cstdlib>
#include <source_location>
#include <string_view>
#include <vector>

#include "actors/core/base/hash.hpp"

/// What the targets for stream parsers share.
namespace muster::fuzz {

using pieces = std::vector<std::string_view>;

inline void
require(bool property,
        std::source_location where = std::source_location::current()) {
  if (property)
    return;
  std::fprintf(stderr, "%s:%u: the property is violated\n", where.file_name(),
               where.line());
  std::abort();
}

/// Splits a stream as a network might. The borders depend on the content, so
/// each mutation tries others, and a finding can be reproduced.
inline pieces split_randomly(std::string_view stream) {
  const auto size_max = std::max<std::size_t>(stream.size() / 16, 8);
  pieces out;
  for (auto random = stable_hash(stream); !stream.empty();
       random = mix(random + 1)) {
    out.push_back(stream.substr(0, 1 + random % size_max));
    stream.remove_prefix(out.back().size());
  }
  return out;
}

} // namespace muster::fuzz
