#pragma once

#include "protocols/transport/grpc/server.hpp"
#include "tests/apis/grpc_interop/counts.hpp"

namespace muster::test {

/// `grpc.testing.TestService`. `seen` must outlive the server.
void add_test_service(rpc::method_table& to, counts& seen);

/// `grpc.health.v1.Health`: all is well.
void add_health(rpc::method_table& to, counts& seen);

} // namespace muster::test
