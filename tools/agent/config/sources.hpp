#pragma once

#include <initializer_list>
#include <span>
#include <string>
#include <string_view>
#include <vector>

#include "tools/agent/config/document.hpp"

namespace muster::agent::conf {

/// The dotted paths of one setting: its current name, and then older ones.
using key_names = std::initializer_list<std::string_view>;

/// The flags and files in the order in which Consul merges them.
struct sources {
  std::vector<value> documents;
  /// The values of `-cluster`, which has no key.
  std::vector<std::string> cluster;
  std::vector<std::string> skipped_files;

  /// Returns every occurrence of a setting, with the one that wins last. In one
  /// file, the current name wins over an older one.
  std::vector<value*> all(key_names names);
  /// Returns the occurrence that wins, or null.
  value* last(key_names names);
  /// Returns the elements of all occurrences of a list.
  std::vector<value*> elements(key_names names);
  std::string text(key_names names, std::string_view fallback = {});
  /// Returns the occurrence that wins if it is true, and null otherwise.
  value* enabled(key_names names);

  /// Returns a sentence for each key that nothing has read.
  std::vector<std::string> list_unused() const;
};

/// Reads the arguments and the files that they name.
sources read_sources(std::span<const std::string> arguments);

} // namespace muster::agent::conf
