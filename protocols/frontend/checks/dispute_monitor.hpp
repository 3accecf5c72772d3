#pragma once

#include <cstddef>
#include <functional>
#include <map>
#include <memory>
#include <string>

#include "actors/core/base/atomic_ptr.hpp"
#include "protocols/base/metrics/metrics.hpp"

namespace muster::frontend {

/// Reports the health checks of all products that fail from this node and pass
/// from other members, as one warning, one gauge and two log lines.
/// Thread-safe.
class dispute_monitor {
public:
  struct finding {
    std::size_t checks = 0; ///< 0: none are disputed
    /// Each is `host:port`.
    std::string member = {};
    std::string example_target = {};
    std::string reached_by = {};
  };

  /// Creates a node's monitor, which reports to `metrics`.
  static std::shared_ptr<dispute_monitor>
  create(common::metrics_registry& metrics);

  /// Replaces a product's finding.
  void report(const std::string& product, const finding& found);

private:
  using findings = std::map<std::string, finding, std::less<>>;

  static finding sum_of(const findings& all);
  static std::string message_of(const finding& found);

  atomic_ptr<std::shared_ptr<const findings>> findings_{
      std::make_shared<const findings>()};
};

} // namespace muster::frontend
