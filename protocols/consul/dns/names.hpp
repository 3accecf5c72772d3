#pragma once

#include <cstdint>
#include <optional>
#include <span>
#include <string_view>

/// What the labels before `consul.` ask for. Pure.
namespace muster::consul {

enum class name_kind : std::uint8_t {
  service,
  node,
  addr,
  connect,
  virtual_ip,
  query
};

struct meaning {
  name_kind kind;
  /// Before the word that says what it is: `tag`s and service, or a node.
  std::span<const std::string_view> labels;
  /// Of `_service._tag`: the first two labels, with their `_`.
  bool is_rfc2782 = false;
};

/// None: no such name, or of another datacenter.
std::optional<meaning> read_name(std::span<const std::string_view> labels,
                                 std::string_view datacenter);

} // namespace muster::consul
