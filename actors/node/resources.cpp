#include "actors/node/resources.hpp"

#include <cstddef>
#include <cstdint>
#include <cstdlib>
#include <optional>

#include <spdlog/spdlog.h>

#include "actors/core/base/render_cache.hpp"
#include "actors/node/huge_pages.hpp"
#include "actors/node/settings/host_resources.hpp"
#include "actors/node/settings/memory_shares.hpp"

// Weak, because builds with a sanitizer do not link tcmalloc.
extern "C" [[gnu::weak]] int MallocExtension_SetNumericProperty(const char*,
                                                                std::size_t);

namespace muster {

namespace {

/// `variable` is tcmalloc's own way to set the property, and takes precedence.
void tune_allocator(const char* property, const char* variable,
                    std::size_t value) {
  if (&MallocExtension_SetNumericProperty != nullptr
      && secure_getenv(variable) == nullptr)
    MallocExtension_SetNumericProperty(property, value);
}

} // namespace

void fit_resources(loaded_settings& loaded) {
  const auto& s = loaded.values;
  const auto limit = s.memory.limit != 0 ? std::optional(s.memory.limit)
                                         : cgroup_memory_limit();
  // Huge pages keep more freed memory resident, which a small limit cannot
  // bear.
  if (!limit || *limit > (std::uint64_t{1} << 30U))
    use_huge_pages();
  if (limit)
    fit_to_memory(loaded, *limit);
  render_cache::set_budget(s.memory.response_cache_bytes);
  if (!limit) {
    spdlog::info("resources: {} CPU(s), no memory limit", usable_cpus());
    return;
  }
  const auto in_mib = [](std::uint64_t bytes) { return bytes >> 20U; };
  tune_allocator("tcmalloc.max_total_thread_cache_bytes",
                 "TCMALLOC_MAX_TOTAL_THREAD_CACHE_BYTES",
                 s.memory.thread_cache_bytes);
  // Freed pages otherwise stay resident and count against the limit.
  if (in_mib(*limit) <= 512)
    tune_allocator("tcmalloc.aggressive_memory_decommit",
                   "TCMALLOC_AGGRESSIVE_DECOMMIT", 1);
  spdlog::info(
      "resources: {} CPU(s), memory limit {} MiB ({}); config cache "
      "{} MiB, block cache {} MiB, write buffer {} MiB, largest "
      "config {} MiB",
      usable_cpus(), in_mib(*limit),
      s.memory.limit != 0 ? "limits.memory" : "cgroup",
      in_mib(s.storage.config_cache_bytes), in_mib(s.storage.block_cache_bytes),
      in_mib(s.storage.write_buffer_bytes), in_mib(s.config.content_bytes_max));
  if (const auto caches =
          s.storage.config_cache_bytes + s.storage.block_cache_bytes
          + s.storage.write_buffer_bytes + s.memory.response_cache_bytes;
      caches > *limit)
    spdlog::warn("the caches can grow to {} MiB, which exceeds the memory "
                 "limit of {} MiB; lower or remove storage.config-cache-size, "
                 "limits.response-cache-size, storage.rocksdb.block-cache-mb "
                 "or storage.rocksdb.write-buffer-mb",
                 in_mib(caches), in_mib(*limit));
}

} // namespace muster
