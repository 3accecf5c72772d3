#pragma once

#include <optional>
#include <string>
#include <vector>

#include "actors/core/naming/view.hpp"
#include "protocols/apis/k8s/client/api_request.hpp"
#include "protocols/apis/k8s/rules/sync_rules.hpp"

/// Turns Muster's services into Services and EndpointSlices. Pure, any thread.
namespace muster::k8s {

/// Keeps all of an object except its bookkeeping.
std::optional<json::value> read_whole(const json::value& from);

/// A valid name for a Service.
std::string kubernetes_name(const service_key& key);
/// `NAMESPACE/NAME` of the Service for `key`, or nullopt if no rule selects it.
std::optional<std::string> export_id(const sync_rules& rules,
                                     const service_key& key);
std::string services_path(std::string_view space);
std::string slices_path(std::string_view space);
/// The IDs of all slices of an exported Service start with this.
std::string slice_prefix(std::string_view id);

struct export_input {
  std::string_view id;
  /// The services whose `export_id` is `id`, sorted by key.
  std::vector<naming::service_view_ptr> candidates;
  /// Muster's own objects. The Service may be null.
  const json::value* service = nullptr;
  std::vector<const json::value*> slices = {};
  std::uint64_t now_s = 0; ///< since 1970
  /// The Service's source was defined by hand, so it was deleted if it is gone.
  bool was_defined = false;
};

struct export_plan {
  /// Slices are written only once their Service is known to be Muster's, so
  /// one plan may not be enough.
  std::vector<api_request> requests;
  std::string exported; ///< the service's `text_of`; empty if there is none
  std::size_t endpoints = 0;
  bool is_defined = false; ///< as `export_input::was_defined`
  std::vector<std::string> problems;
};
export_plan plan_export(const sync_rules& rules, const export_input& from);

/// A merge patch that fails if the object has changed since it was observed.
api_request patch_request(std::string path, const json::value& observed,
                          json::object patch);

} // namespace muster::k8s
