#pragma once

#include <string>

#include "actors/core/model/apply_step.hpp"
#include "muster/catalog.pb.h"

/// Records whose rules are their door's: it decides by what a node shows, and
/// the change counts only if that still holds.
namespace muster::model::catalog {

/// `aborted`: a guard does not hold. `failed_precondition`: no such session.
applied change_documents(const apply_step& step,
                         const pb::DocumentChange& what);

void erase_documents_of(const apply_step& step, const std::string& session);

/// Notes a change of the kind of the document with that key.
void touch_kind_of(const apply_step& step, std::string_view key);

} // namespace muster::model::catalog
