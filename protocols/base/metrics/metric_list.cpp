#include "protocols/base/metrics/metric_list.hpp"

#include <algorithm>
#include <cstdint>
#include <sstream>

#include <prometheus/text_serializer.h>

namespace muster::common {

using prometheus::MetricFamily;
using prometheus::MetricType;

namespace {

bool has_all(const metric_list::series& one, const metric_labels& wanted) {
  return std::ranges::all_of(wanted, [&one](const auto& label) {
    const std::string_view value = label.value;
    const auto found = label_of(one, label.name);
    return value.starts_with('*') ? found.ends_with(value.substr(1))
                                  : found == value;
  });
}

struct function_collector final : prometheus::Collectable {
  metric_list::families Collect() const override {
    metric_list out;
    collect(out);
    return out.take();
  }

  std::function<void(metric_list&)> collect;
};

} // namespace

std::shared_ptr<prometheus::Collectable>
make_collector(std::function<void(metric_list&)> collect) {
  auto out = std::make_shared<function_collector>();
  out->collect = std::move(collect);
  return out;
}

std::string_view label_of(const prometheus::ClientMetric& series,
                          std::string_view name) noexcept {
  for (const auto& each : series.label)
    if (each.name == name)
      return each.value;
  return {};
}

void metric_list::add(std::string_view name, std::string_view help,
                      MetricType type, series one) {
  auto family = std::ranges::find(all_, name, &MetricFamily::name);
  if (family == all_.end())
    family = all_.insert(
        family, MetricFamily{std::string(name), std::string(help), type, {}});
  family->metric.push_back(std::move(one));
}

void metric_list::gauge(std::string_view name, std::string_view help,
                        double value, metric_labels labels) {
  series one;
  one.label = std::move(labels);
  one.gauge.value = value;
  add(name, help, MetricType::Gauge, std::move(one));
}

void metric_list::counter(std::string_view name, std::string_view help,
                          double value, metric_labels labels) {
  series one;
  one.label = std::move(labels);
  one.counter.value = value;
  add(name, help, MetricType::Counter, std::move(one));
}

void metric_list::timer(std::string_view name, std::string_view help,
                        const api::timing::reading& value,
                        metric_labels labels) {
  series one;
  one.label = labels;
  one.summary.sample_count = static_cast<std::uint64_t>(value.count);
  one.summary.sample_sum = value.sum;
  add(name, help, MetricType::Summary, std::move(one));
  gauge(std::string(name) + "_max", "Maximum over the last one to two minutes",
        value.recent_max, std::move(labels));
}

std::vector<metric_list::series>
metric_list::find(std::string_view name, const metric_labels& labels) const {
  std::vector<series> out;
  const auto family = std::ranges::find(all_, name, &MetricFamily::name);
  if (family != all_.end())
    for (const auto& one : family->metric)
      if (has_all(one, labels))
        out.push_back(one);
  return out;
}

double metric_list::sum(std::string_view name,
                        const metric_labels& labels) const {
  double out = 0;
  // The fields for other metric types are 0.
  for (const auto& one : find(name, labels))
    out += one.gauge.value + one.counter.value
           + static_cast<double>(one.summary.sample_count);
  return out;
}

void metric_list::sum_timer(api::timing::reading& total, std::string_view name,
                            const metric_labels& labels) const {
  for (const auto& one : find(name, labels)) {
    total.count += static_cast<double>(one.summary.sample_count);
    total.sum += one.summary.sample_sum;
  }
  for (const auto& one : find(std::string(name) + "_max", labels))
    total.recent_max = std::max(total.recent_max, one.gauge.value);
}

std::string metric_list::text() const {
  std::ostringstream out;
  prometheus::TextSerializer{}.Serialize(out, all_);
  return std::move(out).str();
}

} // namespace muster::common
