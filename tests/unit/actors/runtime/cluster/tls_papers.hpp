#pragma once

#include <string>

#include "actors/core/cluster/node_role.hpp"
#include "actors/runtime/peer/tls_credentials.hpp"
#include "tests/harness/support/test_authority.hpp"

namespace muster::test {

/// A CA and the papers of nodes.
class tls_papers : public test_authority {
public:
  static tls::subject node_at(const std::string& host) {
    return {"node", {host}, {cluster::node_role}};
  }

  runtime::tls_files files_of(const tls::identity& whom) const {
    return {own_file(), certificate_file(whom), key_file(whom)};
  }

  /// Of a good node.
  runtime::tls_credentials_ptr
  node(const std::string& host = "127.0.0.1") const {
    return made(
        runtime::tls_credentials::load(files_of(signs(node_at(host))), host));
  }
};

} // namespace muster::test
