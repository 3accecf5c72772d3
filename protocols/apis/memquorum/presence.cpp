#include "protocols/apis/memquorum/presence.hpp"

#include <future>
#include <utility>

#include "actors/core/base/join.hpp"
#include "protocols/apis/memquorum/engines.hpp"
#include "protocols/base/async/delay.hpp"
#include "protocols/base/async/io_pool.hpp"
#include "protocols/frontend/store/instance_calls.hpp"

namespace muster::memquorum {

namespace {

constexpr milliseconds check_interval{250};
constexpr milliseconds beat_every{1'000};
constexpr milliseconds write_timeout{1'000};
constexpr milliseconds hand_over_every{100};
constexpr std::size_t hand_over_rounds = 10;
constexpr milliseconds leave_timeout{4'000};

std::string joined(const std::vector<std::uint32_t>& shards) {
  return join(shards, ",", [](auto shard) { return std::to_string(shard); });
}

/// Returns the registry's ID for a client that is kept alive by heartbeats.
std::string client_at(std::string_view ip, std::uint16_t port) {
  return std::string(ip) + ":" + std::to_string(port) + "#true";
}

/// Returns an engine whose member is down, or null if there is none.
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

api::request_meta presence_meta(const api::node& node) {
  return {{}, node.time().steady() + write_timeout};
}

service_key engines_key() {
  return {std::string(engines_service.space),
          std::string(engines_service.group),
          std::string(engines_service.name)};
}

awaitable<bool> deregister_engine(api::node& node, std::string ip,
                                  std::uint16_t port) {
  const auto meta = presence_meta(node);
  const common::call_scope by{node, meta};
  const auto service = engines_key();
  const common::instance_at where{ip, port};
  auto client = client_at(ip, port);
  const auto done =
      co_await common::remove_instance(by, service, std::move(client), where);
  co_return done.has_value();
}

/// An instance owned by its own, dead node would otherwise stay for 30 seconds.
awaitable<bool> remove_dead_engine(frontend::job_round& round) {
  const auto dead = dead_engine(round.node());
  if (!dead)
    co_return true;
  co_return co_await deregister_engine(round.node(), dead->ip, dead->port);
}

/// Members and shards have no events. An engine that misses heartbeats expires,
/// so retries do not back off.
api::job_spec presence_spec(const char* name, jobs::scope scope) {
  return {.name = name,
          .scope = scope,
          .timing = {.interval = check_interval,
                     .retry_min = check_interval,
                     .retry_max = check_interval},
          .state = api::runs_while::open};
}

} // namespace

class engine_registration {
public:
  engine_registration(api::node& node, presence_settings chosen)
      : node_(node), chosen_(std::move(chosen)), started_(now_text()),
        client_(client_at(node.facts().advertised_ip, chosen_.grpc_port)) {}

  awaitable<bool> refresh() {
    const auto meta = presence_meta(node_);
    const common::call_scope by{node_, meta};
    auto now = as_it_is();
    if (now != told_) {
      auto dated = now;
      dated.metadata.set("lastUpdate", now_text());
      const auto done = co_await common::register_instance(
          by, service_, client_, std::move(dated));
      told_ = done ? std::move(now) : naming::instance{};
      co_return done.has_value();
    }
    if (node_.time().steady() >= beat_at_) {
      beat_at_ = node_.time().steady() + beat_every;
      const auto beat =
          co_await common::beat_instance(by, service_, client_, std::nullopt);
      if (beat && !beat->known)
        told_ = {};
      co_return beat.has_value();
    }
    co_return true;
  }

  static awaitable<void> leave(std::shared_ptr<engine_registration> self,
                               std::shared_ptr<std::promise<void>> left) {
    auto& node = self->node_;
    // If this fails, the instance expires.
    co_await deregister_engine(node, node.facts().advertised_ip,
                               self->chosen_.grpc_port);
    for (std::size_t n = 0; n < hand_over_rounds && self->hand_over(n); ++n)
      co_await common::delay_until(node.time().steady() + hand_over_every);
    left->set_value();
  }

  /// Any thread may call it.
  naming::instance as_it_is() const {
    const auto members = node_.members();
    naming::instance out;
    out.ip = node_.facts().advertised_ip;
    out.port = chosen_.grpc_port;
    out.custom_id = chosen_.node_name;
    // A gateway never tries a second engine, so a dead one must expire quickly.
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
      out.metadata.set("shards", joined(shards));
    return out;
  }

private:
  /// Returns false if this node leads no group that another member could take.
  bool hand_over(std::size_t round) const {
    bool asked = false;
    for (std::uint64_t at = 0; at <= node_.facts().partitions; ++at) {
      const partition_id group{at};
      const auto heirs = transfer_candidates_of(node_, group);
      if (heirs.empty() || leader_of(node_, group) != node_.members()->self)
        continue;
      // Each successor gets half of the time, so a slow one is not skipped.
      const auto turn = at + 2 * round / hand_over_rounds;
      chosen_.hand_over(group, heirs[turn % heirs.size()]);
      asked = true;
    }
    return asked;
  }

  std::string now_text() const {
    return std::to_string(to_unix_ms(node_.time().wall()));
  }

  api::node& node_;
  const presence_settings chosen_;
  const std::string started_;
  const std::string client_;
  const service_key service_ = engines_key();
  naming::instance told_;
  steady_time beat_at_{};
};

presence::presence(frontend::job_context context, presence_settings chosen)
    : pool_(context.pool), registration_(std::make_shared<engine_registration>(
                               context.node, chosen)),
      heartbeat_(context,
                 presence_spec("memquorum-presence", jobs::scope::every_node)),
      cleanup_(context,
               presence_spec("memquorum-dead-engines", jobs::scope::leader)) {
  heartbeat_.start(
      [own = registration_](frontend::job_round&) { return own->refresh(); });
  cleanup_.start(&remove_dead_engine);
  if (!chosen.nacos.urls.empty())
    external_.emplace(context, std::move(chosen.nacos),
                      [own = registration_] { return own->as_it_is(); });
}

void presence::leave() {
  const auto deadline = std::chrono::steady_clock::now() + leave_timeout;
  if (external_)
    external_->start_leaving();
  cleanup_.stop();
  // A round in progress could register the engine again.
  heartbeat_.stop_within(2 * write_timeout);
  const auto left = std::make_shared<std::promise<void>>();
  const auto has_left = left->get_future();
  pool_.spawn([own = registration_, left] {
    return engine_registration::leave(own, left);
  });
  has_left.wait_until(deadline);
  if (external_)
    external_->wait_until_left(deadline);
}

} // namespace muster::memquorum
