#pragma once

#include <cstdint>
#include <functional>
#include <optional>
#include <string>

/// The CPUs and the memory that this process is allowed to use.
namespace muster {

struct cgroup_limits {
  std::optional<unsigned> cpus; ///< the quota, rounded up
  std::optional<std::uint64_t> memory_bytes;

  bool operator==(const cgroup_limits&) const = default;
};

/// Returns a file's content, or an empty string if it cannot be read.
using system_file_reader = std::function<std::string(const std::string& path)>;

/// The lowest limits of the process's cgroups and their ancestors, for cgroup
/// v1, v2 and hybrid systems. Does no I/O except through `read`.
cgroup_limits find_cgroup_limits(const system_file_reader& read);

/// The CPUs of the affinity mask, or the cgroup's quota if that is lower. At
/// least 1, and the same for the life of the process. Any thread.
unsigned usable_cpus();

/// The cgroup's current limit, if it is below the host's memory. Any thread.
std::optional<std::uint64_t> cgroup_memory_limit();

} // namespace muster
