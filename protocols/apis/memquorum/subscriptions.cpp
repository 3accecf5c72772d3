#include "protocols/apis/memquorum/subscriptions.hpp"

#include <algorithm>
#include <functional>
#include <optional>
#include <string>
#include <utility>

#include "actors/core/model/memquorum/domain.hpp"
#include "actors/core/model/table.hpp"
#include "protocols/base/async/io_pool.hpp"
#include "protocols/base/http/request_id.hpp"
#include "protocols/frontend/watch/adapters.hpp"

namespace muster::memquorum {

namespace {

using model::memory_domain;

constexpr std::uint32_t entries_at_once = 256;
constexpr milliseconds keep_turn_every{memory_domain::group_lease_ms / 3};
/// The poll interval while waiting for the lease, and after a failure.
constexpr milliseconds subscription_interval{500};

std::uint64_t draw_member() {
  return std::hash<std::string>{}(common::generate_request_id()) | 1U;
}

/// One member of a consumer group. It is used on the connection's thread.
class subscription final : public rpc::stream_events,
                           public std::enable_shared_from_this<subscription> {
public:
  explicit subscription(std::shared_ptr<pipeline::grpc_call> call)
      : node_(call->node()),
        shared_(std::static_pointer_cast<const api_context>(call->parts())),
        to_(call->stream()), call_(std::move(call)) {}

  void on_message(std::string_view /*message*/) override {
    if (std::exchange(is_asked_, true))
      return;
    if (auto fine = begin(); !fine)
      return end_with(std::move(fine.error()));
    common::io_pool::spawn_here(
        [self = shared_from_this()] { return serve(self); });
  }

  bool on_half_close() override { return true; }

  void on_end() override {
    is_over_ = true;
    changes_.wake();
  }

private:
  steady_time now() const { return node_.time().steady(); }

  void end_with(error why) {
    is_over_ = true;
    call_->close(std::move(why));
  }

  result<void> begin() {
    const auto& asked = call_->decoded<wire::SubscribeRequest>();
    const auto shard = shard_named(node_, asked.partition(), asked.topic());
    MUSTER_TRY(shard);
    shard_ = *shard;
    turn().set_topic(asked.topic());
    turn().set_group(asked.groupid());
    turn().set_member(draw_member());
    MUSTER_TRY(memory_domain::check(change_));
    return listen();
  }

  result<void> listen() {
    if (!permit_.emplace(shared_->subscriptions))
      return fail(errc::resource_exhausted,
                  "this node has reached its limit of "
                      + std::to_string(shared_->subscriptions.max())
                      + " subscriptions");
    changes_.watch(frontend::row_selector::one_key(
        rules::partition_of_shard(shard_), memory_domain::streams,
        key_codec::encode(turn().topic())));
    return {};
  }

  /// The lease's `next` is the position at which this member continues.
  stored::Turn& turn() { return *change_.mutable_turn(); }

  static awaitable<void> serve(std::shared_ptr<subscription> self) {
    auto& me = *self;
    frontend::stream_source source = [&me](frontend::stream_sink& sink) {
      return me.step(sink);
    };
    co_await frontend::pump(me.changes_, *me.to_, std::move(source));
    if (!me.has_turn_)
      co_return;
    const auto meta = frontend::with_timeout(me.node_);
    const common::call_scope by{me.node_, meta};
    me.turn().set_leaves(true);
    std::ignore = co_await change_shard(by, me.shard_, me.change_);
  }

  awaitable<frontend::next_call> step(frontend::stream_sink& sink) {
    if (!goes_on())
      co_return std::nullopt;
    const auto meta = frontend::with_timeout(node_);
    const common::call_scope by{node_, meta};
    auto work = has_turn_ ? send_some(by, sink) : try_for_turn(by);
    const auto next = co_await std::move(work);
    co_return is_over_ ? now() : next;
  }

  bool goes_on() {
    if (is_over_)
      return false;
    if (node_.state() == api::node_state::draining)
      end_with({errc::unavailable,
                "this node is stopping; subscribe on another node"});
    else if (auto still = call_->check_access(); !still)
      end_with(std::move(still.error()));
    return !is_over_;
  }

  /// Acquires or renews the lease and stores the position. False means failure.
  awaitable<bool> store_turn(common::call_scope by) {
    const auto done = co_await change_shard(by, shard_, change_);
    if (done) {
      has_turn_ = true;
      turn().set_next(done->id);
      keep_at_ = now() + keep_turn_every;
    } else if (done.error().code == errc::aborted) {
      has_turn_ = false;
    } else if (!has_turn_
               && (done.error().code == errc::resource_exhausted
                   || done.error().code == errc::failed_precondition)) {
      end_with(done.error());
    }
    co_return done.has_value();
  }

  /// Both return the time of the next step. A waiting member writes nothing.
  awaitable<steady_time> try_for_turn(common::call_scope by) {
    stored::Read what;
    what.mutable_group()->set_topic(turn().topic());
    what.mutable_group()->set_group(turn().group());
    const auto found =
        co_await read_shard(by, shard_, std::move(what), consistency::local);
    const auto now_ms = to_unix_ms(node_.time().wall());
    if (found && !is_over_
        && (found->group().member() == turn().member()
            || memory_domain::is_lease_free(found->group(), now_ms)))
      co_await store_turn(by);
    co_return has_turn_ ? now() : now() + subscription_interval;
  }

  awaitable<steady_time> send_some(common::call_scope by,
                                   frontend::stream_sink& sink) {
    if (sink.is_full())
      co_return co_await renew_lease(by);
    stored::Read what;
    what.mutable_entries()->set_topic(turn().topic());
    what.mutable_entries()->set_from(turn().next());
    what.mutable_entries()->set_count(entries_at_once);
    auto found =
        co_await read_shard(by, shard_, std::move(what), consistency::local);
    if (!found)
      co_return now() + subscription_interval;
    // The topic was deleted, so the lease has the position in the new stream.
    if (const auto position = turn().next(); found->stream().end() < position) {
      keep_at_ = now();
      const auto renewal = co_await renew_lease(by);
      co_return turn().next() < position ? now() : renewal;
    }
    // The entries just read may be newer than a revocation of the permission.
    const auto sent = goes_on() ? send(*found, sink) : 0;
    if (sent != 0)
      keep_at_ = now();
    const auto next = co_await renew_lease(by);
    // Entries that the sink refused wait for its signal.
    const bool has_more =
        sent == found->entries_size() && turn().next() < found->stream().end();
    co_return has_more&& now() < keep_at_ ? now() : next;
  }

  /// Renews the lease and stores the position if that is due.
  awaitable<steady_time> renew_lease(common::call_scope by) {
    if (now() >= keep_at_) {
      const bool is_stored = co_await store_turn(by);
      if (!is_stored)
        co_return now() + subscription_interval;
    }
    co_return keep_at_;
  }

  int send(stored::Found& found, frontend::stream_sink& sink) {
    int sent = 0;
    for (auto& each : *found.mutable_entries()) {
      if (!sink.offer(to_wire(std::move(each)).SerializeAsString()))
        break;
      ++sent;
    }
    turn().set_next(std::max(turn().next(), found.stream().first())
                    + static_cast<std::uint64_t>(sent));
    return sent;
  }

  api::node& node_;
  const std::shared_ptr<const api_context> shared_;
  const std::shared_ptr<rpc::stream> to_;
  const std::shared_ptr<pipeline::grpc_call> call_;
  frontend::watcher changes_{shared_->watchers};
  std::optional<common::held_permit> permit_;
  std::uint32_t shard_ = 0;
  stored::Change change_;
  steady_time keep_at_{};
  bool is_asked_ = false;
  bool has_turn_ = false;
  bool is_over_ = false;
};

} // namespace

result<std::uint32_t> shard_named(const api::node& node, std::int32_t partition,
                                  std::string_view name) {
  if (partition < 0)
    return shard_of(node, name);
  const auto shard = static_cast<std::uint32_t>(partition);
  if (shard < shard_count(node))
    return shard;
  return fail(errc::not_found, "Partition not found for shard "
                                   + std::to_string(shard)
                                   + ": the number of shards is "
                                   + std::to_string(shard_count(node)));
}

wire::Entry to_wire(stored::Entry entry) {
  wire::Entry out;
  out.set_key(std::move(*entry.mutable_key()));
  out.set_value(std::move(*entry.mutable_value()));
  out.set_timestamp(entry.time_ms());
  return out;
}

std::shared_ptr<rpc::stream_events>
open_subscription(const std::shared_ptr<pipeline::grpc_call>& call) {
  return std::make_shared<subscription>(call);
}

} // namespace muster::memquorum
