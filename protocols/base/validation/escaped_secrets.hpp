#pragma once

#include <span>
#include <string>
#include <vector>

#include "protocols/base/validation/secret_text.hpp"

/// Follows secrets through the versions of a config. Pure; any thread.
namespace muster::validation {

struct version_secrets {
  bool is_parsed = false;
  std::vector<found_secret> all = {};
};

/// A change can take a secret out of its mask, as by mistyping its key. This
/// adds the places where one version shows what another hides. The secrets of
/// each version must be sorted and disjoint, and are unsorted afterward.
void find_escaped_secrets(std::span<const std::string> texts,
                          std::span<version_secrets> versions);

} // namespace muster::validation
