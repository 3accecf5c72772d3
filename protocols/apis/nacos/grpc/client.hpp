#pragma once

#include <atomic>
#include <functional>
#include <memory>
#include <mutex>
#include <set>
#include <span>
#include <string>
#include <string_view>
#include <unordered_set>
#include <vector>

#include "actors/api/connection.hpp"
#include "actors/core/base/atomic_ptr.hpp"
#include "actors/core/base/clock.hpp"
#include "protocols/frontend/auth/authorizer.hpp"
#include "protocols/apis/nacos/codec/client_caches.hpp"
#include "protocols/apis/nacos/codec/list_stamps.hpp"
#include "protocols/transport/grpc/call.hpp"

namespace muster::frontend {
class watch_group;
} // namespace muster::frontend

namespace muster::nacos::remote {

class lock_session;
struct lock_notification;

/// A registered client: one stream and the actor that stands for it.
///
/// Made when the set-up arrives, given up when the stream ends. The actor pushes
/// through it (`push_sink`), front-end threads read it; all members are for any
/// thread. Nothing is pushed before the client's first request, since watches
/// come from requests; so no push can overtake the set-up's answer, nor come
/// while a client is still moving over.
class client final : public api::push_sink,
                     public std::enable_shared_from_this<client> {
public:
  /// `server_ip`: what pushes name as their sender. `on_close` is called once,
  /// when the actor gives the client up.
  client(api::client_info info, std::shared_ptr<rpc::stream> stream,
         std::string server_ip, const clock& time,
         const common::authorizer& auth, std::function<void(client&)> on_close);

  const api::client_info& info() const noexcept { return info_; }
  std::string_view peer() const noexcept { return stream_->peer(); }

  /// Set once, before the client is registered.
  void attach(api::connection_actor actor) { actor_ = std::move(actor); }
  const api::connection_actor& actor() const noexcept { return actor_; }

  /// Who its last call was from: the stream itself shows nothing, and SDKs log
  /// in after they connected. Pushes are for whom that may read.
  void note_caller(const common::admitted& who);

  /// Whether it may publish and subscribe: only connections of the modules
  /// `naming` and `ai` can.
  bool is_naming() const noexcept { return naming_; }

  /// A request came: tells the actor, at most once a second.
  void touch(steady_time now);

  /// When it registered, and how long ago its last request came (to a second).
  wall_time since() const noexcept { return since_; }
  milliseconds silent_for(steady_time now) const noexcept;

  /// When it was asked to move to another server; the clock's beginning: never.
  void note_asked_to_move(steady_time now) { asked_to_move_.store(now); }
  steady_time asked_to_move() const { return asked_to_move_.load(); }

  void note_listening() { has_listened_ = true; }
  bool has_listened() const { return has_listened_; }

  /// The SDKs move to another server after an `ErrorResponse`.
  void note_refused(steady_time now) { refused_at_.store(now); }
  /// Whether this node has given it a reason to connect again.
  bool may_have_moved(steady_time now) const;

  /// Creates the session on first use. Only on the connection's thread.
  lock_session& locks(api::node& node,
                      const std::shared_ptr<frontend::watch_group>& watches);
  bool has_lock_session() const { return has_lock_session_.load(); }
  void notify_lock(const lock_notification& event);

  /// Sends the set-up's answer.
  void send_setup_ack();

  /// The stream is over; nothing is to be held for this client any more.
  /// Only on the connection's thread.
  void mark_ended();
  bool ended() const { return ended_.load(); }

  bool push(const api::push_item& item, std::uint64_t request_id) override;
  std::size_t last_push_bytes() const override { return last_push_bytes_; }
  void close(std::string_view reason) override;

  /// Asks what it has of a config, beside the actor's pushes and only once.
  void ask_cache(const key_view& config, cache_reader then);
  /// Who waits for that answer; empty: it is one to a push.
  cache_reader take_reader(std::uint64_t request_id);

  /// Only for the Go SDK: returns the configs that were pushed and that it has
  /// not listened to since. `listened` are those of its current request.
  std::vector<config_key> unconfirmed_pushes(std::span<const key_view> listened);

  /// The `lastRefTime` with which this client gets a view, or without one the
  /// list of an unknown service.
  std::uint64_t stamp_of(const naming::service_view* view);

  // -- how this client spells the public namespace ----------------------------

  /// It listens to this config and left the namespace blank, or did not.
  void note_tenant(const config_key& key, bool blank);
  void forget_config(const config_key& key);
  bool left_tenant_blank(const config_key& key) const;

private:
  static std::size_t hash_of(const config_key& key);
  bool may_read(const api::push_item& item) const;

  const api::client_info info_;
  const std::shared_ptr<rpc::stream> stream_;
  const std::string server_ip_;
  const std::function<void(client&)> on_close_;
  const bool naming_;
  api::connection_actor actor_;
  const common::authorizer auth_; ///< its own: it may outlive the server
  atomic_ptr<std::shared_ptr<const common::admitted>> caller_;
  const clock& time_;
  const wall_time since_;
  std::atomic<steady_time> asked_to_move_{};
  std::atomic<steady_time> refused_at_{};
  std::shared_ptr<lock_session> locks_;
  std::atomic<std::int64_t> told_active_ms_;
  std::atomic<bool> closed_{false};
  std::atomic<bool> ended_{false};
  std::atomic<bool> has_listened_{false};
  std::atomic<bool> has_lock_session_{false};
  std::size_t last_push_bytes_ = 0; ///< only the actor uses it

  /// Requests write the members below on the connection's thread, while the
  /// actor renders pushes and surveys ask for caches on theirs. It is private to
  /// one client, so it is rarely contended.
  mutable std::mutex mutex_;
  bool usual_known_ = false;
  bool usually_blank_ = true;
  /// Hashes of the keys that are spelled unlike the first one was.
  std::unordered_set<std::size_t> unusual_;
  std::set<config_key> unconfirmed_;
  connection_stamps stamps_;
  std::map<std::uint64_t, cache_reader> readers_;
  /// Beyond the ids that the actor will ever give.
  std::uint64_t last_question_ = 1ULL << 52U;
};

} // namespace muster::nacos::remote
