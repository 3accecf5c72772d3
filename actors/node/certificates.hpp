#pragma once

#include <memory>
#include <string>
#include <vector>

#include "actors/core/base/result.hpp"
#include "actors/node/settings/settings.hpp"
#include "actors/runtime/peer/tls_credentials.hpp"
#include "actors/support/external/file_watch.hpp"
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

/// Returns all files that the functions above read. Those for connections
/// between nodes are included only if `with_peers` is set.
std::vector<std::string> certificate_files(const settings& s, bool with_peers);

} // namespace muster
