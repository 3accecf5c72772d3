#pragma once

#include <span>
#include <string>
#include <string_view>
#include <vector>

#include "actors/core/base/ip_address.hpp"
#include "actors/core/base/result.hpp"

/// The commonly used part of go-sockaddr's template language, such as
/// `{{ GetInterfaceIP "eth0" }}`.
namespace muster::agent::conf {

struct interface_address {
  std::string name;
  ip_address ip;
  unsigned prefix_length = 0;
  unsigned flags = 0; ///< `IFF_UP` and the like
  bool has_default_route = false;
};

/// Returns this host's addresses in the order of their interfaces.
result<std::vector<interface_address>> host_interfaces();

/// Replaces each `{{ … }}` with its result, which is empty if nothing matches.
result<std::string>
expand_template(std::string_view text,
                std::span<const interface_address> interfaces);

} // namespace muster::agent::conf
