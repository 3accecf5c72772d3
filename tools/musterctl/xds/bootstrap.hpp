#pragma once

#include <cstdint>
#include <string>
#include <vector>

#include "actors/core/base/host_port.hpp"

/// Generates bootstrap files for xDS clients (Envoy and gRPC), without I/O.
namespace muster::ctl {

struct bootstrap_options {
  std::vector<host_port> servers; ///< xDS ports; never empty
  std::string id;
  std::string space;               ///< may be empty
  std::string authorization;       ///< the header's value; may be empty
  std::string ca_file;             ///< empty: no TLS
  std::vector<std::string> labels; ///< each `KEY=VALUE`
  std::string locality;            ///< `REGION/ZONE/SUBZONE`; may be empty

  // These are for Envoy only.
  bool is_delta = false;
  host_port listener;
  std::uint16_t admin_port = 0;
};

/// Both are JSON.
std::string envoy_bootstrap(const bootstrap_options& options);
std::string grpc_bootstrap(const bootstrap_options& options);

} // namespace muster::ctl
