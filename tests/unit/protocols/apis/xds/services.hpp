#pragma once

#include <memory>
#include <string>
#include <utility>
#include <vector>

#include "actors/core/naming/view.hpp"

namespace muster::xds_test {

inline service_key key_named(std::string name) {
  return {"public", "DEFAULT_GROUP", std::move(name)};
}

inline naming::instance at(const std::string& ip, double weight = 1,
                           naming::metadata_map metadata = {}) {
  naming::instance out;
  out.ip = ip;
  out.port = 80;
  out.weight = weight;
  out.metadata = std::move(metadata);
  return out;
}

inline naming::service_view_ptr
view_of(const service_key& key, const std::vector<naming::instance>& all) {
  auto out = std::make_shared<naming::service_view>();
  out->key = key;
  out->kind_fixed = true;
  for (const auto& one : all) {
    const auto shared = std::make_shared<const naming::instance>(one);
    out->hosts.push_back(std::make_shared<const naming::hosted_instance>(
        naming::hosted_instance{shared, shared, one.ip.view()}));
  }
  return out;
}

} // namespace muster::xds_test
