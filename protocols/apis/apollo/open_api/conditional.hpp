#pragma once

#include <string>
#include <vector>

#include "muster/apollo_structure.pb.h"
#include "protocols/apis/apollo/open_api/operation.hpp"

/// Writes that are rejected with 409 if a namespace has changed since the
/// caller read it.
///
/// Apollo's Raft commands carry no condition, so the check and the write are
/// two steps under a cluster-wide lock. Conditional writes therefore exclude
/// each other, but an unconditional one can come between the two steps.
namespace muster::apollo {

/// A digest of a namespace's items, current release and gray rules.
std::string revision_of(const ap::structure::Shown& shown);

/// `place` has the application and the namespace name of the request's path.
struct expected_revision {
  ap::Place place;
  std::string revision; ///< empty: any
};

/// Runs `write` if `expected` and the query's `expectedRevision` and
/// `expectedBranchRevision` hold.
step if_unchanged(const call& in, step write,
                  std::vector<expected_revision> expected = {});

template <operation& Write>
step conditional(call& in) {
  return if_unchanged(in, Write(in));
}

} // namespace muster::apollo
