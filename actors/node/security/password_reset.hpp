#pragma once

#include <filesystem>
#include <functional>
#include <string>

#include "actors/core/base/result.hpp"

/// How `musterd --reset-password` reaches the running node: through a file in
/// the data directory, so that write access to that directory is the credential
/// and no port is involved.
///
/// The command writes the request and keeps the file locked while it waits. The
/// node unlinks the file and appends its response. It discards a file that is
/// not locked, so the request of a killed command never takes effect later.
namespace muster {

struct password_reset {
  std::string user;
  std::string password_hash;
};

/// Blocks until the node has responded, for a minute at most.
result<void> request_password_reset(const std::filesystem::path& directory,
                                    const password_reset& request);

/// Passes the waiting request, if there is one, to `change`, and responds.
void serve_password_reset(
    const std::filesystem::path& directory,
    const std::function<result<void>(const password_reset&)>& change);

} // namespace muster
