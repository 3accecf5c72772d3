#pragma once

#include <memory>

#include <prometheus/collectable.h>

#include "protocols/frontend/routing/route.hpp"
#include "protocols/frontend/store/questions.hpp"

/// The admin routes and metrics of the Kubernetes sync.
namespace muster::k8s {

class clusters;

struct api_context final : common::product_dependencies {
  std::shared_ptr<clusters> sync;
};

common::product status_product(std::shared_ptr<const api_context> shared);
/// Handles the requests that other members forward to the leader.
common::topic_handlers
leader_topic_handlers(const std::shared_ptr<clusters>& sync);
std::shared_ptr<prometheus::Collectable>
make_metrics(std::shared_ptr<const clusters> sync);

} // namespace muster::k8s
