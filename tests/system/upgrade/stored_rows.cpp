// stored_rows DIR: what is in a data directory, one row a line, as the storage
// library reads it: partition, table and key of each row of the tables, index
// of each entry of the logs, each with its bytes in hexadecimal digits.
#include <cstdio>
#include <filesystem>
#include <string>
#include <string_view>

#include "storage/rocksdb/engine.hpp"

namespace muster {
namespace {

constexpr std::size_t read_bytes_max = std::size_t{1} << 20;

std::string hex(std::string_view bytes) {
  constexpr char digits[] = "0123456789abcdef";
  std::string out;
  out.reserve(2 * bytes.size());
  for (const char c : bytes) {
    const auto byte = static_cast<unsigned char>(c);
    out += {digits[byte >> 4U], digits[byte & 15U]};
  }
  return out;
}

result<void> print_tables(raft::state_store& tables, partition_id group) {
  auto open = tables.export_group(group);
  if (!open)
    return std::unexpected(open.error());
  return (*open)->read(
      {}, [&](table_id table, std::string_view key, std::string_view value) {
        std::printf("row %u %u %s %s\n", static_cast<unsigned>(group.value),
                    static_cast<unsigned>(table), hex(key).c_str(),
                    hex(value).c_str());
        return true;
      });
}

result<void> print_log(raft::log_store& logs, partition_id group) {
  const auto stored = logs.load(group);
  if (!stored)
    return std::unexpected(stored.error());
  auto next = stored->snapshot.last.index.next();
  while (next <= stored->last) {
    const auto some =
        logs.read(group, next, stored->last.next(), read_bytes_max);
    if (!some)
      return std::unexpected(some.error());
    for (const auto& each : *some)
      std::printf("log %u %llu %s\n", static_cast<unsigned>(group.value),
                  static_cast<unsigned long long>(each.index.value),
                  each.payload ? hex(*each.payload).c_str() : "");
    next.value += some->size();
  }
  return {};
}

result<void> print_all(const char* directory) {
  storage::engine_options options;
  options.data.directory = directory;
  if (!std::filesystem::exists(options.data.directory / "IDENTITY"))
    return fail(errc::invalid_argument, "there is no data directory");
  const auto engine = storage::engine::open(options);
  if (!engine)
    return std::unexpected(engine.error());
  // Partition 0 and those of configs.
  for (std::uint32_t p = 0; p <= (*engine)->owner().partitions; ++p) {
    const partition_id group{p};
    if (auto done = print_tables((*engine)->tables(), group); !done)
      return done;
    if (auto done = print_log((*engine)->logs(), group); !done)
      return done;
  }
  return {};
}

} // namespace
} // namespace muster

int main(int argc, char** argv) {
  if (argc != 2) {
    std::fprintf(stderr, "usage: stored_rows DIR\n");
    return 2;
  }
  const auto done = muster::print_all(argv[1]);
  if (!done)
    std::fprintf(stderr, "%s\n", done.error().message.c_str());
  return done ? 0 : 1;
}
