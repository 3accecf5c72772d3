#pragma once

#include <optional>
#include <string>

#include "tools/agent/config/sources.hpp"

namespace muster::agent::conf {

/// Appends a file, or the files of a directory in lexical order. Without
/// `forced`, the extension decides the format, and other files are skipped.
void read_path(const std::string& path, std::optional<format> forced,
               sources& into);

} // namespace muster::agent::conf
