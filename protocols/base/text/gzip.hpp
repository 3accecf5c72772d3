#pragma once

#include <cstddef>
#include <optional>
#include <string>
#include <string_view>

#include "actors/core/base/result.hpp"

namespace muster::common {

/// Compresses for speed rather than size. It can run on any thread.
std::string gzip(std::string_view bytes);
/// Compresses for size, which suits data that is sent many times.
std::string gzip_smallest(std::string_view bytes);
/// Uses zlib's default level, and gives up once the result exceeds `bytes_max`.
std::optional<std::string> gzip_within(std::string_view bytes,
                                       std::size_t bytes_max);

/// Fails with `data_loss` if the data is not complete gzip or expands beyond
/// `bytes_max`.
result<std::string> gunzip(std::string_view bytes, std::size_t bytes_max);

} // namespace muster::common
