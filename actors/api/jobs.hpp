#pragma once

#include <cstdint>
#include <functional>
#include <memory>
#include <optional>
#include <stop_token>
#include <string>
#include <vector>

#include "actors/core/base/ids.hpp"
#include "actors/core/jobs/integration.hpp"
#include "actors/core/jobs/schedule.hpp"
#include "actors/core/model/state_view.hpp"

/// How a node hosts background jobs. Front ends use protocols/frontend/jobs.
namespace muster::api {

/// The node states in which a round (one run of a job) may start.
enum class runs_while : std::uint8_t {
  serving,
  /// Unless `is_closed`: also while draining, or standalone with a failed disk.
  open,
  /// Also while the node is starting.
  running,
};

struct job_spec {
  /// Unique on the node; the label of the job's metrics.
  std::string name;
  jobs::scope scope = jobs::scope::every_node;
  /// A job of either scope is woken when this node gains the leadership of this
  /// partition, and a job on every node also when it loses it.
  partition_id partition{0};
  /// Leadership changes of the other partitions wake the job too.
  bool wakes_on_any_leadership = false;
  /// Row changes in these tables wake the job. Each must be among the
  /// `watched_tables` of its domain.
  std::vector<table_id> tables = {};
  jobs::timing timing = {};
  runs_while state = runs_while::serving;
  /// Set if the job writes to another system. No round starts while that
  /// integration is suspended.
  std::optional<jobs::integration> integration = {};
};

/// One job, shared by its owner and the node. It outlasts restarts of the job's
/// actor, and may outlive the node. Any thread.
class job_control {
public:
  /// Starts a round on another thread, which then calls `finish`. Called on the
  /// actor's thread; must neither block nor call this interface. The token is
  /// triggered when the job stops, or when the term of a leader's job ends.
  using launcher = std::function<void(jobs::round_input, std::stop_token)>;

  virtual ~job_control() = default;

  virtual void start(launcher launch) = 0;
  virtual void finish(jobs::round_result result) = 0;
  virtual void wake() = 0;
  /// Releases the launcher: no round is launched after this returns.
  virtual void stop() = 0;
  /// Blocks until no round is in progress. False on timeout.
  virtual bool wait_idle(milliseconds timeout) = 0;

  /// Whether this node leads the job's partition now. False once stopped.
  virtual bool leads() const = 0;
  virtual bool is_stopped() const = 0;
};

struct job_status {
  std::string name;
  bool is_active = false; ///< false for a leader's job on a follower
  std::uint64_t rounds = 0;
  std::uint64_t failures = 0;
  wall_time last_success{}; ///< the epoch if there was none
  std::optional<jobs::integration> integration = {};
};

struct fenced_replica; // fenced_proposal.hpp

/// Runs each job as a supervised actor. Owned by the node. Any thread.
class job_host {
public:
  virtual ~job_host() = default;

  /// The job runs from `job_control::start` until it or the node stops.
  virtual std::shared_ptr<job_control> add(job_spec spec) = 0;
  virtual std::vector<job_status> status() const = 0;
  virtual fenced_replica replica(partition_id partition) const = 0;

  /// Whether the integration must not contact other systems. That is so after a
  /// restore or a recovery until an operator resumes it, and on every start
  /// until the node has loaded its data. For work that is not a job's round.
  virtual bool is_suspended(jobs::integration feature) const = 0;
  virtual void set_suspended(jobs::integration_set features) = 0;
};

} // namespace muster::api
