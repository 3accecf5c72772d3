#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <unordered_map>
#include <vector>

#include "actors/core/base/clock.hpp"
#include "actors/core/rollout/observation.hpp"

namespace muster::rollout {

/// A rollout as it is stored. The references last for one call.
struct rollout_state {
  const wire::Plan& plan;
  std::uint64_t seed;
  const wire::Progress& progress;
  const wire::Roster& roster;
};

/// Decides on the next step of one rollout, from one sample at a time. It is
/// pure, and belongs to one leader: the next one starts the bake time again.
class controller {
public:
  /// Consecutive samples that must agree before a rollback or a pause.
  static constexpr int confirmations = 3;
  /// The next three count samples.
  static constexpr int idle_samples_max = 24;
  static constexpr int roll_call_max = 6;
  /// Covers the 30 s for which the instances of a lost node stay listed.
  static constexpr int settling = 8;
  static constexpr std::uint64_t tolerated_percent = 20;
  static constexpr std::uint64_t arrived_percent = 80;

  explicit controller(milliseconds interval) : interval_(interval) {}

  wire::Step decide(const rollout_state& of, const observation& seen,
                    steady_time now);

private:
  struct connection_history {
    std::vector<std::uint64_t> known;
    int restarts = 0;
  };
  /// Of the candidate, by one client.
  struct download_history {
    std::vector<std::uint64_t> programs; ///< only theirs count
    std::uint32_t count = 0;
    bool is_confirmed = false;
  };
  /// What one sample says. Each text is empty unless it applies.
  struct verdict {
    std::string failure = {};
    std::string outage = {};
    std::string doubt = {};
  };

  void follow(const rollout_state& of);
  void count_downloads(const wire::Readers& found);
  bool keeps_downloading(const wire::Roster::Client& client) const;
  void judge_health(const rollout_state& of, const observation& seen,
                    wire::Evidence& evidence, verdict& out);
  void bake_again_after_restarts(const wire::Roster& roster);
  verdict judge(const rollout_state& of, const observation& seen,
                wire::Step& step);
  std::optional<wire::Step> count_clients(const rollout_state& of,
                                          const observation& seen,
                                          std::string& waits_for);

  milliseconds interval_;
  std::optional<std::uint32_t> roster_;
  std::optional<std::uint32_t> roll_call_;
  std::unordered_map<std::uint64_t, connection_history> connections_;
  std::unordered_map<std::string, download_history> downloads_;
  milliseconds baked_{0};
  bool is_baking_again_ = false;
  bool is_first_sample_ = true;
  std::optional<steady_time> last_good_;
  int failures_ = 0;
  int outages_ = 0;
  int idle_samples_ = 0;
  int counted_samples_ = 0;
  int answers_ = 0;
};

} // namespace muster::rollout
