#pragma once

#include <string>

namespace muster::ctl {

struct named_text {
  std::string name;
  std::string text;
};

/// Returns a diff in the format of `diff -u`, which `patch` can read, or "" if
/// the texts are equal.
std::string unified_diff(const named_text& before, const named_text& after);

} // namespace muster::ctl
