#include "actors/node/descriptors.hpp"

#include <cerrno>
#include <system_error>

#include <sys/resource.h>

#include <spdlog/spdlog.h>

#include "actors/node/settings/descriptor_shares.hpp"
#include "actors/node/settings/host_resources.hpp"
#include "actors/node/settings/modules.hpp"
#include "storage/descriptors/descriptor_reserve.hpp"

namespace muster {

result<int> fit_descriptors(settings& s) {
  rlimit limit{};
  if (getrlimit(RLIMIT_NOFILE, &limit) != 0)
    return fail(errc::internal, "cannot read the open file limit: "
                                    + std::generic_category().message(errno));
  auto& http = s.http.connections_max;
  auto& grpc = s.grpc.connections_max;
  auto& shared = s.edit<frontend::shared_settings>().http.connections_max;
  // By default, further ports get as many connections as the first of their
  // kind.
  std::uint32_t grpc_ports = 1;
  std::uint32_t all_http = http;
  for (const auto& each : ports_of(enabled_modules(s), s))
    if (each.spec->kind == frontend::port_kind::grpc)
      ++grpc_ports;
    else if (each.spec->kind == frontend::port_kind::http)
      all_http += each.connections_max != 0 ? each.connections_max : http;
  auto shares = divide_descriptors(limit.rlim_max, usable_cpus(), all_http,
                                   grpc_ports * grpc);
  MUSTER_TRY(shares);
  const auto part_of = [all_http,
                        granted = std::uint64_t{shares->http_connections}](
                           std::uint32_t wanted) {
    return static_cast<std::uint32_t>((wanted * granted + all_http - 1)
                                      / all_http);
  };
  shared = part_of(shared);
  shares->http_connections = part_of(http);
  shares->grpc_connections =
      (shares->grpc_connections + grpc_ports - 1) / grpc_ports;
  if (shares->http_connections != http || shares->grpc_connections != grpc)
    spdlog::warn("the open file limit is {} (ulimit -n, LimitNOFILE), so "
                 "connections are limited to {} instead of {} for HTTP, and to "
                 "{} instead of {} for gRPC",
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
