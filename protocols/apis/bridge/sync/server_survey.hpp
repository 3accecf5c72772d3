#pragma once

#include <memory>
#include <stop_token>
#include <string>
#include <vector>

#include "protocols/apis/bridge/rules/servers.hpp"
#include "protocols/apis/bridge/sync/context.hpp"
#include "protocols/apis/bridge/sync/records.hpp"

namespace muster::bridge {

/// Asks each server of the remote side by itself what it is, and keeps an
/// adapter away from those that a `server_judge` does not believe. One thread
/// uses it.
class server_survey {
public:
  /// `context` must outlive the object.
  server_survey(const node_context& context, const wire::Bridge& bridge,
                std::stop_token stop);

  /// Fails with the first server's fault if none is usable.
  async<void> run(const wire::Bridge& bridge, remote_system& guarded);

  /// The servers that respond, but are cut off from their cluster.
  const std::vector<std::shared_ptr<remote_system>>& cut_off() const {
    return cut_off_;
  }
  const server_judge& judge() const { return judge_; }
  void follow_moves() { judge_.follow_moves(); }
  /// Makes the stored identity, which is `stored`, that of the judge.
  async<void> store_identity(const records& target, const wire::Bridge& bridge,
                             system_identity& stored) const;

  /// Adds each server that is not good.
  template <class Message>
  void add_problems(Message& to) const {
    for (std::size_t at = 0; const auto& verdict : judge_.verdicts())
      if (const auto& url = urls_[at++]; !verdict.reason.empty())
        add_problem(to, url, verdict.reason);
  }

private:
  result<void> connect_all(const wire::Bridge& bridge);

  const node_context& context_;
  const std::stop_token stop_;
  const std::vector<std::string> urls_;
  server_judge judge_;
  std::vector<std::shared_ptr<remote_system>> servers_, cut_off_;
  steady_time reconnect_at_, compare_at_;
};

/// The bridge with only this one of its URLs.
wire::Bridge with_server(wire::Bridge bridge, const std::string& url);

} // namespace muster::bridge
