// grpc-interop-server [CERTIFICATE KEY]: our gRPC server with gRPC's own test
// service, on a free port of 127.0.0.1, by TLS, too, if it has a certificate.
// Prints the port, then the counts for each line of its input, and ends with
// that.
#include <chrono>
#include <iostream>
#include <span>
#include <string>
#include <utility>

#include <caf/actor_system.hpp>
#include <caf/actor_system_config.hpp>

#include "protocols/base/async/io_pool.hpp"
#include "protocols/transport/net/tls_context.hpp"
#include "tests/apis/grpc_interop/services.hpp"

using namespace muster;
using namespace std::chrono_literals;

namespace {

int complain(const error& problem) {
  std::cerr << problem.message << '\n';
  return 1;
}

} // namespace

int main(int argc, char** argv) {
  const std::span arguments(argv, static_cast<std::size_t>(argc));
  rpc::server_settings settings;
  settings.address = "127.0.0.1";
  settings.message_bytes_max = 16U << 20U;
  if (arguments.size() == 3) {
    net::tls_settings wanted;
    wanted.files.certificate = arguments[1];
    wanted.files.key = arguments[2];
    auto tls = net::tls_context::load(wanted);
    if (!tls)
      return complain(tls.error());
    settings.tls = std::move(*tls);
  }
  caf::actor_system_config config;
  caf::actor_system system(config);
  common::io_pool pool({.threads = 2}, system, system_clock());
  pool.start();
  test::counts seen;
  rpc::method_table methods;
  test::add_test_service(methods, seen);
  test::add_health(methods, seen);
  auto server = rpc::server::start(settings, std::move(methods), pool);
  if (!server)
    return complain(server.error());
  std::cout << (*server)->port() << std::endl;
  for (std::string line; std::getline(std::cin, line);)
    std::cout << seen.take_text() << std::endl;
  (*server)->stop(1s);
  pool.stop();
  return 0;
}
