#pragma once

#include "actors/core/model/apply_step.hpp"
#include "muster/catalog.pb.h"

namespace muster::model::catalog {

/// Replaces the whole Consul catalog with the image. Every row counts as
/// changed now, so that no reader's index decreases. Fails with
/// `invalid_argument`, and changes nothing, if a record refers to a host that
/// the image lacks.
applied restore(const apply_step& step, const pb::CatalogImage& image);

} // namespace muster::model::catalog
