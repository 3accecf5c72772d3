#include "actors/node/settings/descriptor_shares.hpp"

#include <algorithm>
#include <string>

namespace muster {

namespace {

/// These cover logs, outgoing calls, listeners and each core's event loops.
constexpr std::uint64_t reserved_files = 48;
constexpr std::uint64_t own_per_core = 10;
/// Two connections to each of a few peers, and as many again for reconnects.
constexpr std::uint64_t other_nodes = 32;
/// Both databases' logs, manifests and flush and compaction output, plus all
/// open files of the audit log.
constexpr std::uint64_t written_files = 40 + 28;
constexpr std::uint64_t table_files_min = 20;
constexpr std::uint64_t table_files_max = 256;
/// A server for fewer clients would be useless.
constexpr std::uint64_t clients_min = 16;

} // namespace

result<descriptor_shares> divide_descriptors(std::uint64_t allowed,
                                             unsigned cores,
                                             std::uint32_t http_requested,
                                             std::uint32_t grpc_requested) {
  const auto not_stored = reserved_files + own_per_core * cores + other_nodes;
  const auto least =
      not_stored + written_files + 2 * table_files_min + clients_min;
  if (allowed < least)
    return fail(errc::resource_exhausted,
                "the open file limit is " + std::to_string(allowed)
                    + " (ulimit -n, LimitNOFILE); raise it to "
                    + std::to_string(least) + " or more");
  descriptor_shares out;
  const auto table_files =
      std::clamp(allowed / 16, table_files_min, table_files_max);
  out.table_files = static_cast<int>(table_files);
  out.reserved = static_cast<std::size_t>(written_files + 2 * table_files);
  const auto left = allowed - not_stored - out.reserved;
  const std::uint64_t wanted = std::uint64_t{http_requested} + grpc_requested;
  const auto share = [&](std::uint32_t of_these) {
    return wanted <= left ? of_these
                          : static_cast<std::uint32_t>(std::max<std::uint64_t>(
                              1, left * of_these / wanted));
  };
  out.http_connections = share(http_requested);
  out.grpc_connections = share(grpc_requested);
  return out;
}

} // namespace muster
