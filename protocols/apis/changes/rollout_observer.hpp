#pragma once

#include <functional>
#include <memory>
#include <stop_token>

#include "actors/core/rollout/controller.hpp"
#include "protocols/apis/changes/context.hpp"

namespace muster::changes {

inline constexpr std::string_view readers_topic = "rollout-readers";

/// Collects the evidence for a rollout: its readers on all members, their
/// instances, and the results of its queries. Immutable; any thread.
class rollout_observer : public std::enable_shared_from_this<rollout_observer> {
public:
  rollout_observer(const frontend::module_context& context,
                   std::shared_ptr<const prometheus_client> prometheus,
                   milliseconds settling_time);

  /// `of` must outlive the call.
  async<rollout::observation> observe(const rollout::rollout_state& of,
                                      std::stop_token stop) const;

  /// Handles the query of the member that runs the job.
  void respond(const std::string& question,
               std::function<void(result<std::string>)> reply) const;

private:
  bool is_settled() const;
  void add_local(const pb::rollouts::ReadersQuery& query,
                 pb::rollouts::Readers& to) const;
  boost::asio::awaitable<void>
  respond_on_worker(std::string question,
                    std::function<void(result<std::string>)> reply) const;
  boost::asio::awaitable<void> run_checks(const rollout::rollout_state& of,
                                          std::stop_token stop,
                                          rollout::observation& to) const;

  const frontend::job_context jobs_;
  const std::function<std::shared_ptr<api::client_streams>()> streams_;
  const std::shared_ptr<const prometheus_client> prometheus_;
  const milliseconds settling_time_;
  const steady_time started_;
};

} // namespace muster::changes
