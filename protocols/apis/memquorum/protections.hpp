#pragma once

#include <cstdint>
#include <string_view>

#include "actors/core/base/text.hpp"
#include "protocols/frontend/module/foreign_protection.hpp"

/// MemQuorum's settings that protect data. The node checks those of Spring.
namespace muster::memquorum::protections {

using namespace frontend::protections;

/// `cluster.replicas` takes 3 and 5, and ignores other numbers.
inline bool is_ignored_higher_factor(std::string_view value) {
  const auto factor = parse_number<std::uint64_t>(value).value_or(0);
  return factor > 3 && factor != 5;
}

inline constexpr rule<> rules[] = {
    {"memquorum.replication.factor", &is_ignored_higher_factor,
     [](const request& asked) {
       return asked.written("cluster.replicas") == "5";
     },
     "would keep 3 with this value. Set cluster.replicas=5",
     "Muster keeps 3 or 5 replicas"},
};

} // namespace muster::memquorum::protections
