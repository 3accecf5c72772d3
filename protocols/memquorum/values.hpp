#pragma once

#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "actors/core/raft/quick_reader.hpp"
#include "protocols/memquorum/shards.hpp"

/// A user's values. Reads see all that was acknowledged before, anywhere.
/// Nothing here asks who may do it. Views live until the coroutine has ended.
namespace muster::memquorum {

inline constexpr std::string_view value_was_set = "Value set successfully";

/// No value: the key is deleted, and the answer says whether it existed.
awaitable<result<bool>> write_value(common::asker by, std::string_view user,
                                    std::string_view key,
                                    std::optional<std::string_view> value);

/// `tables`: this node's; may be null.
awaitable<result<std::optional<std::string>>>
read_value(common::asker by, std::string_view user, std::string_view key,
           const raft::quick_reader* tables = nullptr);

/// In the order of their bytes; an empty pattern is `*`. `out_of_range`: more
/// than one answer holds.
awaitable<result<std::vector<std::string>>>
list_keys(common::asker by, std::string_view user, std::string_view pattern);

/// What clients are told of a write that nobody answered.
error of_write(error why);

} // namespace muster::memquorum
