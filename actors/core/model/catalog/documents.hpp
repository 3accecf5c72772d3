#pragma once

#include <string>

#include "actors/core/model/apply_step.hpp"
#include "muster/catalog.pb.h"

/// Writes documents: named Consul records such as ACL tokens, with optional
/// compare-and-set guards. The rules of some kinds are in model/consul.
namespace muster::model::catalog {

/// Fails with `aborted` if a guard does not hold, and with
/// `failed_precondition` if the session does not exist.
applied change_documents(const apply_step& step,
                         const pb::DocumentChange& change);

void erase_documents_of(const apply_step& step, const std::string& session);

/// Records a change to the kind of the document with this key.
void touch_kind_of(const apply_step& step, std::string_view key);

} // namespace muster::model::catalog
