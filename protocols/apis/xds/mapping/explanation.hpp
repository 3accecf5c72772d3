#pragma once

#include <cstdint>
#include <string>
#include <string_view>
#include <vector>

#include "actors/core/base/result.hpp"
#include "protocols/apis/xds/mapping/registry_view.hpp"

/// Explains where Envoy or gRPC would route a given request. Pure, any thread.
namespace muster::xds {

struct example_request {
  client_kind kind = client_kind::envoy;
  std::string host = {};
  std::string path = {}; ///< with the query
  /// The names are in lower case. Envoy's include the pseudo-headers.
  label_map headers = {};
};

/// `url` is `[http://]HOST[/PATH]`, or gRPC's `xds:///TARGET`, whose `method`
/// is `/SERVICE/METHOD`. Each header is `NAME: VALUE`.
result<example_request> parse_example(std::string_view url,
                                      std::string_view method,
                                      const std::vector<std::string>& headers);

/// A share from 0 to 1 as a text such as `12.5%`.
std::string percent_of(double share);

struct explanation {
  struct destination {
    std::string cluster;
    double share = 0;
    std::uint32_t instances = 0, healthy_instances = 0;
  };
  std::string service;            ///< empty if the host leads to none
  std::vector<std::string> steps; ///< sentences
  std::vector<destination> destinations;
};

/// The scope's kind must be the request's. It costs time for each service.
explanation explain(snapshot_ptr snapshot, const scope_ptr& scope,
                    const example_request& request);

} // namespace muster::xds
