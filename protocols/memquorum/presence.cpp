#include "protocols/memquorum/presence.hpp"

#include <utility>

#include "protocols/common/calls/instance_calls.hpp"
#include "protocols/memquorum/engines.hpp"

namespace muster::memquorum {

namespace {

constexpr milliseconds check_interval{250};
constexpr milliseconds beat_every{1'000};
constexpr milliseconds write_timeout{1'000};
constexpr milliseconds hand_over_every{100};
constexpr std::size_t hand_over_rounds = 10;
constexpr milliseconds leave_patience{4'000};

std::string joined(const std::vector<std::uint32_t>& shards) {
  std::string out;
  for (const auto each : shards)
    out.append(out.empty() ? "" : ",").append(std::to_string(each));
  return out;
}

/// As the registry names a client that lives by heart-beats.
std::string client_at(std::string_view ip, std::uint16_t port) {
  return std::string(ip) + ":" + std::to_string(port) + "#true";
}

/// An engine whose member is down; null if there is none.
naming::instance_ptr dead_engine(const api::node& node) {
  const auto registered = common::view_of(node, engines_service);
  const auto members = node.members();
  for (const auto& member : members->all) {
    if (!registered || member.state != api::member_state::down)
      continue;
    for (const auto& host : registered->hosts) {
      const auto& told = host->registered->metadata;
      const auto whose = told.find(member_key);
      if (whose != told.end() && whose->second == member.address())
        return host->registered;
    }
  }
  return nullptr;
}

class engine_life {
public:
  engine_life(api::node& node, presence_settings chosen)
      : node_(node), chosen_(std::move(chosen)), started_(now_text()),
        client_(client_at(node.facts().advertised_ip, chosen_.grpc_port)) {}

  /// What fails is done at the next look.
  awaitable<void> look() {
    const auto meta = soon();
    const common::asker by{node_, meta};
    auto now = as_it_is();
    if (now != told_) {
      auto dated = now;
      dated.metadata["lastUpdate"] = now_text();
      const auto done = co_await common::register_instance(
          by, service_, client_, std::move(dated));
      told_ = done ? std::move(now) : naming::instance{};
    } else if (node_.time().steady() >= beat_at_) {
      beat_at_ = node_.time().steady() + beat_every;
      const auto beat =
          co_await common::beat_instance(by, service_, client_, std::nullopt);
      if (beat && !beat->known)
        told_ = {};
    }
  }

  /// An instance that was in its own node's care would stay for half a minute.
  awaitable<void> remove_dead() {
    const bool leads = role_of(node_, node_.members()->self) == "LEADER";
    const auto dead = leads ? dead_engine(node_) : nullptr;
    if (!dead)
      co_return;
    const auto meta = soon();
    const common::asker by{node_, meta};
    const common::instance_at where{dead->ip, dead->port};
    auto client = client_at(dead->ip, dead->port);
    co_await common::remove_instance(by, service_, std::move(client), where);
  }

  /// If this fails, the instance runs out.
  awaitable<void> withdraw() {
    const auto meta = soon();
    const common::asker by{node_, meta};
    const common::instance_at where{node_.facts().advertised_ip,
                                    chosen_.grpc_port};
    co_await common::remove_instance(by, service_, client_, where);
  }

  /// False: it leads nothing that another could take.
  bool hand_over(std::size_t round) const {
    bool asked = false;
    for (std::uint64_t at = 0; at <= node_.facts().partitions; ++at) {
      const partition_id group{at};
      const auto heirs = heirs_of(node_, group);
      if (heirs.empty() || leader_of(node_, group) != node_.members()->self)
        continue;
      // One heir has half of the time, so that a slow one is not passed over.
      const auto turn = at + 2 * round / hand_over_rounds;
      chosen_.hand_over(group, heirs[turn % heirs.size()]);
      asked = true;
    }
    return asked;
  }

private:
  api::request_meta soon() const {
    return {{}, node_.time().steady() + write_timeout};
  }

  std::string now_text() const {
    return std::to_string(to_unix_ms(node_.time().wall()));
  }

  naming::instance as_it_is() const {
    const auto members = node_.members();
    naming::instance out;
    out.ip = node_.facts().advertised_ip;
    out.port = chosen_.grpc_port;
    out.instance_id = chosen_.node_name;
    // A gateway tries no second engine: a dead one has to go soon.
    out.metadata = {{"nodeId", chosen_.node_name},
                    {"role", std::string(role_of(node_, members->self))},
                    {"version", "1.0.0"},
                    {"startTime", started_},
                    {"totalShards", std::to_string(shard_count(node_))},
                    {"replicationFactor", "3"},
                    {std::string(member_key), members->own().address()},
                    {"preserved.heart.beat.interval", "1000"},
                    {"preserved.heart.beat.timeout", "5000"},
                    {"preserved.ip.delete.timeout", "8000"}};
    if (const auto shards = shards_of(node_, members->own()); !shards.empty())
      out.metadata["shards"] = joined(shards);
    return out;
  }

  api::node& node_;
  const presence_settings chosen_;
  const std::string started_;
  const std::string client_;
  const service_key service_{std::string(engines_service.space),
                             std::string(engines_service.group),
                             std::string(engines_service.name)};
  naming::instance told_;
  steady_time beat_at_{};
};

awaitable<void> live(api::node& node, presence_settings chosen,
                     std::shared_ptr<const std::atomic<bool>> leaves,
                     std::shared_ptr<std::promise<void>> left) {
  engine_life life(node, std::move(chosen));
  const auto pause = common::actor_bridge::here().open_inbox();
  while (!*leaves) {
    if (!api::is_closed(node)) {
      co_await life.look();
      co_await life.remove_dead();
    }
    co_await pause->wait(node.time().steady() + check_interval);
  }
  co_await life.withdraw();
  for (std::size_t n = 0; n < hand_over_rounds && life.hand_over(n); ++n)
    co_await pause->wait(node.time().steady() + hand_over_every);
  left->set_value();
}

} // namespace

presence::presence(api::node& node, common::io_pool& pool,
                   presence_settings chosen)
    : leaves_(std::make_shared<std::atomic<bool>>(false)) {
  auto left = std::make_shared<std::promise<void>>();
  left_ = left->get_future();
  pool.spawn([&node, chosen = std::move(chosen), leaves = leaves_, left] {
    return live(node, chosen, leaves, left);
  });
}

presence::~presence() {
  *leaves_ = true;
}

void presence::leave() {
  *leaves_ = true;
  left_.wait_for(leave_patience);
}

} // namespace muster::memquorum
