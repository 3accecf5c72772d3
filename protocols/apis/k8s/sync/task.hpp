#pragma once

#include <atomic>
#include <cstdint>
#include <functional>
#include <map>
#include <memory>
#include <optional>
#include <set>
#include <string>
#include <vector>

#include "protocols/apis/k8s/client/follower.hpp"
#include "protocols/apis/k8s/rules/sync_rules.hpp"
#include "protocols/apis/k8s/sync/events.hpp"
#include "protocols/frontend/jobs/job.hpp"

namespace muster::common {
class json_out;
} // namespace muster::common

namespace muster::frontend {
class watch_group;
} // namespace muster::frontend

namespace muster::k8s {

/// For the metrics. They outlast the leader's term. Any thread.
struct task_counters {
  std::atomic<std::uint64_t> writes{0}, errors{0}, lists{0};
  /// These are 0 on a node that is not the leader.
  std::atomic<std::uint64_t> synced{0}, held{0}, problems{0}, lag_ms{0};
};

struct task_dependencies {
  api::node& node;
  std::string_view name; ///< static
  std::shared_ptr<const sync_rules> rules;
  std::shared_ptr<api_client> client;
  std::shared_ptr<frontend::watch_group> watchers;
  std::shared_ptr<task_counters> counters;
  milliseconds resync{};
  boost::asio::any_io_executor executor = {};
  std::function<void()> wake = {}; ///< causes a round
};

/// One direction of the sync with one Kubernetes cluster, for one term of the
/// leader. Owned by its job, and used on the module's event loop.
///
/// Invariants:
/// - Each term starts with a new task, which lists all objects again.
/// - `is_loaded_` is set by the first successful round that began with all
///   lists complete, and is never cleared.
/// - A failure to create a Kubernetes event never fails a round.
class task : public std::enable_shared_from_this<task> {
public:
  explicit task(task_dependencies deps) : parts_(std::move(deps)) {}
  task(const task&) = delete;
  task& operator=(const task&) = delete;
  virtual ~task();

  /// One round of the job.
  boost::asio::awaitable<bool> run(frontend::job_round& round);
  /// Ends the watches.
  virtual void stop();
  /// An operator confirms the removals that are held back. Fails if some
  /// may remain undone.
  virtual result<void> release() { return {}; }
  /// Lists only the items that contain `text`.
  void write_status(common::json_out& to, std::string_view text) const;

protected:
  /// `from` and `to` name an object and its copy.
  using item_visitor = std::function<void(
      std::string_view from, std::string_view to, std::size_t count)>;

  virtual boost::asio::awaitable<result<void>>
  reconcile(frontend::job_round& round) = 0;
  /// Precedes a periodic comparison of everything.
  virtual void on_resync() {}
  /// The object that a subject of `set_problems` means.
  virtual event_subject subject_of(const std::string& subject) const = 0;
  virtual void visit_items(const item_visitor& visit) const = 0;
  virtual std::size_t synced_count() const = 0;
  virtual std::size_t held_count() const { return 0; }

  template <class Object>
  std::shared_ptr<collection<Object>>
  follow(watched_objects objects,
         std::optional<Object> (*read)(const json::value&)) {
    auto out = std::make_shared<collection<Object>>(read);
    add_follower(std::move(objects), out, [out] { return out->lists(); });
    return out;
  }
  /// The number of complete lists of each collection.
  std::vector<std::uint64_t> lists() const;
  bool has_all_lists() const;
  /// Fails with the cause while the task is loading or failing.
  result<void> check_current() const;
  /// Whether any list has been completed since the last call.
  bool take_new_lists();
  /// Notes the time for the lag, and causes a round.
  void on_change();
  void note_error(const std::string& message);
  void set_problems(const std::string& subject, std::vector<std::string> all);
  void forget_problems_unless(
      const std::function<bool(const std::string&)>& is_known);
  /// Lets other requests of the loop have their turn, every few milliseconds.
  /// Fails if the round is superseded.
  boost::asio::awaitable<result<void>> yield(const frontend::job_round& round);
  steady_time now() const;

  const sync_rules& rules() const noexcept { return *parts_.rules; }
  const task_dependencies& parts() const noexcept { return parts_; }

private:
  struct followed {
    std::shared_ptr<follower> runs;
    std::function<std::uint64_t()> lists;
    std::string path;
    std::string last_failure;

    bool is_failing() const { return runs->failing_since().has_value(); }
  };

  void add_follower(watched_objects objects, std::shared_ptr<object_store> into,
                    std::function<std::uint64_t()> lists);
  boost::asio::awaitable<void> create_events(frontend::job_round& round);
  std::string_view state() const;
  milliseconds lag() const;
  void update_counters() const;

  const task_dependencies parts_;
  std::vector<followed> followers_;
  std::uint64_t lists_seen_ = 0;
  std::optional<steady_time> resync_at_;
  steady_time slice_end_{};
  bool is_stopped_ = false;

  /// The oldest changes that are not done: before and during this round.
  std::optional<steady_time> waiting_since_, changed_at_;
  bool has_failed_ = false;
  bool is_loaded_ = false;
  std::string last_error_;
  wall_time last_error_at_{};
  std::optional<steady_time> logged_at_;
  std::map<std::string, std::vector<std::string>> problems_;
  std::set<std::string> unreported_; ///< the subjects that need an event
  steady_time next_events_at_{}, repeat_events_at_{};
};

std::shared_ptr<task> make_service_import(task_dependencies deps);
std::shared_ptr<task> make_service_export(task_dependencies deps);
std::shared_ptr<task> make_config_import(task_dependencies deps);
std::shared_ptr<task> make_config_export(task_dependencies deps);

} // namespace muster::k8s
