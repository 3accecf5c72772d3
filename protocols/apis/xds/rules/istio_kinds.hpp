#pragma once

#include <cstddef>
#include <string_view>

#include "protocols/apis/xds/rules/rule_reader.hpp"

/// Parsers for Istio's VirtualService and DestinationRule traffic rules. They
/// throw `invalid_field`. Pure, any thread.
namespace muster::xds::istio {

/// The config that is being read.
struct config {
  std::string_view space;
  std::string_view domain_suffix;
  rule_document document = {};
  std::size_t route_bytes = 0;

  void warn(const strict_field& at, std::string_view message) {
    document.warnings.push_back(at.path() + ": " + std::string(message));
  }
};

/// The literal reading of a host. `rule_set` tries the others.
service_key service_of(const strict_field& host, const config& in);
label_map labels_of(const strict_field& in);

void add_virtual_service(const strict_field& spec, config& to);
void add_destination_rule(const strict_field& spec, config& to);

} // namespace muster::xds::istio
