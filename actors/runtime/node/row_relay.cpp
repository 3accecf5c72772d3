#include "actors/runtime/node/row_relay.hpp"

#include <utility>
#include <variant>
#include <vector>

#include <caf/actor_system.hpp>
#include <caf/event_based_actor.hpp>
#include <caf/send.hpp>

namespace muster::runtime {

namespace {

using listener = std::function<void(partition_id, const model::row_changed&)>;

/// Polling can be slow, because readers are monitored and rarely replaced.
constexpr milliseconds relay_interval{500};

class relay final : public caf::event_based_actor {
public:
  relay(caf::actor_config& config, const api::node* node, table_id table,
        listener tell)
      : caf::event_based_actor(config), node_(node), table_(table),
        tell_(std::move(tell)), readers_(node->facts().partitions + 1) {}

  caf::behavior make_behavior() override {
    set_down_handler([this](const caf::down_msg& /*ended*/) { look(); });
    send(this, caf::tick_atom::value);
    return {[this](const model::event& e) {
              if (const auto* row = std::get_if<model::row_changed>(&e.what))
                tell_(e.partition, *row);
            },
            [this](caf::tick_atom /*tick*/) {
              look();
              delayed_send(this, relay_interval, caf::tick_atom::value);
            }};
  }

private:
  void look() {
    for (std::uint32_t at = 0; at < readers_.size(); ++at) {
      const partition_id partition{at};
      const auto now = node_->tables(partition);
      if (!now || now.address() == readers_[at])
        continue;
      monitor(now);
      if (std::exchange(readers_[at], now.address()))
        tell_(partition, {.table = table_, .key = {}});
    }
  }

  const api::node* node_;
  table_id table_;
  listener tell_;
  std::vector<caf::actor_addr> readers_; ///< by partition
};

class subscription {
public:
  subscription(event_directory& owners, table_id table, caf::actor relay)
      : owners_(owners), table_(table), relay_(std::move(relay)) {
    owners_.put_keeper(table_, relay_);
  }
  ~subscription() {
    owners_.drop_keeper(table_, relay_);
    caf::anon_send_exit(relay_, caf::exit_reason::user_shutdown);
  }
  subscription(const subscription&) = delete;
  subscription& operator=(const subscription&) = delete;

private:
  event_directory& owners_;
  table_id table_;
  caf::actor relay_;
};

} // namespace

std::shared_ptr<const void> relay_rows(api::node& node, event_directory& owners,
                                       table_id table, listener tell) {
  return std::make_shared<const subscription>(
      owners, table, node.system().spawn<relay>(&node, table, std::move(tell)));
}

} // namespace muster::runtime
