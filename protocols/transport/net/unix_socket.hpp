#pragma once

#include <string>
#include <string_view>

#include <sys/types.h>

#include "actors/core/base/result.hpp"

namespace muster::net {

/// The address of all clients of a Unix socket, in limits, logs and audit
/// records. It is not an IP address, so no rule for a network matches it.
inline constexpr std::string_view unix_peer = "unix";

/// A listener's Unix stream socket, which removes its file on destruction.
class unix_socket {
public:
  unix_socket() = default;
  ~unix_socket();
  unix_socket(const unix_socket&) = delete;
  unix_socket& operator=(const unix_socket&) = delete;

  /// Call once. Replaces a socket file that nothing listens on, and fails with
  /// `failed_precondition` if there is any other file.
  result<void> listen(const std::string& path, mode_t mode);
  int descriptor() const noexcept { return descriptor_; }

private:
  int descriptor_ = -1;
  std::string path_; ///< empty until the file is created
  ino_t inode_ = 0;
};

} // namespace muster::net
