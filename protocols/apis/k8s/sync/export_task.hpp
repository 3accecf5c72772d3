#pragma once

#include <functional>
#include <map>
#include <memory>
#include <set>
#include <string>

#include "protocols/apis/k8s/sync/task.hpp"
#include "protocols/frontend/watch/watcher.hpp"

namespace muster::k8s {

/// Base of the tasks that export services and configs to Kubernetes: a queue of
/// objects to bring up to date, each with its own retries.
///
/// Invariants:
/// - An object whose export fails returns to `due_`, or is in `retries_`.
/// - The queue resumes after `last_id_`, so one object cannot starve the rest.
/// - `synced_` is the sum of the counts in `known_`.
class export_task : public task {
public:
  using task::task;

  void stop() override;

protected:
  struct object_result {
    std::string from; ///< what was exported; empty if nothing
    std::size_t count = 0;
    std::vector<std::string> problems;
    std::vector<api_request> requests;
  };

  /// Calls `mark` for what has changed.
  virtual void take_changes() = 0;
  virtual boost::asio::awaitable<result<object_result>>
  plan(frontend::job_round& round, std::string id) = 0;
  virtual void on_row(const frontend::row_change& change) = 0;

  void mark(std::string id) { due_.insert(std::move(id)); }
  /// Marks all that is exported, or has problems.
  void mark_known();
  void watch_rows(const frontend::row_selector& rows);

private:
  class row_listener;
  struct exported {
    std::string from;
    std::size_t count = 0;
  };
  struct retry {
    steady_time at;
    milliseconds delay{};
  };

  boost::asio::awaitable<result<void>>
  reconcile(frontend::job_round& round) override;
  boost::asio::awaitable<result<void>> settle(frontend::job_round& round,
                                              const std::string& id);
  /// Returns nullopt after a success, and otherwise the server's reason. That
  /// is empty if the request was merely based on an outdated object.
  boost::asio::awaitable<result<std::optional<std::string>>>
  send(frontend::job_round& round, const std::string& id,
       const api_request& request);
  void visit_items(const item_visitor& visit) const override;
  std::size_t synced_count() const override { return synced_; }

  std::shared_ptr<frontend::watcher> rows_;
  std::set<std::string> due_;
  std::string last_id_; ///< the queue goes on after one that fails
  std::map<std::string, retry> retries_;
  std::map<std::string, exported> known_;
  std::size_t synced_ = 0;
  steady_time paused_until_{};
};

} // namespace muster::k8s
