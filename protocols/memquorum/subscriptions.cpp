#include "protocols/memquorum/subscriptions.hpp"

#include <optional>

#include <boost/asio/post.hpp>

#include "actors/core/model/memory/domain.hpp"
#include "actors/core/model/table.hpp"
#include "protocols/common/calls/io_pool.hpp"
#include "protocols/common/requests/request_id.hpp"

namespace muster::memquorum {

namespace {

using model::memory_domain;

constexpr std::size_t subscriptions_max = 10'000;
constexpr std::uint32_t entries_at_once = 256;
constexpr milliseconds ask_timeout{5'000};
constexpr milliseconds keep_turn_every{memory_domain::turn_ms / 3};
/// For a free turn, and after a failure.
constexpr milliseconds look_every{500};
/// Nothing tells when a client has made room.
constexpr milliseconds slow_client_pause{20};

std::uint64_t draw_member() {
  return std::hash<std::string>{}(common::draw_request_id()) | 1U;
}

/// One member of a group. Used by the connection's thread.
class subscription final : public rpc::stream_events,
                           public std::enable_shared_from_this<subscription> {
public:
  explicit subscription(std::shared_ptr<pipeline::grpc_call> call)
      : node_(call->node()),
        shared_(std::static_pointer_cast<const door>(call->parts())),
        to_(call->stream()), call_(std::move(call)) {}
  subscription(const subscription&) = delete;
  subscription& operator=(const subscription&) = delete;
  ~subscription() override {
    if (waker_)
      shared_->news->remove(*waker_);
  }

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
    inbox_->wake();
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
    if (!shard)
      return std::unexpected(shard.error());
    shard_ = *shard;
    turn().set_topic(asked.topic());
    turn().set_group(asked.groupid());
    turn().set_member(draw_member());
    if (auto fine = memory_domain::check(change_); !fine)
      return fine;
    return listen();
  }

  result<void> listen() {
    auto wake = [&io = common::actor_bridge::here().io(),
                 weak = weak_from_this()] {
      boost::asio::post(io, [weak] {
        if (const auto self = weak.lock())
          self->inbox_->wake();
      });
    };
    const auto added = shared_->news->add(
        {rules::partition_of_shard(shard_), key_codec::encode(turn().topic())},
        std::move(wake));
    if (!added)
      return std::unexpected(added.error());
    waker_ = *added;
    return {};
  }

  /// Its `next` is where this member goes on.
  stored::Turn& turn() { return *change_.mutable_turn(); }

  static awaitable<void> serve(std::shared_ptr<subscription> self) {
    auto& me = *self;
    while (me.goes_on()) {
      const api::request_meta meta{{}, me.now() + ask_timeout};
      const common::asker by{me.node_, meta};
      auto step = me.has_turn_ ? me.send_some(by) : me.try_for_turn(by);
      const auto until = co_await std::move(step);
      if (until > me.now())
        co_await me.inbox_->wait(until);
    }
    if (!me.has_turn_)
      co_return;
    const api::request_meta meta{{}, me.now() + ask_timeout};
    const common::asker by{me.node_, meta};
    me.turn().set_leaves(true);
    co_await change_shard(by, me.shard_, me.change_);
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

  /// Takes or keeps the turn, and stores the position. False: not done.
  awaitable<bool> store_turn(common::asker by) {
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

  /// These two give the time of the next step. Who waits writes nothing.
  awaitable<steady_time> try_for_turn(common::asker by) {
    stored::Read what;
    what.mutable_group()->set_topic(turn().topic());
    what.mutable_group()->set_group(turn().group());
    const auto found =
        co_await read_shard(by, shard_, std::move(what), freshness::here);
    const auto now_ms = to_unix_ms(node_.time().wall());
    if (found && !is_over_
        && (found->group().member() == turn().member()
            || memory_domain::is_turn_free(found->group(), now_ms)))
      co_await store_turn(by);
    co_return has_turn_ ? now() : now() + look_every;
  }

  awaitable<steady_time> send_some(common::asker by) {
    stored::Read what;
    what.mutable_entries()->set_topic(turn().topic());
    what.mutable_entries()->set_from(turn().next());
    what.mutable_entries()->set_count(entries_at_once);
    auto found =
        co_await read_shard(by, shard_, std::move(what), freshness::here);
    if (!found)
      co_return now() + look_every;
    // What was read now may be newer than a right that was taken away.
    const auto sent = goes_on() ? send(*found) : 0;
    if (sent != 0)
      keep_at_ = now();
    if (now() >= keep_at_) {
      const bool is_stored = co_await store_turn(by);
      if (!is_stored)
        co_return now() + look_every;
    }
    if (sent < found->entries_size())
      co_return now() + slow_client_pause;
    co_return turn().next() < found->stream().end() ? now() : keep_at_;
  }

  int send(stored::Found& found) {
    int sent = 0;
    for (auto& each : *found.mutable_entries()) {
      if (!to_->write({to_wire(std::move(each)).SerializeAsString()}))
        break;
      ++sent;
    }
    turn().set_next(std::max(turn().next(), found.stream().first())
                    + static_cast<std::uint64_t>(sent));
    return sent;
  }

  api::node& node_;
  const std::shared_ptr<const door> shared_;
  const std::shared_ptr<rpc::stream> to_;
  const std::shared_ptr<pipeline::grpc_call> call_;
  const std::unique_ptr<common::actor_bridge::inbox> inbox_ =
      common::actor_bridge::here().open_inbox();
  std::optional<stream_news::wakers::iterator> waker_;
  std::uint32_t shard_ = 0;
  stored::Change change_;
  steady_time keep_at_{};
  bool is_asked_ = false;
  bool has_turn_ = false;
  bool is_over_ = false;
};

} // namespace

result<stream_news::wakers::iterator>
stream_news::add(name stream, std::function<void()> wake) {
  const std::lock_guard lock(mutex_);
  if (wakers_.size() >= subscriptions_max)
    return fail(errc::resource_exhausted,
                "this node has reached its limit of "
                    + std::to_string(subscriptions_max) + " subscriptions");
  return wakers_.emplace(std::move(stream), std::move(wake));
}

void stream_news::remove(wakers::iterator added) {
  const std::lock_guard lock(mutex_);
  wakers_.erase(added);
}

void stream_news::tell(partition_id partition, const model::row_changed& row) {
  const std::lock_guard lock(mutex_);
  for (auto at = wakers_.lower_bound({partition, row.key});
       at != wakers_.end() && at->first.first == partition
       && (row.key.empty() || at->first.second == row.key);
       ++at)
    at->second();
}

void stream_news::wake_all() {
  const std::lock_guard lock(mutex_);
  for (const auto& [_, wake] : wakers_)
    wake();
}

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
