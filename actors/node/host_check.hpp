#pragma once

#include <string>
#include <vector>

#include "actors/core/base/result.hpp"
#include "actors/node/settings/settings.hpp"

/// What settings mean on this host: addresses, files, names.
namespace muster {

/// Whether a node could start here with these settings, as far as that can be
/// seen without doing it. Changes nothing and takes no lock: a node may run
/// with the same settings meanwhile. Does not ask an address server.
/// `invalid_argument`: the settings are wrong, a line for each fault with its
/// key; others: that cannot be said now (a name server does not answer, the
/// data directory is damaged).
///
/// With `notes`, a directory that systemd would create before the first start
/// (in /var/lib or /var/log) may be missing; that is noted instead.
result<void> check_on_host(const settings& s,
                           std::vector<std::string>* notes = nullptr);

/// Why a file cannot be written there; empty if it can, or could be made.
std::string why_not_writable(const std::string& path);

/// Why there cannot be a directory to write in; empty if there can.
std::string why_no_directory(const std::string& path);

} // namespace muster
