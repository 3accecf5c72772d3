#include "protocols/transport/dns/server/counts.hpp"

#include <utility>

#include <prometheus/metric_family.h>

namespace muster::dns {

namespace {

constexpr std::array<std::string_view, drops> drop_words{
    "no_request", "too_many", "not_sent"};

} // namespace

counts::counts(std::vector<std::string> products, std::size_t threads)
    : products_(std::move(products)) {
  products_.emplace_back("none");
  for (std::size_t i = 0; i < threads; ++i)
    parts_.emplace_back(products_.size());
}

void counts::answered(std::size_t thread, std::string_view product,
                      transport by, outcome code) noexcept {
  std::size_t row = 0;
  while (row + 1 < products_.size() && products_[row] != product)
    ++row;
  add(parts_[thread]
          .answers[(row * transports + static_cast<std::size_t>(by)) * codes
                   + static_cast<std::size_t>(code)]);
}

void counts::lost(std::size_t thread, dropped why) noexcept {
  add(parts_[thread].lost[static_cast<std::size_t>(why)]);
}

std::vector<prometheus::MetricFamily> counts::Collect() const {
  prometheus::MetricFamily answers{"muster_dns_answers_total",
                                   "DNS responses sent",
                                   prometheus::MetricType::Counter,
                                   {}};
  prometheus::MetricFamily lost{"muster_dns_dropped_total",
                                "DNS messages dropped without a response",
                                prometheus::MetricType::Counter,
                                {}};
  const auto sum = [&](auto cell_of) {
    std::uint64_t all = 0;
    for (const auto& each : parts_)
      all += cell_of(each).load(std::memory_order_relaxed);
    return static_cast<double>(all);
  };
  for (std::size_t i = 0; i < products_.size() * transports * codes; ++i) {
    prometheus::ClientMetric one;
    one.counter.value =
        sum([&](const part& p) -> const cell& { return p.answers[i]; });
    one.label = {
        {"product", products_[i / codes / transports]},
        {"transport", std::string(transport_names[i / codes % transports])},
        {"code", std::string(rcode_names[i % codes])}};
    if (one.counter.value != 0)
      answers.metric.push_back(std::move(one));
  }
  for (std::size_t i = 0; i < drops; ++i) {
    prometheus::ClientMetric one;
    one.counter.value =
        sum([&](const part& p) -> const cell& { return p.lost[i]; });
    one.label = {{"reason", std::string(drop_words[i])}};
    lost.metric.push_back(std::move(one));
  }
  return {std::move(answers), std::move(lost)};
}

} // namespace muster::dns
