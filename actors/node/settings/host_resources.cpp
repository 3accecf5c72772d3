#include "actors/node/settings/host_resources.hpp"

#include <algorithm>
#include <cstddef>
#include <fstream>
#include <sstream>
#include <string_view>
#include <thread>
#include <vector>

#include <sched.h>
#include <unistd.h>

#include "actors/core/base/ascii.hpp"
#include "actors/core/base/split.hpp"
#include "actors/core/base/text.hpp"

namespace muster {
namespace {

/// cgroup v1 shows "no limit" as a number close to 2^63.
constexpr std::uint64_t unlimited_memory = std::uint64_t{1} << 60U;

bool lists_controller(std::string_view list, std::string_view controller) {
  return std::ranges::count(split(list, ','), controller) > 0;
}

/// The process's path in the v1 hierarchy of `controller`, or in the v2
/// hierarchy if that is empty. Lines are ID:CONTROLLERS:PATH.
std::optional<std::string_view> own_cgroup(std::string_view cgroups,
                                           std::string_view controller) {
  for (const auto line : split(cgroups, '\n'))
    if (const auto fields = split(line, ':');
        fields.size() >= 3 && lists_controller(fields[1], controller))
      return line.substr(fields[0].size() + fields[1].size() + 2);
  return std::nullopt;
}

/// mountinfo writes a backslash, which systemd uses in its names, as \134.
std::string unescape_mount_path(std::string_view text) {
  std::string out;
  for (std::size_t at = 0; at < text.size(); ++at)
    if (text[at] == '\\' && at + 3 < text.size()) {
      out += static_cast<char>((text[at + 1] - '0') * 64
                               + (text[at + 2] - '0') * 8 + text[at + 3] - '0');
      at += 3;
    } else {
      out += text[at];
    }
  return out;
}

/// The directories of the process's cgroup and of its visible ancestors.
std::vector<std::string> cgroup_directories(std::string_view cgroups,
                                            std::string_view mounts,
                                            std::string_view controller) {
  std::vector<std::string> out;
  const auto own = own_cgroup(cgroups, controller);
  if (!own)
    return out;
  for (const auto line : split(mounts, '\n')) {
    // ID PARENT DEVICE ROOT MOUNT-POINT ... - TYPE SOURCE OPTIONS
    const auto fields = split(line, ' ');
    if (fields.size() < 10)
      continue;
    const auto type = fields[fields.size() - 3];
    if (controller.empty()
            ? type != "cgroup2"
            : type != "cgroup" || !lists_controller(fields.back(), controller))
      continue;
    // A container may have only its own part of the hierarchy mounted.
    const auto root =
        fields[3] == "/" ? std::string() : unescape_mount_path(fields[3]);
    if (!(std::string(*own) + '/').starts_with(root + '/'))
      continue;
    out.push_back(unescape_mount_path(fields[4]));
    for (const auto step : split(own->substr(root.size()), '/'))
      if (!step.empty())
        out.push_back(out.back() + '/' + std::string(step));
  }
  return out;
}

void lower_cpus(cgroup_limits& limits, std::string_view quota_text,
                std::string_view period_text) {
  const auto quota =
      parse_number<std::uint64_t>(ascii::trim_space(quota_text)).value_or(0);
  const auto period =
      parse_number<std::uint64_t>(ascii::trim_space(period_text)).value_or(0);
  if (quota == 0 || period == 0)
    return;
  const auto cpus = static_cast<unsigned>(
      std::min<std::uint64_t>((quota - 1) / period + 1, 1U << 16U));
  limits.cpus = std::min(limits.cpus.value_or(cpus), cpus);
}

void lower_memory(cgroup_limits& limits, std::string_view text) {
  const auto bytes =
      parse_number<std::uint64_t>(ascii::trim_space(text)).value_or(0);
  if (bytes != 0 && bytes < unlimited_memory)
    limits.memory_bytes = std::min(limits.memory_bytes.value_or(bytes), bytes);
}

std::string read_system_file(const std::string& path) {
  const std::ifstream in(path);
  std::ostringstream text;
  text << in.rdbuf();
  return text.str();
}

unsigned affinity_cpus() {
  cpu_set_t allowed{};
  return sched_getaffinity(0, sizeof allowed, &allowed) == 0
             ? static_cast<unsigned>(CPU_COUNT(&allowed))
             : std::thread::hardware_concurrency();
}

} // namespace

cgroup_limits find_cgroup_limits(const system_file_reader& read) {
  const auto cgroups = read("/proc/self/cgroup");
  const auto mounts = read("/proc/self/mountinfo");
  cgroup_limits out;
  for (const auto& each : cgroup_directories(cgroups, mounts, "")) {
    const auto cpu = read(each + "/cpu.max");
    if (const auto words = split(cpu, ' '); words.size() == 2)
      lower_cpus(out, words[0], words[1]);
    lower_memory(out, read(each + "/memory.max"));
  }
  for (const auto& each : cgroup_directories(cgroups, mounts, "cpu"))
    lower_cpus(out, read(each + "/cpu.cfs_quota_us"),
               read(each + "/cpu.cfs_period_us"));
  for (const auto& each : cgroup_directories(cgroups, mounts, "memory")) {
    lower_memory(out, read(each + "/memory.limit_in_bytes"));
    // This includes the ancestors that are not mounted.
    constexpr std::string_view inherited = "hierarchical_memory_limit ";
    const auto statistics = read(each + "/memory.stat");
    for (const auto line : split(statistics, '\n'))
      if (line.starts_with(inherited))
        lower_memory(out, line.substr(inherited.size()));
  }
  return out;
}

unsigned usable_cpus() {
  static const unsigned cpus = [] {
    const auto allowed = std::max(1U, affinity_cpus());
    const auto quota = find_cgroup_limits(&read_system_file).cpus;
    return std::min(allowed, quota.value_or(allowed));
  }();
  return cpus;
}

std::optional<std::uint64_t> cgroup_memory_limit() {
  const auto limit = find_cgroup_limits(&read_system_file).memory_bytes;
  const auto installed = static_cast<std::uint64_t>(sysconf(_SC_PHYS_PAGES))
                         * static_cast<std::uint64_t>(sysconf(_SC_PAGESIZE));
  return limit && *limit < installed ? limit : std::nullopt;
}

} // namespace muster
