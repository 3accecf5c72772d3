#pragma once

#include <cstdint>
#include <optional>
#include <span>
#include <string_view>

/// Parses the labels of a DNS name that precede `consul.`, without I/O.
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
  /// The labels before the kind label: the tags and service, or a node.
  std::span<const std::string_view> labels;
  /// True for `_service._tag`. `labels` then has those two, with their `_`.
  bool is_rfc2782 = false;
  /// The name of the port that SRV records should have; empty: the default.
  std::string_view port = {};
};

/// Returns nullopt for an invalid name or one in another datacenter.
std::optional<meaning> read_name(std::span<const std::string_view> labels,
                                 std::string_view datacenter);

} // namespace muster::consul
