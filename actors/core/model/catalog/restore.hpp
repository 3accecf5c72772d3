#pragma once

#include "actors/core/model/apply_step.hpp"
#include "muster/catalog.pb.h"

namespace muster::model::catalog {

/// Puts the image in the place of all that the catalog holds. Each row counts
/// as changed now, so that no reader's index goes back. `invalid_argument`, and
/// nothing is changed, if something stands on a host that the image lacks.
applied restore(const apply_step& step, const pb::CatalogImage& image);

} // namespace muster::model::catalog
