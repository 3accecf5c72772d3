#pragma once

#include <array>
#include <cstdint>
#include <map>
#include <memory>
#include <string>
#include <unordered_map>
#include <utility>
#include <vector>

#include "actors/core/base/clock.hpp"
#include "actors/core/model/keys.hpp"

/// When persistent instances are probed, and what that makes of their health.
namespace muster::naming {

enum class check_kind : std::uint8_t { tcp, http, mysql, none };
inline constexpr std::size_t probed_kinds = 3;

/// How the instances of a cluster are probed.
struct health_checker {
  check_kind kind = check_kind::tcp;
  std::string path = {};
  std::vector<std::pair<std::string, std::string>> headers = {};
  unsigned expected_status = 200;
  std::string user = {};
  std::string password = {};
  std::string statement = {};
};

/// The pause between two probes is `min` while they contradict the health that
/// is shown, and is divided by `factor` up to `max` while they confirm it.
struct check_pace {
  milliseconds min;
  milliseconds max;
  double factor;
};

struct check_rules {
  /// So many probes in a row change the health.
  std::uint32_t times = 3;
  /// By `check_kind`.
  std::array<check_pace, probed_kinds> paces{
      {{milliseconds{1'000}, milliseconds{5'000}, 0.75},
       {milliseconds{500}, milliseconds{5'000}, 0.85},
       {milliseconds{2'000}, milliseconds{3'000}, 0.65}}};
};

/// An instance as it is stored.
struct check_target {
  service_key service = {};
  std::string ip = {};
  std::uint16_t port = 0;
  std::string cluster = {};
  bool healthy = true;
  std::uint64_t revision = 0;
  std::uint64_t service_revision = 0;
  std::uint16_t probed_port = 0;
  std::shared_ptr<const health_checker> checker = {}; ///< not of kind `none`
};
using check_target_ptr = std::shared_ptr<const check_target>;

/// The best comes first.
enum class probe_result : std::uint8_t {
  passed,
  failed,
  refused, ///< nobody listens there: that needs no second opinion
  not_run, ///< says nothing about the target
};

struct probe_order {
  std::uint64_t ticket = 0;
  check_target_ptr target;
};

/// One node's targets. Pure: its jitter follows from the seed.
class check_schedule {
public:
  explicit check_schedule(std::uint64_t seed) : chance_(seed) {}

  /// They count from each target's next probe on.
  void set_rules(const check_rules& rules) { rules_ = rules; }

  /// Replaces a service's targets. Of one with other revisions all findings are
  /// forgotten, that of a probe on its way, too.
  void set_targets(const service_key& service,
                   std::vector<check_target> targets, steady_time now);

  /// Who has waited longest comes first, and not again before it is `found`.
  std::vector<probe_order> take_due(steady_time now, std::size_t at_most);

  /// True: the target's health has to be turned. That is said after each probe
  /// until `set_targets` shows it, so a verdict may get lost.
  bool found(const probe_order& order, probe_result what, steady_time now);

  std::size_t size() const noexcept { return entries_.size(); }

private:
  using queue = std::multimap<steady_time, std::uint64_t>;
  using tickets =
      std::map<std::pair<std::string, std::uint16_t>, std::uint64_t>;
  struct entry {
    check_target_ptr target;
    milliseconds pause{};
    std::uint32_t contradictions = 0;
    bool waits = false;
    queue::iterator place; ///< while it waits
  };

  const check_pace& pace_of(const check_target& target) const;
  void wait(std::uint64_t ticket, steady_time earliest, milliseconds spread);

  std::uint64_t chance_;
  check_rules rules_;
  std::uint64_t last_ticket_ = 0;
  std::map<service_key, tickets> services_;
  std::unordered_map<std::uint64_t, entry> entries_;
  queue due_;
};

} // namespace muster::naming
