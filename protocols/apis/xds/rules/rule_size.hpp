#pragma once

#include <cstddef>
#include <string_view>

#include "protocols/apis/xds/rules/rules.hpp"

/// Estimates of the memory that parsed traffic rules take. A short text can
/// expand greatly, because each match of each host gets its own copy of a
/// route. Pure, any thread.
namespace muster::xds {

inline constexpr std::size_t document_size_max = std::size_t{4} << 20U;
inline constexpr std::size_t namespace_size_max = std::size_t{16} << 20U;
inline constexpr std::string_view namespace_size_message =
    "the rules of this namespace expand to more than 16 MiB";
/// For gRPC, each inverted header condition doubles a route, up to this many.
inline constexpr std::size_t doubled_conditions_max = 3;

std::size_t size_of(const route& target);
std::size_t size_of(const rule_document& document);

} // namespace muster::xds
