#pragma once

#include <memory>
#include <vector>

#include "actors/api/handle_cell.hpp"
#include "protocols/apis/changes/context.hpp"
#include "protocols/apis/changes/notice_outbox.hpp"
#include "protocols/apis/changes/outage_tracker.hpp"
#include "protocols/frontend/watch/service_feed.hpp"

namespace muster::changes {

/// Runs what the cluster's webhooks need, and nothing while there are none: the
/// dispatcher, and the search for services without a healthy instance.
class notifier : public std::enable_shared_from_this<notifier> {
public:
  notifier(const frontend::module_context& context, const api_context& shared);

  void start();
  void stop();

  /// These two report only on the leader. Any thread.
  void add_warnings(std::vector<common::warning>& to) const;
  void add_metrics(common::metric_list& to) const;

private:
  boost::asio::awaitable<bool> run_round(frontend::job_round& round);
  boost::asio::awaitable<bool> read_subscriptions(frontend::job_round& round);
  void run_dispatcher(bool is_needed);
  boost::asio::awaitable<void> follow_services();
  void observe_services();
  boost::asio::awaitable<bool> announce_outages(frontend::job_round& round);

  const frontend::job_context jobs_;
  const std::shared_ptr<const frontend::webhook_targets> targets_;
  const std::shared_ptr<notice_outbox> outbox_;
  const std::shared_ptr<frontend::watch_group> watchers_;
  frontend::job job_;
  api::handle_cell<std::shared_ptr<frontend::webhook_dispatcher>> dispatcher_;

  // The rest belongs to the job's thread.
  bool wants_outages_ = false;
  bool follows_services_ = false;
  frontend::service_feed changed_;
  outage_tracker tracker_;
  /// The outages that were announced. Only the leader has them.
  pb::changes::Found announced_;
};

} // namespace muster::changes
