#pragma once

#include "actors/node/settings/settings.hpp"
#include "protocols/nacos/codec/request_rules.hpp"

namespace muster {

/// What Nacos' front-ends check in requests; the same through each of them.
inline nacos::request_rules rules_of(const settings& s) {
  nacos::request_rules o;
  o.check_parameters = s.check.parameters;
  o.metadata_length_max = s.naming.metadata_chars_max;
  o.content_length_max = s.config.content_bytes_max;
  o.grays_max = s.config.gray_versions_max;
  o.capacity = s.capacity;
  o.check_formats = s.config.check_formats;
  return o;
}

} // namespace muster
