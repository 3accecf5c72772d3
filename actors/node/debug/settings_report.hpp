#pragma once

#include <string>

namespace muster {
struct loaded_settings;
} // namespace muster

/// The settings of this process, without secrets. Any thread.
namespace muster::debug {

/// Call it at the start, and after each reload.
void publish_settings(const loaded_settings& running);

/// One `name=value` line for each setting that was set or derived.
std::string settings_report();

} // namespace muster::debug
