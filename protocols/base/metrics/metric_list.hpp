#pragma once

#include <functional>
#include <memory>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include <prometheus/collectable.h>
#include <prometheus/metric_family.h>

#include "actors/api/tallies.hpp"

namespace muster::common {

using metric_labels = std::vector<prometheus::ClientMetric::Label>;

/// Returns "" if the series has no such label.
std::string_view label_of(const prometheus::ClientMetric& series,
                          std::string_view name) noexcept;

/// The metrics of one Prometheus scrape, which can be extended and searched.
/// The scrape owns this value and uses it on one thread.
class metric_list {
public:
  using families = std::vector<prometheus::MetricFamily>;
  using series = prometheus::ClientMetric;

  explicit metric_list(families all = {}) : all_(std::move(all)) {}

  void add(std::string_view name, std::string_view help,
           prometheus::MetricType type, series one);
  void gauge(std::string_view name, std::string_view help, double value,
             metric_labels labels = {});
  void counter(std::string_view name, std::string_view help, double value,
               metric_labels labels = {});
  /// Adds `name_count`, `name_sum` and `name_max`, as Micrometer does.
  void timer(std::string_view name, std::string_view help,
             const api::timing::reading& value, metric_labels labels);

  /// Returns the series with this name and all of these labels. A label value
  /// that starts with `*` matches by suffix.
  std::vector<series> find(std::string_view name,
                           const metric_labels& labels = {}) const;
  /// Sums those series, using the counts of timers. With none, it returns 0.
  double sum(std::string_view name, const metric_labels& labels = {}) const;
  /// Adds the matching series of a timer to `total`.
  void sum_timer(api::timing::reading& total, std::string_view name,
                 const metric_labels& labels) const;

  /// Serializes to the Prometheus text format (version 0.0.4).
  std::string text() const;
  families take() noexcept { return std::move(all_); }

private:
  families all_;
};

/// A metric source that calls `collect` at each scrape, on any thread.
std::shared_ptr<prometheus::Collectable>
make_collector(std::function<void(metric_list&)> collect);

} // namespace muster::common
