#pragma once

#include <memory>

#include <caf/io/doorman.hpp>
#include <caf/io/network/default_multiplexer.hpp>
#include <caf/io/scribe.hpp>

#include "actors/runtime/base/owned_socket.hpp"
#include "actors/runtime/peer/tls_listener.hpp"
#include "actors/runtime/peer/tls_session.hpp"

/// The connections and ports of CAF's middleman. Unlike CAF's own, they can use
/// TLS, write without waiting for the next poll, and buffer small reads. With
/// TLS, CAF never sees a byte from a peer that has not proven to be a node.
namespace muster::runtime {

/// A connection for the middleman's thread. `session` has completed its
/// handshake, or is null for plain text.
caf::io::scribe_ptr
make_peer_scribe(caf::io::network::default_multiplexer& multiplexer,
                 owned_socket socket, std::unique_ptr<tls_session> session);

caf::io::doorman_ptr
make_plain_doorman(caf::io::network::default_multiplexer& multiplexer,
                   owned_socket listening);

/// A port whose connections must pass a `tls_listener` within `at_most`. Null
/// if no descriptors are left.
caf::io::doorman_ptr
make_tls_doorman(caf::io::network::default_multiplexer& multiplexer,
                 tls_credentials_ptr own, owned_socket listening,
                 milliseconds at_most);

} // namespace muster::runtime
