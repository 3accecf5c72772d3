#pragma once

#include <cstdint>
#include <memory>
#include <string>
#include <vector>

#include "actors/core/base/result.hpp"
#include "actors/node/settings/settings.hpp"
#include "actors/runtime/peer/tls_credentials.hpp"
#include "protocols/transport/net/tls_context.hpp"

/// Loads the certificates from the files that the settings name.
namespace muster {

/// Returns the credentials for connections between nodes, or null if no files
/// are configured. `host` is the name by which the other nodes know this one.
result<std::shared_ptr<runtime::tls_credentials>>
peer_credentials(const settings& s, const std::string& host);

/// These return the TLS context for HTTP and for the SDK port, or null if there
/// is no certificate.
result<std::shared_ptr<net::tls_context>> http_tls(const settings& s);
result<std::shared_ptr<net::tls_context>> sdk_tls(const settings& s);

/// Detects replaced or rewritten files. Its owner polls it from one thread.
class file_watch {
public:
  /// The files' current state is the baseline.
  explicit file_watch(std::vector<std::string> paths);

  /// Returns true once per change, after two polls have seen the same state,
  /// because the writer may not have finished this file or others.
  bool changed();

private:
  struct stamp {
    std::int64_t changed_ns = 0;
    std::uint64_t inode = 0;
    std::int64_t size = -1; ///< -1 if the file does not exist
    bool operator==(const stamp&) const = default;
  };
  std::vector<stamp> read_stamps() const;

  std::vector<std::string> paths_;
  std::vector<stamp> known_, seen_;
};

/// Returns all files that the functions above read. Those for connections
/// between nodes are included only if `with_peers` is set.
std::vector<std::string> certificate_files(const settings& s, bool with_peers);

} // namespace muster
