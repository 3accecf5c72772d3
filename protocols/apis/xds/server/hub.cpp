#include "protocols/apis/xds/server/hub.hpp"

#include <utility>

#include <boost/asio/post.hpp>

#include "actors/core/base/invariant.hpp"
#include "protocols/apis/xds/rules/names.hpp"
#include "protocols/apis/xds/server/session.hpp"
#include "protocols/base/async/io_pool.hpp"

namespace muster::xds {

namespace {

constexpr std::size_t node_name_bytes_max = std::size_t{512} << 20U;
/// After this long, other requests of the loop get their turn.
constexpr milliseconds run_slice{2};

} // namespace

event_loop::event_loop(const stream_settings& settings, std::size_t name_bytes)
    : names(&key_of_name, name_bytes), encoder(settings.server_id) {}

void event_loop::wake(session& session) {
  if (std::exchange(session.is_woken, true))
    return;
  woken_.push_back(session.weak_from_this());
  if (!std::exchange(is_scheduled_, true))
    boost::asio::post(common::actor_bridge::here().io(),
                      [self = shared_from_this()] { self->run_some(); });
}

void event_loop::run_some() {
  auto& bridge = common::actor_bridge::here();
  const auto until = bridge.time().steady() + run_slice;
  while (!woken_.empty()) {
    const auto now = bridge.time().steady();
    if (now >= until)
      return boost::asio::post(
          bridge.io(), [self = shared_from_this()] { self->run_some(); });
    const auto one = woken_.front().lock();
    woken_.pop_front();
    if (one) {
      one->is_woken = false;
      one->run(now);
    }
  }
  is_scheduled_ = false;
}

void event_loop::show(snapshot_ptr snapshot) {
  if (snapshot == snapshot_)
    return;
  snapshot_ = std::move(snapshot);
  for (auto* one : sessions)
    wake(*one);
}

view_ptr event_loop::view_for(const scope_ptr& scope) {
  if (!snapshot_)
    return nullptr;
  return views_.find_or_make(
      scope->hash() + snapshot_->serial,
      [&](const registry_view& one) { return one.shows(snapshot_, scope); },
      [&] {
        return std::make_shared<const registry_view>(snapshot_, scope,
                                                     service_entries_);
      });
}

hub::hub(common::io_pool& pool, stream_settings chosen)
    : settings(std::move(chosen)), pool_(pool) {
  for (std::size_t i = 0; i < pool.size(); ++i)
    loops_.push_back(std::make_shared<event_loop>(settings, node_name_bytes_max
                                                                / pool.size()));
}

void hub::publish(snapshot_ptr snapshot) {
  latest_.store(std::move(snapshot));
  // A loop that is behind skips to the newest snapshot.
  for (std::size_t i = 0; i < loops_.size(); ++i)
    on_loop(i, [self = shared_from_this()](event_loop& loop) {
      loop.show(self->latest());
    });
}

void hub::stop() {
  is_stopped_ = true;
  for (std::size_t i = 0; i < loops_.size(); ++i)
    on_loop(i, [](event_loop& loop) {
      for (auto* one : loop.sessions)
        loop.wake(*one);
    });
}

event_loop& hub::here() const {
  const auto& bridge = common::actor_bridge::here();
  std::size_t index = 0;
  while (index < loops_.size() && &pool_.bridge(index) != &bridge)
    ++index;
  MUSTER_INVARIANT(index < loops_.size(), "xDS runs on the node's event loops");
  return *loops_[index];
}

void hub::on_loop(std::size_t index,
                  std::function<void(event_loop&)> call) const {
  boost::asio::post(pool_.io(index), [loop = loops_[index],
                                      call = std::move(call)] { call(*loop); });
}

} // namespace muster::xds
