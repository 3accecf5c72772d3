#pragma once

#include <cstddef>
#include <cstdint>
#include <string_view>

#include "actors/core/base/ids.hpp"
#include "actors/core/base/result.hpp"

/// Key ownership, sharding and size rules of MemQuorum, the key-value and
/// stream API, shared by all its protocols. Pure, any thread.
namespace muster::model::memory {

inline constexpr std::uint32_t domain_number = 4;

/// The limit for a user, a topic, a group and a pattern.
inline constexpr std::size_t name_bytes_max = 256;
inline constexpr std::size_t key_bytes_max = 1'024;
/// A value and its key must fit into the 4 MiB that gRPC clients accept.
inline constexpr std::size_t value_bytes_max =
    (std::size_t{4} << 20) - (std::size_t{4} << 10);

/// Computes Java's `String.hashCode` of UTF-8 text. An invalid byte counts as
/// U+FFFD.
std::int32_t java_hash(std::string_view text) noexcept;

/// The floor modulus of that hash. It is part of the disk format and must never
/// change.
std::uint32_t shard_of(std::string_view user, std::uint64_t shards) noexcept;

inline partition_id partition_of_shard(std::uint32_t shard) noexcept {
  return partition_id{std::uint64_t{shard} + 1};
}

struct owned_key {
  std::string_view user;
  std::string_view key;
  bool operator==(const owned_key&) const = default;
};

/// Splits `user:U:K` or `U:K` into user U and key K. Without K, the whole text
/// is the key; without U, it is also the user. An empty text is the key
/// `unknown` of the user `default`. The views point into `combined`.
owned_key split_key(std::string_view combined) noexcept;

/// Fails with `invalid_argument`, naming `subject`, unless `name` is 1 to
/// `bytes_max` bytes of UTF-8.
result<void> check_name(std::string_view subject, std::string_view name,
                        std::size_t bytes_max = name_bytes_max);
result<void> check_key(std::string_view user, std::string_view key);
result<void> check_value(std::string_view value);

} // namespace muster::model::memory
