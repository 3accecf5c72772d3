#include "actors/node/descriptors.hpp"

#include <cerrno>
#include <string>
#include <system_error>
#include <thread>

#include <sys/resource.h>

#include <spdlog/spdlog.h>

#include "actors/node/settings/descriptor_shares.hpp"
#include "storage/descriptors/descriptor_reserve.hpp"

namespace muster {

result<int> fit_descriptors(settings& s) {
  rlimit limit{};
  if (getrlimit(RLIMIT_NOFILE, &limit) != 0)
    return fail(errc::internal, "cannot learn how many files may be open: "
                                    + std::generic_category().message(errno));
  auto& http = s.http.connections_max;
  auto& grpc = s.grpc.connections_max;
  // Consul's port takes as many connections as the main one.
  const std::uint32_t ports = s.consul.enabled ? 2 : 1;
  auto shares = divide_descriptors(
      limit.rlim_max, std::thread::hardware_concurrency(), ports * http, grpc);
  if (!shares)
    return std::unexpected(shares.error());
  shares->http_connections = (shares->http_connections + ports - 1) / ports;
  if (shares->http_connections != http || shares->grpc_connections != grpc)
    spdlog::warn(
        "this process may have {} open files (ulimit -n, "
        "LimitNOFILE): it takes at most {} connections by HTTP instead "
        "of {}, and {} by gRPC instead of {}",
        limit.rlim_max, shares->http_connections, http,
        shares->grpc_connections, grpc);
  http = shares->http_connections;
  grpc = shares->grpc_connections;
  if (const auto kept = storage::descriptor_reserve::keep(shares->reserved);
      !kept)
    spdlog::warn("{}", kept.error().message);
  return shares->table_files;
}

} // namespace muster
