#include "actors/core/cluster/member_address.hpp"

#include <string>

#include "actors/core/base/host_port.hpp"

namespace muster::cluster {

result<member> member_like(std::string_view address, const member& like) {
  const auto none = [&] {
    return fail(errc::invalid_argument,
                "'" + std::string(address)
                    + "' is not a valid address; expected host:port");
  };
  const auto at = parse_host_port(address);
  if (!at)
    return none();
  const auto shifted = [&](std::uint16_t of_like) {
    return at->port + of_like - like.http_port;
  };
  const auto sdk = shifted(like.sdk_port);
  const auto cluster_port = shifted(like.cluster_port);
  for (const auto each : {sdk, cluster_port})
    if (each < 1 || each > 65535)
      return none();
  return member{.id = id_of(at->host, at->port),
                .host = at->host,
                .http_port = at->port,
                .sdk_port = static_cast<std::uint16_t>(sdk),
                .cluster_port = static_cast<std::uint16_t>(cluster_port)};
}

} // namespace muster::cluster
