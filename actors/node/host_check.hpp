#pragma once

#include <string>
#include <vector>

#include "actors/core/base/result.hpp"
#include "actors/node/settings/settings.hpp"

/// Checks the settings against this host's addresses, files and names.
namespace muster {

/// Checks whether a node could start here with these settings, as far as that
/// is possible without starting it. It changes nothing and takes no lock, so a
/// node can be running meanwhile. It does not query an address server.
/// `invalid_argument` means that the settings are wrong, and has one line per
/// fault with its key. Other errors mean that the check is impossible now, for
/// example because DNS is down or the data directory is damaged.
///
/// With `notes`, a directory that systemd would create before the first start
/// (in /var/lib or /var/log) may be missing; that is noted instead.
result<void> check_on_host(const settings& s,
                           std::vector<std::string>* notes = nullptr);

/// Finds the errors that would fail the start of the enabled modules.
result<void> check_modules(const settings& s);

/// Returns why the file cannot be written or created, or "" if it can.
std::string why_not_writable(const std::string& path);

/// Returns why the directory cannot be written or created, or "" if it can.
std::string why_no_directory(const std::string& path);

} // namespace muster
