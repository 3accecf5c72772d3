#include <doctest/doctest.h>

#include <cstdint>
#include <map>
#include <string>

#include "actors/node/settings/host_resources.hpp"
#include "actors/node/settings/memory_shares.hpp"
#include "tests/unit/actors/node/settings/load_helper.hpp"

using namespace muster;

namespace {

constexpr std::uint64_t mib = std::uint64_t{1} << 20U;

cgroup_limits limits_in(std::map<std::string, std::string> files) {
  return find_cgroup_limits(
      [&](const std::string& path) { return files[path]; });
}

} // namespace

TEST_CASE("cgroup v2: the lowest limit of all ancestors counts") {
  CHECK(limits_in({{"/proc/self/cgroup", "0::/a/b:c\n"},
                   {"/proc/self/mountinfo",
                    "1 0 0:1 / /g rw shared:4 - cgroup2 cgroup2 rw\n"},
                   {"/g/a/cpu.max", "150000 100000\n"},
                   {"/g/a/memory.max", "2000\n"},
                   {"/g/a/b:c/cpu.max", "max 100000\n"},
                   {"/g/a/b:c/memory.max", "1000\n"}})
        == cgroup_limits{2, 1000});
}

TEST_CASE("cgroup v2: a container sees its cgroup as the root") {
  CHECK(limits_in(
            {{"/proc/self/cgroup", "0::/\n"},
             {"/proc/self/mountinfo", "1 0 0:1 / /g ro - cgroup2 cgroup rw\n"},
             {"/g/cpu.max", "10000 100000\n"},
             {"/g/memory.max", "max\n"}})
        == cgroup_limits{1, {}});
}

TEST_CASE("cgroup v1: a container has only its own subtree mounted") {
  CHECK(
      limits_in({{"/proc/self/cgroup",
                  "5:cpuset:/\n4:cpu,cpuacct:/d\\x2d1\n3:memory:/d/1\n0::/\n"},
                 {"/proc/self/mountinfo",
                  "1 0 0:1 /d\\134x2d1 /c ro - cgroup cgroup rw,cpu,cpuacct\n"
                  "2 0 0:2 /d/1 /m ro - cgroup cgroup rw,memory\n"
                  "3 0 0:2 /d/2 /other ro - cgroup cgroup rw,memory\n"},
                 {"/c/cpu.cfs_quota_us", "300000\n"},
                 {"/c/cpu.cfs_period_us", "100000\n"},
                 {"/m/memory.limit_in_bytes", "9000\n"},
                 {"/m/memory.stat", "rss 1\nhierarchical_memory_limit 5000\n"},
                 {"/other/memory.limit_in_bytes", "1\n"}})
      == cgroup_limits{3, 5000});
}

TEST_CASE("no cgroups, or none with a limit") {
  CHECK(limits_in({}) == cgroup_limits{});
  CHECK(limits_in({{"/proc/self/cgroup", "1:cpu,memory:/\n"},
                   {"/proc/self/mountinfo",
                    "1 0 0:1 / /g rw - cgroup cgroup rw,cpu,memory\n"},
                   {"/g/cpu.cfs_quota_us", "-1\n"},
                   {"/g/cpu.cfs_period_us", "100000\n"},
                   {"/g/memory.limit_in_bytes", "9223372036854771712\n"}})
        == cgroup_limits{});
}

TEST_CASE("a memory limit lowers defaults, but no explicit setting") {
  auto loaded = test::load({}).value();
  fit_to_memory(loaded, 256 * mib);
  CHECK(loaded.values.config.content_bytes_max == 10 * mib);
  CHECK(loaded.values.grpc.inbound_bytes_max == 10 * mib);
  CHECK(loaded.values.http.body_bytes_max == 32 * mib);
  CHECK(loaded.values.memory.unsent_bytes == 40 * mib);

  loaded = test::load({"--limits.fit-request-sizes=true"}).value();
  fit_to_memory(loaded, 256 * mib);
  CHECK(loaded.values.storage.config_cache_bytes == 6 * mib);
  CHECK(loaded.values.storage.block_cache_bytes == 3 * mib);
  CHECK(loaded.values.storage.write_buffer_bytes == 3 * mib);
  CHECK(loaded.values.http.body_bytes_max == 6 * mib);
  CHECK(loaded.values.memory.unsent_bytes == 24 * mib);
  CHECK(loaded.values.config.content_bytes_max == 3 * mib);
  CHECK(loaded.values.grpc.inbound_bytes_max == 3 * mib);

  loaded = test::load({"-DmaxContent=10MB", "--limits.fit-request-sizes=true"})
               .value();
  fit_to_memory(loaded, 256 * mib);
  CHECK(loaded.values.config.content_bytes_max == 10 * mib);
  CHECK(loaded.values.grpc.inbound_bytes_max == 10 * mib);
  CHECK(loaded.values.http.body_bytes_max == 20 * mib);

  loaded =
      test::load({"--storage.config-cache-size=128MB",
                  "--rocksdb.block-cache-mb=32", "--rocksdb.write-buffer-mb=16",
                  "--server.http.max-payload-size=32MB"})
          .value();
  fit_to_memory(loaded, 1);
  CHECK(loaded.values.storage.config_cache_bytes == 128 * mib);
  CHECK(loaded.values.storage.block_cache_bytes == 32 * mib);
  CHECK(loaded.values.storage.write_buffer_bytes == 16 * mib);
  CHECK(loaded.values.http.body_bytes_max == 32 * mib);
  CHECK(loaded.values.memory.row_cache_bytes == mib);
}

TEST_CASE("a generous memory limit keeps the defaults") {
  auto loaded = test::load({}).value();
  fit_to_memory(loaded, 32768 * mib);
  const settings usual;
  CHECK(loaded.values.storage.config_cache_bytes
        == usual.storage.config_cache_bytes);
  CHECK(loaded.values.memory.request_bytes == usual.memory.request_bytes);
  CHECK(loaded.values.memory.grpc_receive_bytes
        == usual.memory.grpc_receive_bytes);
}
