#pragma once

#include <cstddef>
#include <string_view>
#include <utility>

#include "actors/core/base/field_lengths.hpp"
#include "protocols/apis/consul/v1/base/call.hpp"

/// Size limits that Muster adds to Consul's API. Names and tags are copied into
/// other records, so the size of the request does not limit their cost.
namespace muster::consul::v1 {

inline constexpr std::size_t name_length_max = field_bytes_max;
/// A key must fit into a URL with every byte percent-encoded.
inline constexpr std::size_t key_length_max = 16'384;
inline constexpr std::size_t registered_checks_max = 256;
/// The limit on a check's notes, and on its output in a catalog registration.
inline constexpr std::size_t notes_length_max = std::size_t{128} << 10U;
/// The limit on a whole node, service, check, session or JSON document.
inline constexpr std::size_t record_bytes_max = std::size_t{512} << 10U;

/// Refuses the request if `count`, given in `unit`, is above `max`.
inline void limit_count(std::string_view subject, std::size_t count,
                        std::size_t max, std::string_view unit) {
  if (auto fault = check_count(subject, count, max, unit))
    refuse(400, std::move(*fault));
}

inline void limit_length(std::string_view subject, std::string_view value,
                         std::size_t bytes_max = name_length_max) {
  limit_count(subject, value.size(), bytes_max, "bytes");
}

template <class Record>
void limit_record(std::string_view subject, const Record& record) {
  limit_count(subject, record.ByteSizeLong(), record_bytes_max, "bytes");
}

} // namespace muster::consul::v1
