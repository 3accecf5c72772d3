#pragma once

#include <algorithm>
#include <cstddef>
#include <cstdint>
#include <functional>
#include <string>
#include <string_view>
#include <vector>

namespace muster::common {

/// Finds the addresses that send a large share of some requests, in constant
/// memory (the algorithm of Misra and Gries). It is not thread-safe.
class busiest_callers {
public:
  struct caller {
    std::string address;
    /// The true share is up to three points higher.
    std::uint64_t percent = 0;
  };

  void count(std::string_view address) {
    ++total_;
    if (const auto known =
            std::ranges::find(counters_, address, &counter::address);
        known != counters_.end()) {
      ++known->requests;
    } else if (counters_.size() < counters_max) {
      counters_.push_back({std::string{address}, 1});
    } else {
      for (auto& each : counters_)
        --each.requests;
      std::erase_if(counters_,
                    [](const counter& each) { return each.requests == 0; });
    }
  }

  /// Fewer requests would blame an address by chance.
  bool has_evidence() const noexcept { return total_ >= fewest_requests; }

  /// Returns those with at least a tenth of the requests, the busiest first.
  std::vector<caller> list() const {
    std::vector<caller> busiest;
    for (const auto& each : counters_)
      if (has_evidence() && 10 * each.requests >= total_)
        busiest.push_back({each.address, 100 * each.requests / total_});
    std::ranges::sort(busiest, std::greater{}, &caller::percent);
    return busiest;
  }

private:
  struct counter {
    std::string address;
    std::uint64_t requests = 0;
  };

  static constexpr std::size_t counters_max = 33;
  static constexpr std::uint64_t fewest_requests = 100;

  std::vector<counter> counters_;
  std::uint64_t total_ = 0;
};

} // namespace muster::common
