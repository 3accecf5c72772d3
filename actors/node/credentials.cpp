#include "actors/node/credentials.hpp"

#include <algorithm>
#include <string_view>
#include <utility>

#include <spdlog/spdlog.h>
#include <unistd.h>

#include "actors/node/settings/secret_files.hpp"
#include "actors/support/external/remote_system.hpp"

namespace muster {

namespace {

constexpr std::string_view display_prefix = "muster.";

external::setting_values without_prefix(const loaded_settings& loaded) {
  external::setting_values out;
  for (const auto& [name, value] : loaded.given)
    out.emplace(name.substr(display_prefix.size()), value);
  return out;
}

} // namespace

std::vector<std::string> secret_files() {
  return source::secret_file_paths(read_environment(environ));
}

std::vector<std::string> take_credentials(loaded_settings& running,
                                          const loaded_settings& fresh) {
  auto names = external::replace_credentials(without_prefix(running),
                                             without_prefix(fresh));
  for (auto& name : names) {
    name.insert(0, display_prefix);
    running.given.insert_or_assign(name, fresh.given.at(name));
  }
  return names;
}

common::warning_source external_system_warnings(std::string node) {
  return [node = std::move(node)](std::vector<common::warning>& to) {
    for (const auto& failure : external::failures(system_clock().steady()))
      to.push_back({"external_system_failing",
                    "the node " + node + " cannot use " + failure.title + ": "
                        + failure.reason});
  };
}

void external_failure_log::update() {
  const auto now = system_clock().steady();
  const auto failures = external::failures(now);
  std::erase_if(by_title_, [&](const auto& entry) {
    return entry.second.quiet_until <= now
           && !std::ranges::contains(failures, entry.first,
                                     &external::failure::title);
  });
  for (const auto& [title, reason] : failures) {
    auto& logged = by_title_[title];
    if (logged.reason == reason || now < logged.quiet_until)
      continue;
    logged = {reason, now + std::chrono::minutes(1)};
    spdlog::warn("this node cannot use {}: {}", title, reason);
  }
}

} // namespace muster
