// The part of a service's actor that follows and changes what is stored.
#include <algorithm>
#include <utility>
#include <variant>

#include <spdlog/spdlog.h>

#include "actors/runtime/naming/service_actor.hpp"

namespace muster::runtime {

/// Whether the core has every change before the next event.
bool service::follows_events() const {
  if (!loaded_ || loading_)
    return false;
  const auto tables = parts_.node.tables(meta_partition);
  return tables && tables.address() == durable_->read_from;
}

void service::follow_own_catalog() {
  auto seen = durable_->in_catalog;
  follow_catalog(parts_.node, seen, core_);
  if (seen != durable_->in_catalog)
    durable_.edit().in_catalog = std::move(seen);
}

void service::on_catalog(const catalog_changed& m) {
  if (retired_)
    return open_successor(parts_.node, core_.key());
  if (!loaded_)
    return;
  follow_own_catalog();
  if (core_.dirty() && m.cause.is_sampled())
    causes_.edit().view = m.cause;
  if (core_.dirty() && m.until_shown)
    durable_.edit().until_shown.push_back(m.until_shown);
  changed();
}

void service::on_event(const model::event& e) {
  if (retired_)
    return open_successor(parts_.node, core_.key());
  const auto* change = std::get_if<model::service_changed>(&e.what);
  // A record can be removed again before this actor has read it.
  if (change && change->removed && loaded_ && core_.forget(now()))
    changed();
  if (e.index <= read_index_)
    return;
  if (e.trace.is_sampled())
    causes_.edit().view = e.trace;
  if (change && change->delta && follows_events()) {
    core_.change_stored(to_stored(*change->delta), now());
    loaded_index_ = e.index;
    changed();
    return;
  }
  required_index_ = std::max(required_index_, e.index);
  load();
}

void service::load() {
  if (loading_)
    return;
  loading_ = true;
  if (durable_.is_allocated())
    durable_.edit().reload_delay.started(now());
  const auto tables = parts_.node.tables(meta_partition);
  if (!tables) {
    load_failed({errc::unavailable, "the storage worker is restarting"});
    return;
  }
  // The first read can be earlier than the moment from which events get here.
  if (loaded_)
    durable_.edit().read_from = tables.address();
  self_
      ->request(tables, rules().request_timeout,
                api::load_service{{}, parts_.slot->key()})
      .then([this](const api::service_state& s) { stored(s); },
            [this](const caf::error& e) { load_failed(api::from_caf(e)); });
}

void service::stored(const api::service_state& state) {
  cancel_request_timer(self_);
  loading_ = false;
  if (durable_.is_allocated())
    durable_.edit().reload_delay = {};
  read_index_ = std::max(read_index_, state.index);
  loaded_index_ = std::max(loaded_index_, state.index);
  core_.load(to_stored(state), now());
  follow_own_catalog();
  if (durable_.is_allocated())
    std::erase_if(durable_.edit().unshown, [this](shown_later& s) {
      if (s.outcome.index > read_index_)
        return false;
      deferred_responses_.push_back({std::move(s.to), std::move(s.outcome)});
      return true;
    });
  if (!loaded_) {
    // The first view, before anybody may ask for it.
    loaded_ = true;
    flush();
    self_->send(parts_.parent, service_up{parts_.slot});
  }
  run_waiting();
  changed();
  if (read_index_ < required_index_)
    load();
}

void service::load_failed(const error& e) {
  const auto wait =
      std::max(durable_.edit().reload_delay.died(now()), backoff::first);
  spdlog::warn("cannot read the stored data of service {}@@{}: {}; retrying "
               "in {} ms",
               parts_.slot->key().group, parts_.slot->key().service, e.message,
               wait.count());
  for (auto& s : std::exchange(durable_.edit().unshown, {}))
    s.to.fail({errc::unknown, "the change was saved but is not visible yet"});
  self_->delayed_send(self_, wait, reload_stored{});
}

void service::propose(naming::command_ptr command, std::size_t& in_progress,
                      reply to, naming::command_ptr next) {
  const auto replica = parts_.node.replica(meta_partition);
  if (!replica) {
    to.fail({errc::unavailable, "partition 0 is restarting"});
    return;
  }
  ++in_progress;
  const auto settled = [this, &in_progress] {
    --in_progress;
    run_waiting();
  };
  const bool removes =
      command->has_instance_remove() || command->has_override_remove();
  auto owed = share(std::move(to));
  self_
      ->request(replica, rules().request_timeout,
                api::propose{{}, std::move(command)})
      .then(
          [this, owed, settled, removes, &in_progress,
           next = std::move(next)](const model::outcome& outcome) {
            if (next)
              propose(next, in_progress, std::move(*owed));
            // Removing what is not there has no event to wait for.
            else if (removes && !outcome.existed && follows_events())
              respond_when_visible(std::move(*owed), outcome);
            else
              proposed(outcome, *owed);
            settled();
          },
          [owed, settled](const caf::error& e) {
            // Without an answer it may have happened; "unavailable" from the
            // replica itself says that it did not.
            const bool silent = e == caf::sec::request_timeout
                                || e == caf::sec::request_receiver_down;
            if (silent)
              owed->fail(
                  {errc::unknown, "partition 0 did not respond in time"});
            else
              owed->fail(api::from_caf(e));
            settled();
          });
}

void service::proposed(const model::outcome& outcome, reply& to) {
  if (outcome.code != errc::ok
      || (outcome.index <= loaded_index_ && required_index_ <= read_index_)) {
    respond_when_visible(std::move(to), outcome);
    return;
  }
  required_index_ = std::max(required_index_, outcome.index);
  durable_.edit().unshown.push_back({outcome, std::move(to)});
  load();
}

} // namespace muster::runtime
