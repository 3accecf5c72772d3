#pragma once

#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "actors/core/raft/quick_reader.hpp"
#include "protocols/apis/memquorum/shards.hpp"

/// The per-user key-value store of the MemQuorum API. Reads see all writes that
/// any node has acknowledged. Nothing here checks permissions. Views must stay
/// valid until the coroutine ends.
namespace muster::memquorum {

inline constexpr std::string_view value_was_set = "Value set successfully";
/// Kafka delivers arbitrary bytes, but the API's values are strings.
inline constexpr std::string_view value_is_binary =
    "the value is not UTF-8; read it over HTTP with ?encoding=base64";

/// Without a value, deletes the key and returns whether it existed.
awaitable<result<bool>> write_value(common::call_scope by,
                                    std::string_view user, std::string_view key,
                                    std::optional<std::string_view> value);

/// `tables` reads this node's tables and may be null.
awaitable<result<std::optional<std::string>>>
read_value(common::call_scope by, std::string_view user, std::string_view key,
           const raft::quick_reader* tables = nullptr);

/// Returns the keys in byte order. An empty pattern means `*`. Fails with
/// `out_of_range` if they do not fit into one response.
awaitable<result<std::vector<std::string>>> list_keys(common::call_scope by,
                                                      std::string_view user,
                                                      std::string_view pattern);

/// Converts the error of a write whose outcome is unknown for the client.
error to_write_error(error why);

} // namespace muster::memquorum
