#pragma once

#include <cstddef>
#include <string>
#include <string_view>

#include "protocols/consul/v1/base/call.hpp"

/// Limits of stored fields that Consul does not have. Names and tags are copied
/// into other records, so the size of the request does not limit their cost.
namespace muster::consul::v1 {

inline constexpr std::size_t name_length_max = 4'096;
/// A key must fit into a URL with every byte percent-encoded.
inline constexpr std::size_t key_length_max = 16'384;
inline constexpr std::size_t registered_checks_max = 256;

/// Refuses the request if `count`, given in `unit`, is above `max`.
inline void limit_count(std::string_view what, std::size_t count,
                        std::size_t max, std::string_view unit) {
  if (count > max)
    refuse(400, std::string(what) + " has " + std::to_string(count) + ' '
                    + std::string(unit) + "; reduce it to at most "
                    + std::to_string(max));
}

inline void limit_length(std::string_view what, std::string_view value,
                         std::size_t bytes_max = name_length_max) {
  limit_count(what, value.size(), bytes_max, "bytes");
}

} // namespace muster::consul::v1
