#include "protocols/frontend/watch/service_feed.hpp"

#include "actors/api/memory_rows.hpp"

namespace muster::frontend {

void service_feed::note(const row_change& change) {
  if (change.row == nullptr || changed_.size() >= keys_max_)
    request_rescan();
  else
    mark(api::memory_rows::service_of(*change.row));
}

bool service_feed::rescan(const api::node& node) {
  if (!std::exchange(is_rescan_pending_, false))
    return false;
  const auto& directory = node.services();
  for (const auto& space : directory.spaces())
    for (const auto& slot : directory.in_space(space))
      mark(slot->key());
  return true;
}

} // namespace muster::frontend
