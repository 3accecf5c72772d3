#include "actors/node/settings/memory_shares.hpp"

#include <algorithm>
#include <string>

namespace muster {

void fit_to_memory(loaded_settings& loaded, std::uint64_t limit) {
  constexpr std::uint64_t mebibyte = std::uint64_t{1} << 20U;
  // For the program, its threads, connections and instances.
  constexpr std::uint64_t reserved = 160 * mebibyte;
  const auto spare = std::max(limit, reserved + 32 * mebibyte) - reserved;
  const auto lower = [](std::uint64_t& value, std::uint64_t share) {
    value = std::min(value, share);
  };
  const auto lower_default = [&](const std::string& name, std::uint64_t& value,
                                 std::uint64_t share) {
    if (!loaded.given.contains("muster." + name))
      lower(value, share);
  };
  auto& s = loaded.values;
  lower_default("storage.config-cache-size", s.storage.config_cache_bytes,
                spare / 16);
  lower_default("storage.rocksdb.block-cache-mb", s.storage.block_cache_bytes,
                spare / 32);
  lower_default("storage.rocksdb.write-buffer-mb", s.storage.write_buffer_bytes,
                spare / 32);
  if (s.memory.fits_request_sizes) {
    // A write is copied about twelve times on its way to the disk.
    lower_default("config.maxContent", s.config.content_bytes_max, spare / 32);
    lower_default("remote.server.grpc.sdk.max-inbound-message-size",
                  s.grpc.inbound_bytes_max,
                  std::max(spare / 32, s.config.content_bytes_max));
    lower_default("server.http.max-payload-size", s.http.body_bytes_max,
                  std::max(spare / 16, 2 * s.config.content_bytes_max));
  }
  lower_default("limits.unsent-responses", s.memory.unsent_bytes,
                std::max(spare / 4, 4 * s.config.content_bytes_max));
  lower_default("limits.response-cache-size", s.memory.response_cache_bytes,
                spare / 16);
  lower(s.memory.row_cache_bytes, spare / 32);
  lower(s.memory.thread_cache_bytes, spare / 16);
  // Small requests must still pass while the largest one arrives.
  lower(s.memory.request_bytes,
        std::max(spare / 16, s.http.body_bytes_max / 3 * 4));
  lower(s.memory.grpc_receive_bytes,
        std::max(spare / 8, 2 * s.grpc.inbound_bytes_max));
  s.memory.requests_max = spare / (std::uint64_t{32} << 10U);
}

} // namespace muster
