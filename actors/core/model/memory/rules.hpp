#pragma once

#include <cstddef>
#include <cstdint>
#include <string_view>

#include "actors/core/base/ids.hpp"
#include "actors/core/base/result.hpp"

/// Whose a key is, where it lives and how large it may be: the same for every
/// way in. Pure, any thread.
namespace muster::model::memory {

inline constexpr std::uint32_t domain_number = 4;

/// Of a user, a topic, a group and a pattern.
inline constexpr std::size_t name_bytes_max = 256;
inline constexpr std::size_t key_bytes_max = 1'024;
/// With its key it fits into the 4 MiB that gRPC's clients take.
inline constexpr std::size_t value_bytes_max =
    (std::size_t{4} << 20) - (std::size_t{4} << 10);

/// Java's `String.hashCode` of a text in UTF-8. A byte that begins no character
/// counts as U+FFFD.
std::int32_t java_hash(std::string_view text) noexcept;

/// The floor modulus of that. Part of the disk format: never change.
std::uint32_t shard_of(std::string_view user, std::uint64_t shards) noexcept;

inline partition_id partition_of_shard(std::uint32_t shard) noexcept {
  return partition_id{std::uint64_t{shard} + 1};
}

struct owned_key {
  std::string_view user;
  std::string_view key;
  bool operator==(const owned_key&) const = default;
};

/// `user:U:K` and `U:K` are U's key K. Where there is no K the whole text is
/// the key, and where there is no U it is the user, too. An empty text is the
/// key `unknown` of the user `default`. The views are into `combined`.
owned_key split_key(std::string_view combined) noexcept;

/// `invalid_argument` naming `what`, unless it is UTF-8 of 1 to `bytes_max`
/// bytes.
result<void> check_name(std::string_view what, std::string_view name,
                        std::size_t bytes_max = name_bytes_max);
result<void> check_key(std::string_view user, std::string_view key);
result<void> check_value(std::string_view value);

} // namespace muster::model::memory
