#pragma once

#include <functional>
#include <map>
#include <memory>
#include <optional>
#include <stop_token>
#include <string>
#include <vector>

#include "actors/core/base/atomic_ptr.hpp"
#include "protocols/apis/bridge/sync/context.hpp"

namespace muster::bridge {

class running_bridge;

/// Starts and stops a node's bridges as their stored records change, and erases
/// those that are detached. Any thread may call its public functions.
class supervisor : public std::enable_shared_from_this<supervisor> {
public:
  struct summary {
    wire::BridgeStatus status;
    std::shared_ptr<const bridge_counters> counters;
  };
  using responder = std::function<void(result<std::string>)>;

  /// Every member that has the module responds to this topic.
  static constexpr std::string_view presence_topic = "bridge-enabled";

  explicit supervisor(node_context context);
  void start();
  void stop();

  const node_context& context() const { return context_; }
  std::stop_token stop_token() const { return stopping_.get_token(); }

  /// Responds with a serialized `Status`, or with nothing unless this node
  /// leads.
  void describe(std::string filter, responder done);
  /// Takes `ID/SUBJECT`, and responds with a serialized `BridgeStatus` of the
  /// changes that it has released, or with nothing unless this node leads. A
  /// later leader holds those again that were not carried out.
  void confirm(std::string request, responder done);
  /// It is about a second old, and empty unless this node leads.
  std::shared_ptr<const std::vector<summary>> summaries() const {
    return summaries_.load();
  }

  /// The addresses of members that would not run the bridges as the leader.
  std::shared_ptr<const std::vector<std::string>> unready_members() const {
    return unready_members_.load();
  }

private:
  struct slot {
    std::shared_ptr<running_bridge> current;
    /// It exists until the last round of the replaced object has ended.
    std::weak_ptr<running_bridge> previous;
    std::shared_ptr<bridge_counters> counters =
        std::make_shared<bridge_counters>();
  };

  boost::asio::awaitable<bool> refresh(frontend::job_round& round);
  boost::asio::awaitable<bool> erase_detached(frontend::job_round& round);
  boost::asio::awaitable<bool> check_members(frontend::job_round& round);
  void follow_records(const wire::Found& stored);

  const node_context context_;
  std::stop_source stopping_;
  frontend::job refreshing_, erasing_, checking_;
  atomic_ptr<std::shared_ptr<const std::vector<summary>>> summaries_;
  atomic_ptr<std::shared_ptr<const std::vector<std::string>>> unready_members_;

  // Only the bridges' thread uses these.
  std::map<std::string, slot> bridges_;     ///< by ID
  std::vector<std::string> silent_members_; ///< at the last check
  std::uint64_t term_ = 0;
  /// While it exists, `stop` waits.
  std::optional<frontend::watcher> presence_;
};

} // namespace muster::bridge
