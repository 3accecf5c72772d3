#pragma once

#include <cstdint>

#include "actors/core/model/changes/domain.hpp"
#include "protocols/frontend/store/store.hpp"

namespace muster::frontend {

/// Deletes the selected changes of one partition, in as many commands as that
/// takes, and returns their number. It checks no permissions.
inline store::async<std::uint64_t>
purge_changes(store partition, pb::changes::Operation::Purge selection) {
  pb::changes::Operation operation;
  operation.mutable_purge()->Swap(&selection);
  std::uint64_t count = 0;
  do {
    const auto done = co_await partition.write<model::change_domain>(operation);
    MUSTER_CO_TRY(done);
    count += done->id;
    operation.mutable_purge()->set_from(done->data);
  } while (!operation.purge().from().empty());
  co_return count;
}

} // namespace muster::frontend
