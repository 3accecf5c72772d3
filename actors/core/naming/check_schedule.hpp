#pragma once

#include <array>
#include <compare>
#include <cstdint>
#include <map>
#include <memory>
#include <optional>
#include <string>
#include <string_view>
#include <unordered_map>
#include <utility>
#include <vector>

#include "actors/core/base/clock.hpp"
#include "actors/core/checks/schedule.hpp"
#include "actors/core/model/keys.hpp"

/// Schedules probes of persistent instances and derives their health.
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

/// The probe interval is `min` while results contradict the published health.
/// While they confirm it, the interval is divided by `factor`, up to `max`.
struct check_pace {
  milliseconds min;
  milliseconds max;
  double factor;
};

struct check_rules {
  /// The number of consecutive results needed to change the health.
  std::uint32_t times = 3;
  /// Indexed by `check_kind`.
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

enum class probe_result : std::uint8_t {
  passed,
  failed,
  refused, ///< connection refused; takes effect at once
  not_run, ///< says nothing about the target
};

struct probe_order {
  std::uint64_t ticket = 0;
  check_target_ptr target;
};

/// Why a probe did not pass. It holds nothing that the checker sent or that the
/// target returned, because everyone who can read the service sees it.
struct probe_cause {
  /// A literal listed in deploy/docs/reference/apis/nacos/services.md; empty if
  /// it passed.
  std::string_view word = {};
  /// An HTTP status, or an error number of the system or of MySQL.
  unsigned number = 0;
};

struct last_probe {
  wall_time when;
  check_kind kind;
  std::uint16_t port; ///< the one that was probed
  probe_result what;
  probe_cause why;
};

/// Identifies a persistent instance.
struct instance_address {
  service_key service;
  std::string ip;
  std::uint16_t port = 0;

  auto operator<=>(const instance_address&) const = default;
};

/// What Nacos adds to the shared schedule: the adaptive interval, and results
/// that count only against the stored health. Holds one node's targets. Pure.
/// Owned by the check job, and not thread-safe.
class check_schedule {
public:
  check_schedule(checks::schedule::limits limits, std::uint64_t seed)
      : shared_(limits, seed) {}

  /// New rules apply from each target's next probe.
  void set_rules(const check_rules& rules) { rules_ = rules; }

  /// Adds or replaces a target. If its revisions differ, its results so far are
  /// discarded, including that of a running probe.
  void put(check_target target, steady_time now);
  void remove(const instance_address& of);
  /// Replaces all targets of a service.
  void set_targets(const service_key& service,
                   std::vector<check_target> targets, steady_time now);

  /// The caller must report the result of each order to `found`.
  std::vector<probe_order> take_due(steady_time now);

  /// Returns true if the target's health must change. It does so after every
  /// probe until `put` shows the change, so a lost proposal is harmless.
  bool found(const probe_order& order, probe_result outcome, steady_time now);

  /// The result is kept as long as its target exists.
  void set_last_probe(const probe_order& order, const last_probe& last);
  std::optional<last_probe> last_probe_of(const instance_address& of) const;

  std::size_t size() const noexcept { return entries_.size(); }
  const checks::schedule& shared() const noexcept { return shared_; }

private:
  struct entry {
    check_target_ptr target;
    milliseconds interval{};
    std::optional<last_probe> last;
  };

  const check_pace& pace_of(const check_target& target) const;

  checks::schedule shared_;
  check_rules rules_;
  std::map<instance_address, checks::check_id> tickets_;
  std::unordered_map<checks::check_id, entry> entries_;
};

} // namespace muster::naming
