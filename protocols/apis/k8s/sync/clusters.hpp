#pragma once

#include <memory>
#include <string>
#include <vector>

#include "protocols/apis/k8s/sync/task.hpp"
#include "protocols/frontend/routing/route.hpp"

namespace muster::api {
class row_watches;
} // namespace muster::api

namespace muster::k8s {

inline constexpr std::string_view service_import_name = "import-services";
inline constexpr std::string_view config_import_name = "import-configs";
inline constexpr std::string_view release_complete = "ok";

struct cluster_settings {
  sync_rules rules;
  credential_source credentials;
};

/// Runs the import and export tasks of all synced Kubernetes clusters as jobs
/// of the leader, on one event loop. The module starts and stops it.
class clusters : public std::enable_shared_from_this<clusters> {
public:
  clusters(frontend::job_context context, api::row_watches& watches,
           const std::vector<cluster_settings>& all, milliseconds resync);
  clusters(const clusters&) = delete;
  clusters& operator=(const clusters&) = delete;
  ~clusters();

  void start();
  void stop();

  /// Whether the cluster has the task of that name, or else any. Any thread.
  bool has(std::string_view cluster, std::string_view name = {}) const;
  void visit_counters(
      const std::function<void(const task_dependencies& of)>& visit) const;

  /// These run on the module's loop, and call `done` there. Its argument is
  /// empty on a node that is not the leader. Any thread.
  using responder = std::function<void(result<std::string>)>;
  /// A JSON array of the clusters, with the items that contain `text`.
  void describe(std::string text, responder done);
  /// Confirms the removals that are held back for a cluster. Responds with
  /// `release_complete`, or with the reason why some may remain undone.
  void release(std::string cluster, responder done);

private:
  struct slot;
  void add(const task_dependencies& shared, std::string_view name,
           std::shared_ptr<task> (*make)(task_dependencies));
  boost::asio::awaitable<bool> run(slot& target, frontend::job_round& round);
  void on_loop(std::function<void()> call);
  bool leads() const;

  const frontend::job_context context_;
  const std::size_t thread_;
  const std::shared_ptr<frontend::watch_group> watchers_;
  std::vector<std::unique_ptr<slot>> slots_; ///< grouped by cluster
};

} // namespace muster::k8s
