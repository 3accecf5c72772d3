#pragma once

#include <cstdint>
#include <optional>
#include <string>

#include "actors/core/base/clock.hpp"
#include "actors/core/rollout/judgment.hpp"

namespace muster::rollout {

/// Decides on the next step of one rollout, from one sample at a time. It is
/// pure, and belongs to one leader: the next one starts the bake time again.
class controller {
public:
  /// These three count samples.
  static constexpr int idle_samples_max = 24;
  static constexpr int roll_call_max = 6;
  /// Covers the 30 s for which the instances of a lost node stay listed.
  static constexpr int settling = 8;
  static constexpr std::uint64_t arrived_percent = 80;

  explicit controller(milliseconds interval) : interval_(interval) {}

  wire::Step decide(const rollout_state& state, const observation& seen,
                    steady_time now);

private:
  /// What one sample says. Each text is empty unless it applies.
  struct findings {
    verdict readers = {};
    std::string violation = {}; ///< of a query's limit
    std::string missing_result = {};

    std::string waits_for() const;
  };

  void follow(const rollout_state& state);
  findings judge(const rollout_state& state, const observation& seen,
                 steady_time now, wire::Step& step);
  void count_bake_time(bool bakes, steady_time now);
  bool is_deserted(const rollout_state& state) const;
  bool has_waited_for_return(const rollout_state& state) const;
  bool awaits(const std::optional<open_case>& oldest, std::string& waits_for);
  std::optional<wire::Step> count_clients(const rollout_state& state,
                                          const observation& seen,
                                          const findings& found,
                                          std::string& waits_for);
  wire::Step end_stage(const rollout_state& state,
                       const observation& seen) const;

  milliseconds interval_;
  std::optional<std::uint32_t> roster_;
  std::optional<std::uint32_t> roll_call_;
  fleet known_;
  milliseconds baked_{0};
  std::optional<steady_time> last_good_;
  /// The sample in which the next step was first due.
  std::optional<int> due_at_;
  int violations_ = 0;
  int good_samples_ = 0;
  int idle_samples_ = 0;
  int deserted_samples_ = 0;
  int counted_samples_ = 0;
  int answers_ = 0;
};

} // namespace muster::rollout
