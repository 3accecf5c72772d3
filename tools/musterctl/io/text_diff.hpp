#pragma once

#include <string>

namespace muster::ctl {

struct named_text {
  std::string name;
  std::string text;
};

/// As `diff -u` writes it, and `patch` reads it; empty if they are equal. Pure.
std::string unified_diff(const named_text& before, const named_text& after);

} // namespace muster::ctl
