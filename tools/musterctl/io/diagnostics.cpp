#include "tools/musterctl/io/diagnostics.hpp"

#include <cstddef>
#include <cstdio>

#include "actors/core/base/edit_distance.hpp"
#include "tools/musterctl/io/shown_text.hpp"

namespace muster::ctl {

void warn(const std::string& text) {
  std::fprintf(stderr, "warning: %s\n", printable(text).c_str());
}

std::string suggestion(std::string_view typed,
                       const std::vector<std::string>& names) {
  // Two edits turn any short word into another one.
  const std::size_t limit = typed.size() > 4 ? 2 : 1;
  const std::string* best = nullptr;
  auto least = limit + 1;
  for (const auto& name : names) {
    auto edits = edit_distance(typed, name, limit);
    if (edits > limit && typed.size() > 2 && name.starts_with(typed))
      edits = limit;
    if (edits < least) {
      least = edits;
      best = &name;
    }
  }
  return best == nullptr ? "" : "; did you mean '" + *best + "'?";
}

} // namespace muster::ctl
