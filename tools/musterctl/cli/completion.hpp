#pragma once

#include <string>
#include <vector>

namespace CLI {
class App;
}

namespace muster::ctl {

/// The scripts in deploy/completion pass this first, and then the words up to
/// the cursor.
constexpr const char* completion_request = "__complete";

/// Returns the contexts, namespaces, configs, groups or change IDs that
/// complete the last word, one per line. An error yields no names.
std::string complete_names(const CLI::App& root,
                           std::vector<std::string> words);

} // namespace muster::ctl
