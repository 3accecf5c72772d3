#include "protocols/apis/consul/v1/services/ports.hpp"

#include <cstddef>
#include <cstdint>
#include <limits>
#include <set>
#include <string>

#include "protocols/apis/consul/v1/base/lengths.hpp"
#include "protocols/base/text/words.hpp"

namespace muster::consul::v1 {

void read_named_ports(const json::object& input, unsigned status,
                      pb::HostedServiceRecord& service) {
  constexpr std::size_t named_ports_max = 256;
  const auto ports = objects_of(input, "Ports");
  if (ports.empty())
    return;
  limit_count("The service", ports.size(), named_ports_max, "ports");
  const auto require = [status](bool is_valid, const std::string& fault) {
    if (!is_valid)
      refuse(status,
             "Validation failed: 1 error occurred:\n\t* " + fault + "\n\n");
  };
  require(service.kind().empty(),
          "Ports cannot be set for a " + service.kind());
  std::set<std::string> names;
  std::uint32_t default_port = 0;
  for (const auto& given : ports) {
    auto& port = *service.add_ports();
    port.set_name(string_at(given, "Name"));
    limit_length("Port name", port.name());
    require(!common::blank(port.name()), "Ports.Name cannot be empty");
    const auto number = integer_of(given, "Port");
    require(number > 0, "Ports.Port must be non-zero");
    require(number <= std::numeric_limits<std::uint16_t>::max(),
            "Ports.Port must be at most 65535");
    port.set_port(static_cast<std::uint32_t>(number));
    require(names.insert(port.name()).second,
            "Ports.Name " + quote(port.name()) + " has to be unique");
    port.set_is_default(flag_at(given, "Default"));
    if (port.is_default()) {
      require(default_port == 0, "Only one port can be marked as default");
      default_port = port.port();
    }
  }
  require(default_port != 0, "One of the Ports must be marked as Default");
  // Responses have both fields, and clients register what they have read.
  require(service.port() == 0 || service.port() == default_port,
          "Cannot set both Port and Ports");
  service.set_port(default_port);
}

} // namespace muster::consul::v1
