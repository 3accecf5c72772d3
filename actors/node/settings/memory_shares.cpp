#include "actors/node/settings/memory_shares.hpp"

#include <algorithm>
#include <string>

namespace muster {

void fit_to_memory(loaded_settings& loaded, std::uint64_t limit) {
  constexpr std::uint64_t mebibyte = std::uint64_t{1} << 20U;
  // For the program, its threads and the copies of one large write.
  constexpr std::uint64_t reserved = 128 * mebibyte;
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
                spare / 8);
  lower_default("storage.rocksdb.block-cache-mb", s.storage.block_cache_bytes,
                spare / 32);
  lower_default("storage.rocksdb.write-buffer-mb", s.storage.write_buffer_bytes,
                spare / 32);
  // A body must still hold the largest config, with some of it escaped.
  lower_default("server.http.max-payload-size", s.http.body_bytes_max,
                std::max(spare / 8, s.config.content_bytes_max * 3 / 2));
  lower(s.memory.row_cache_bytes, spare / 32);
  lower(s.memory.thread_cache_bytes, spare / 16);
  lower(s.memory.request_bytes, spare / 8);
  lower(s.memory.grpc_receive_bytes, spare / 4);
  s.memory.requests_max = spare / (std::uint64_t{32} << 10U);
}

} // namespace muster
