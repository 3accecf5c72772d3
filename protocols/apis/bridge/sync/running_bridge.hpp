#pragma once

#include <functional>
#include <map>
#include <memory>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "protocols/apis/bridge/sync/entry_sync.hpp"
#include "protocols/apis/bridge/sync/server_survey.hpp"
#include "protocols/apis/bridge/sync/service_sync.hpp"

namespace muster::bridge {

/// The jobs of one bridge on one node. It is replaced when the leader's term,
/// the connection or the phase changes, so it never outlives what it has
/// learned. It is used on the bridges' thread, and its rounds keep it alive.
class running_bridge : public std::enable_shared_from_this<running_bridge> {
public:
  running_bridge(bridge_state state, std::uint64_t term);

  void start();
  void stop();
  /// Takes the stored record. Returns false if that needs a new object.
  bool update(const wire::Bridge& bridge, std::uint64_t term);
  bool is_detached() const {
    return state_.bridge.phase() == wire::Bridge::DETACHED;
  }

  wire::BridgeStatus describe(std::string_view filter) const;
  /// Releases the held changes within `subject`, and returns only those.
  wire::BridgeStatus confirm(std::string_view subject);

private:
  using round_function = std::function<async<void>(frontend::job_round&)>;

  void add_job(std::string_view name, round_function work,
               jobs::timing timing = {},
               jobs::scope scope = jobs::scope::leader);
  void add_service_jobs(service_sync& services);
  /// These begin once a server is known to belong to the remote side.
  void start_copying();
  async<void> survey_servers(frontend::job_round& round);
  async<void> renew_on_cut_off_servers(frontend::job_round& round);
  async<void> verify_regularly(frontend::job_round& round);
  static boost::asio::awaitable<bool>
  run_round(std::shared_ptr<running_bridge> self, std::string name,
            round_function work, frontend::job_round& round);
  async<void> discover_scopes(frontend::job_round& round);
  async<void> detach(frontend::job_round& round);
  void describe_state(wire::BridgeStatus& status) const;

  bridge_state state_;
  const std::uint64_t term_;
  const std::string run_id_;
  std::unique_ptr<service_sync> services_;
  std::unique_ptr<entry_sync> entries_;
  std::map<std::string, std::unique_ptr<frontend::job>, std::less<>> jobs_;
  server_survey survey_;
  system_identity stored_identity_;
  std::size_t server_in_use_ = 0;
  bool is_copying_ = false;
  std::optional<steady_time> verify_at_;
  /// The result of the last verification in the background.
  std::optional<wire::Report> verified_;
  std::string version_;
  std::vector<std::string> listed_scopes_; ///< by the remote side
  /// Maps the scopes that were found, but cannot be added, to the reason.
  std::map<std::string, std::string> refused_scopes_;
  bool has_seen_no_copies_ = false;
};

} // namespace muster::bridge
