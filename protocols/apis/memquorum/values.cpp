#include "protocols/apis/memquorum/values.hpp"

#include <utility>

#include "actors/core/model/memquorum/value_row.hpp"

namespace muster::memquorum {

namespace {

/// The limit on a list, including per-key overhead. gRPC clients accept 4 MiB.
constexpr std::size_t list_bytes_max = std::size_t{3} << 20;
constexpr std::size_t bytes_around_key = 4;

/// A standalone node needs no read barrier, because it alone acknowledges
/// writes, after they are in its tables. Returns false if the shard must be
/// queried.
bool peek(const api::node& node, const raft::quick_reader& tables,
          std::string_view user, std::string_view key,
          std::optional<std::string>& value) {
  if (!node.facts().standalone || node.state() != api::node_state::serving)
    return false;
  using finding = raft::quick_reader::finding;
  std::string row;
  const auto found =
      tables.peek(rules::partition_of_shard(shard_of(node, user)),
                  rules::value_table, rules::value_row(user, key), row);
  if (found == finding::there)
    value = std::move(row);
  return found != finding::not_at_hand;
}

} // namespace

error to_write_error(error why) {
  if (why.code != errc::unknown && why.code != errc::deadline_exceeded)
    return why;
  return {errc::unknown, "the outcome of the write is unknown: " + why.message};
}

awaitable<result<bool>> write_value(common::call_scope by,
                                    std::string_view user, std::string_view key,
                                    std::optional<std::string_view> value) {
  MUSTER_CO_TRY(rules::check_key(user, key));
  stored::Change change;
  auto& write = *change.mutable_write();
  write.mutable_user()->assign(user);
  write.mutable_key()->assign(key);
  if (value)
    write.mutable_value()->assign(*value);
  auto done = co_await change_shard(by, shard_of(by.node, user), change);
  if (!done)
    co_return std::unexpected(to_write_error(std::move(done.error())));
  co_return done->existed;
}

awaitable<result<std::optional<std::string>>>
read_value(common::call_scope by, std::string_view user, std::string_view key,
           const raft::quick_reader* tables) {
  MUSTER_CO_TRY(rules::check_key(user, key));
  std::optional<std::string> value;
  if (tables != nullptr && peek(by.node, *tables, user, key, value))
    co_return value;
  stored::Read what;
  what.mutable_value()->mutable_user()->assign(user);
  what.mutable_value()->mutable_key()->assign(key);
  auto found = co_await read_shard(by, shard_of(by.node, user), std::move(what),
                                   consistency::linearizable);
  MUSTER_CO_TRY(found);
  if (found->has_value())
    value = std::move(*found->mutable_value());
  co_return value;
}

awaitable<result<std::vector<std::string>>>
list_keys(common::call_scope by, std::string_view user,
          std::string_view pattern) {
  if (pattern.empty())
    pattern = "*";
  auto fine = rules::check_name("userId", user);
  if (fine)
    fine = rules::check_name("pattern", pattern);
  MUSTER_CO_TRY(fine);
  stored::Read what;
  auto& wanted = *what.mutable_keys();
  wanted.mutable_user()->assign(user);
  wanted.mutable_pattern()->assign(pattern);
  std::vector<std::string> keys;
  std::size_t bytes = 0;
  auto how = consistency::linearizable;
  while (by.node.time().steady() < by.meta.deadline) {
    auto page = co_await read_shard(by, shard_of(by.node, user), what, how);
    MUSTER_CO_TRY(page);
    for (auto& key : *page->mutable_keys()) {
      bytes += key.size() + bytes_around_key;
      keys.push_back(std::move(key));
    }
    if (bytes > list_bytes_max)
      co_return fail(errc::out_of_range,
                     "the matching keys exceed 3 MiB; use a narrower pattern");
    if (page->next_key().empty())
      co_return keys;
    wanted.set_from(page->next_key());
    how = consistency::local;
  }
  co_return fail(
      errc::deadline_exceeded,
      "too many keys to scan; begin the pattern with a literal prefix");
}

} // namespace muster::memquorum
