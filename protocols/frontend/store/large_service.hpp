#pragma once

#include <cstddef>

#include "actors/core/base/render_cache.hpp"
#include "actors/core/naming/view.hpp"
#include "protocols/base/async/offload.hpp"
#include "protocols/base/async/render_slots.hpp"
#include "protocols/base/async/worker_loop.hpp"

/// Which services are too large to be rendered on an I/O thread.
namespace muster::common {

/// Whether there are many rows, or a few with many bytes. The rows belong to an
/// immutable snapshot, so they are measured once; `slot` keeps the result.
template <class Rows, class Measure>
bool is_large_list(const Rows& rows, const Measure& bytes_of,
                   const render_cache& cache, std::size_t slot) {
  if (rows.size() > large_list_rows)
    return true;
  if (const auto known = cache.find(slot))
    return !known->empty();
  std::size_t bytes = 0;
  for (const auto& row : rows) {
    bytes += bytes_of(row);
    if (bytes > large_input_bytes)
      break;
  }
  const bool is_large = bytes > large_input_bytes;
  cache.keep(slot, is_large ? "large" : "");
  return is_large;
}

/// Returns false for null.
inline bool is_large_service(const naming::service_view* view) {
  const auto bytes_of = [view](const naming::hosted_ptr& host) {
    const auto& one = *host->shown;
    // A default ID repeats the address, the cluster and the service's name.
    auto bytes = one.ip.size() + one.cluster.size();
    bytes += one.custom_id.empty()
                 ? bytes + view->key.group.size() + view->key.service.size()
                 : one.custom_id.size();
    for (const auto& [key, value] : one.metadata)
      bytes += key.size() + value.size();
    return bytes;
  };
  return view != nullptr
         && (view->remote.size() > large_list_rows
             || is_large_list(view->hosts, bytes_of, view->rendered,
                              service_slot::is_large));
}

} // namespace muster::common
