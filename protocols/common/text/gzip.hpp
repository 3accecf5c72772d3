#pragma once

#include <cstddef>
#include <string>
#include <string_view>

#include "actors/core/base/result.hpp"

namespace muster::common {

/// Quickly rather than well. Any thread.
std::string gzip(std::string_view bytes);

/// `data_loss` if that is no whole gzip, or holds more than `bytes_max`.
result<std::string> gunzip(std::string_view bytes, std::size_t bytes_max);

} // namespace muster::common
