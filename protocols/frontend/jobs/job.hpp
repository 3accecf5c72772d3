#pragma once

#include <cstddef>
#include <cstdint>
#include <functional>
#include <memory>
#include <optional>
#include <stop_token>
#include <vector>

#include <boost/asio/awaitable.hpp>

#include "actors/api/jobs.hpp"
#include "actors/core/base/result.hpp"
#include "actors/core/model/apply.hpp"

namespace muster::api {
class node;
} // namespace muster::api

namespace muster::common {
class io_pool;
} // namespace muster::common

/// Background jobs: work that no request waits for. See README.md.
namespace muster::frontend {

/// The dependencies of jobs. They outlive the call to `job::stop`.
struct job_context {
  api::node& node;
  api::job_host& host;
  common::io_pool& pool;
};

struct proposal {
  partition_id partition;
  std::shared_ptr<const pb::Command> command;
};

/// A Raft command for a domain (state machine), stamped with the node's time.
proposal packed(const api::node& node, partition_id partition,
                std::uint32_t domain,
                const google::protobuf::MessageLite& body);

/// One round of a job. Owned by the framework until the round's function has
/// returned, and used on the thread of that function.
class job_round {
public:
  job_round(job_context context, std::optional<partition_id> fenced,
            jobs::round_input input, std::stop_token stop);

  api::node& node() const { return context_.node; }

  /// See `jobs::round_input` for these three.
  std::uint64_t term() const { return input_.term; }
  bool is_first() const { return input_.is_first; }
  bool rows_changed() const { return input_.rows_changed; }

  /// The job has stopped or, for a leader's job, the round's term is over. A
  /// long round should check this between steps and return.
  bool is_superseded() const { return stop_.stop_requested(); }
  /// Triggered at that moment, also after the round has ended. Callbacks must
  /// not block.
  const std::stop_token& stop_token() const { return stop_; }

  /// Asks for the next round by then. The earliest request counts, until the
  /// next round starts. A time of day may cause a round before it, because the
  /// clock can jump; that round asks again.
  void wake_after(milliseconds delay);
  void wake_at(std::uint64_t unix_ms);
  std::optional<steady_time> wake_time() const { return wake_time_; }

  /// Proposes the commands concurrently, and returns the outcomes in order. Not
  /// for blocking jobs.
  ///
  /// A leader's job is fenced: its own partition accepts the command only in
  /// the round's term. Terms of different partitions are unrelated, so a
  /// command for another one is only held back once the round is superseded. It
  /// can still arrive late, and must carry a revision that `apply` checks.
  boost::asio::awaitable<std::vector<result<model::outcome>>>
  propose_each(std::vector<proposal> all) const;
  /// The same for one command. An outcome that is not `ok` becomes an error.
  boost::asio::awaitable<result<model::outcome>> propose(proposal target) const;

private:
  job_context context_;
  std::optional<partition_id> fenced_;
  jobs::round_input input_;
  std::stop_token stop_;
  std::optional<steady_time> wake_time_;
};

/// A job, scheduled by a supervised actor. Its rounds run one at a time. A
/// round returns false if it failed, and is then retried with backoff. It must
/// tolerate being run when there is nothing to do.
///
/// Owned by a product. One thread starts and stops it; `wake`, `leads` and
/// `is_stopped` may be called by any.
class job {
public:
  using async_work = std::function<boost::asio::awaitable<bool>(job_round&)>;
  using blocking_work = std::function<bool(job_round&)>;

  job(job_context context, api::job_spec spec);
  job(const job&) = delete;
  job& operator=(const job&) = delete;
  /// Calls `stop`.
  ~job();

  /// Runs all rounds on the same I/O thread. `work` must own what it uses: it
  /// is kept until the job has stopped and its last round has ended.
  void start(async_work work);
  /// The same on the pool's thread with that index, for state that other code
  /// on that thread shares with the rounds.
  void start(async_work work, std::size_t thread);
  /// Runs the rounds on a thread of their own, for libraries that block.
  void start_blocking(blocking_work work);

  /// Call it before the pool stops. No round starts afterwards, and the current
  /// one is superseded. Waits for that round only if the job is blocking.
  void stop();
  /// Stops the job and waits for its round, of either kind. On timeout it
  /// returns false and abandons the round, which must then own what it uses.
  bool stop_within(milliseconds timeout);

  /// Causes a round that starts after this call, if the job runs on this node.
  void wake() const { control_->wake(); }
  /// Whether this node leads the job's partition now. False once stopped.
  bool leads() const { return control_->leads(); }
  bool is_stopped() const { return control_->is_stopped(); }

private:
  struct runner;
  struct worker_thread;

  const std::shared_ptr<const runner> runner_;
  const std::shared_ptr<api::job_control> control_;
  std::unique_ptr<worker_thread> thread_; ///< null unless blocking
};

} // namespace muster::frontend
