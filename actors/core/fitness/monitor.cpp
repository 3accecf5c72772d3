#include "actors/core/fitness/monitor.hpp"

#include <algorithm>
#include <utility>
#include <vector>

namespace muster::fitness {

namespace {

bool lists(const report& reported, node_id member) {
  return std::ranges::find(reported.unreached, member)
         != reported.unreached.end();
}

std::optional<milliseconds> if_at_least(milliseconds measured,
                                        milliseconds limit) {
  return measured >= limit ? std::optional{measured} : std::nullopt;
}

bool loses_packets_to(const std::optional<report>& sender, node_id receiver) {
  return sender && std::ranges::count(sender->lossy, receiver) != 0;
}

bool is_lossy_route(const peer_view& relay, const peer_view& target) {
  return relay.is_lossy || loses_packets_to(relay.reported, target.id)
         || loses_packets_to(target.reported, relay.id);
}

bool is_lossy_to_majority(const cluster_view& view) {
  return 2 * std::ranges::count_if(view.peers, &peer_view::is_lossy)
         > std::ssize(view.peers) + 1;
}

} // namespace

void monitor::heard(node_id from, bool is_direct,
                    std::optional<report> reported, steady_time now) {
  const auto found = peers_.find(from);
  if (found == peers_.end())
    return;
  auto& sender = found->second;
  sender.heard = now;
  if (is_direct)
    sender.heard_directly = now;
  if (!reported)
    return;
  sender.clock_offset =
      reported->time.time_since_epoch() - now.time_since_epoch();
  if (reported->agreed_time)
    clocks_.inherit(reported->agreed_time->time_since_epoch()
                    - now.time_since_epoch());
  sender.reported = std::move(reported);
}

void monitor::sent(node_id to, packet_counts counts, steady_time now) {
  if (const auto found = peers_.find(to); found != peers_.end())
    found->second.outgoing_loss.note(counts, now, limits_);
}

cluster_view monitor::tick(const symptoms& own,
                           std::span<const peer_status> peers,
                           steady_time now) {
  discount_pause(now);
  std::erase_if(peers_, [peers](const auto& known) {
    return std::ranges::find(peers, known.first, &peer_status::id)
           == peers.end();
  });
  cluster_view view;
  for (const auto& status : peers) {
    const auto& judged = view.peers.emplace_back(judge_link(status, now));
    const bool is_heard = !peers_.at(status.id).reported
                          || judged.link_silent_for < limits_.link_silence;
    if (!status.is_connected || !is_heard)
      view.own.unreached.push_back(status.id);
    if (peers_.at(status.id).outgoing_loss.is_lossy(now, limits_))
      view.own.lossy.push_back(status.id);
  }
  choose_relays(view);
  diagnose(own, isolation(view, peers, now), view, now);
  steps_aside_ = view.own.steps_aside = should_step_aside(view, now);
  const bool is_fit = view.own.cause == ailment::none;
  change_count_ += std::exchange(was_fit_, is_fit) != is_fit ? 1 : 0;
  view.changes = change_count_;
  view.pauses = pause_count_;
  view.may_be_cut_off =
      symptoms_[ailment::isolated].is_acute && can_majority_run(peers);
  follow_clocks(own, view, now);
  return view;
}

/// Others are not to blame for the time in which this node did not listen.
void monitor::discount_pause(steady_time now) {
  const auto late = now - last_tick_.value_or(now) - limits_.report_every;
  last_tick_ = now;
  while (!recent_pauses_.empty()
         && now - recent_pauses_.front().ended > limits_.pause_window)
    recent_pauses_.pop_front();
  if (late < limits_.report_every)
    return;
  for (auto& [id, known] : peers_) {
    known.heard = std::min(now, known.heard + late);
    known.heard_directly = std::min(now, known.heard_directly + late);
  }
  if (late < limits_.pause)
    return;
  ++pause_count_;
  recent_pauses_.push_back({now, late});
}

// -- links --------------------------------------------------------------------

peer_view monitor::judge_link(const peer_status& status, steady_time now) {
  const auto [position, is_new] = peers_.try_emplace(status.id);
  auto& known = position->second;
  // A new process may have another version, and inherits no fault.
  if (is_new || (known.boot != 0 && known.boot != status.boot)) {
    known = {};
    known.heard = known.heard_directly = now;
  }
  known.boot = status.boot;
  // A member of an older version sends no reports, so only its probes count.
  if (!known.reported && status.responds)
    known.heard = now;
  if (status.is_connected && (!known.was_connected || !known.reported))
    known.heard_directly = now;
  if (std::exchange(known.was_connected, status.is_connected))
    known.has_timed_out = now - known.heard_directly >= limits_.link_silence;

  peer_view view{.id = status.id, .via = status.via};
  view.silent_for = now - known.heard;
  view.link_silent_for = now - known.heard_directly;
  if (view.silent_for < limits_.link_silence)
    view.reported = known.reported;
  view.is_fit = view.reported ? view.reported->cause == ailment::none
                              : !known.reported && status.is_up;
  view.passes_messages = status.is_connected
                         && view.link_silent_for < limits_.link_silence
                         && !(view.reported && lists(*view.reported, self_));
  view.is_lossy = is_lossy(known, now);
  view.link_works = view.passes_messages && !view.is_lossy;
  // Only a working relay proves that the link is at fault and not the member.
  const bool is_relayed = status.via != node_id{};
  if (!is_relayed)
    known.relayed_since.reset();
  else if (!known.relayed_since)
    known.relayed_since = now;
  if (is_relayed && !view.link_works) {
    known.link_fault.note_fault(now, limits_);
    known.is_link_faulty |= now - *known.relayed_since >= limits_.warn_after;
  }
  known.is_link_faulty &= known.link_fault.is_active(now);
  view.needs_relay = !view.link_works || known.link_fault.is_active(now);
  // Loss needs no such proof, but an unfit end has its own warning.
  const bool are_ends_fit =
      was_fit_ && (!known.reported || known.reported->cause == ailment::none);
  view.is_link_faulty =
      (is_relayed && known.is_link_faulty) || (view.is_lossy && are_ends_fit);
  view.is_silent =
      status.boot != 0 && !status.is_down
      && std::min(view.silent_for, now - last_cut_off_) >= limits_.warn_after;
  return view;
}

/// Each end can measure only the packets that it sends.
bool monitor::is_lossy(const peer& known, steady_time now) const {
  return known.outgoing_loss.is_lossy(now, limits_)
         || (now - known.heard < limits_.memory
             && loses_packets_to(known.reported, self_));
}

void monitor::choose_relays(cluster_view& view) {
  for (auto& target : view.peers) {
    if (!target.needs_relay)
      continue;
    for (const bool is_fit : {true, false})
      for (const auto& relay : view.peers)
        if (relay.is_fit == is_fit && relay.passes_messages
            && relay.via == node_id{} && relay.id != target.id && relay.reported
            && !lists(*relay.reported, target.id))
          target.relays.push_back(relay.id);
    // A lossy route is better only than none.
    const auto lossy =
        std::ranges::stable_partition(target.relays, [&](node_id via) {
          return !is_lossy_route(*view.find(via), target);
        });
    if (target.passes_messages)
      target.relays.erase(lossy.begin(), lossy.end());
  }
}

// -- this node ----------------------------------------------------------------

/// For how long a majority could have been working without this node.
std::optional<milliseconds>
monitor::isolation(const cluster_view& view, std::span<const peer_status> peers,
                   steady_time now) {
  const auto silent = std::ranges::count_if(peers, [&](const auto& other) {
    return other.boot != 0
           && view.find(other.id)->silent_for >= limits_.link_silence;
  });
  if (2 * silent <= std::ssize(peers) + 1) {
    isolated_since_.reset();
    return std::nullopt;
  }
  last_cut_off_ = now;
  if (!isolated_since_) {
    isolated_since_ = now - limits_.link_silence;
    if (can_majority_run(peers))
      dropouts_.push_back(now);
  }
  return now - *isolated_since_;
}

/// A process that stops closes its connections and its port. A firewall can
/// also refuse new connections, but lets the existing ones time out.
bool monitor::can_majority_run(std::span<const peer_status> peers) const {
  const auto may_run = [this](const peer_status& other) {
    return !other.is_port_closed || peers_.at(other.id).has_timed_out;
  };
  return 2 * std::ranges::count_if(peers, may_run) > std::ssize(peers) + 1;
}

/// The time that the recent isolations span, if more of them must be expected.
std::optional<milliseconds> monitor::repeated_dropouts(steady_time now) {
  while (!dropouts_.empty() && now - dropouts_.front() > limits_.dropout_window)
    dropouts_.pop_front();
  if (dropouts_.size() < limits_.dropout_count)
    return std::nullopt;
  return dropouts_.back() - dropouts_.front();
}

/// The total length of the recent pauses, if more of them must be expected.
std::optional<milliseconds> monitor::repeated_pauses(steady_time now) const {
  if (recent_pauses_.size() < 2)
    return std::nullopt;
  const auto& latest = recent_pauses_.back();
  const auto& previous = recent_pauses_[recent_pauses_.size() - 2];
  const bool is_stuttering =
      latest.ended - latest.length - previous.ended < limits_.pause_spacing
      && now - latest.ended < limits_.pause_spacing;
  if (!is_stuttering && recent_pauses_.size() < limits_.pause_count)
    return std::nullopt;
  milliseconds total{0};
  for (const auto& each : recent_pauses_)
    total += each.length;
  return total;
}

void monitor::observe(ailment cause, std::optional<milliseconds> evidence,
                      steady_time now) {
  auto& state = symptoms_[cause];
  state.is_acute = false;
  if (!evidence)
    return;
  if (!state.fault.is_active(now)
      && (state.last_seen == steady_time{}
          || now - state.last_seen > limits_.first_hold)) {
    state.first_seen = now;
    state.evidence = {};
  }
  state.last_seen = now;
  state.evidence = std::max(state.evidence, *evidence);
  state.is_acute = now - state.first_seen >= (cause == ailment::apply_lag
                                                  ? limits_.lag_confirmation
                                                  : limits_.confirmation);
  // Stopped storage has its own delay before it is used again, and a node that
  // has regained contact is judged by its lag.
  if (state.is_acute && cause != ailment::storage_stopped
      && cause != ailment::isolated)
    state.fault.note_fault(now, limits_);
}

void monitor::diagnose(const symptoms& own,
                       std::optional<milliseconds> isolated_for,
                       cluster_view& view, steady_time now) {
  if (!own.has_started)
    return;
  observe(ailment::storage_stopped,
          own.is_storage_stopped ? std::optional{milliseconds{0}}
                                 : std::nullopt,
          now);
  observe(ailment::slow_disk, if_at_least(own.unsynced, limits_.unsynced), now);
  observe(ailment::isolated,
          if_at_least(isolated_for.value_or(milliseconds{0}),
                      limits_.isolation - limits_.confirmation),
          now);
  observe(ailment::apply_lag,
          isolated_for ? std::nullopt
                       : if_at_least(own.apply_lag, limits_.apply_lag),
          now);
  observe(ailment::pauses, repeated_pauses(now), now);
  observe(ailment::unstable_network, repeated_dropouts(now), now);
  observe(ailment::packet_loss,
          is_lossy_to_majority(view) ? std::optional{milliseconds{0}}
                                     : std::nullopt,
          now);
  if (symptoms_[ailment::packet_loss].fault.is_active(now))
    last_cut_off_ = now;
  auto& result = view.own;
  for (const auto cause : ailments)
    if (const auto& state = symptoms_[cause];
        state.is_acute || state.fault.is_active(now)) {
      result.cause = cause;
      result.evidence = state.evidence;
      break;
    }
  result.takes_work = own.is_active && result.cause == ailment::none
                      && !own.is_storage_stopped
                      && 2 * own.unsynced < limits_.unsynced
                      && 2 * own.apply_lag < limits_.apply_lag
                      && recent_pauses_.size() + 1 < limits_.pause_count;
}

/// To begin, the node must be sick now and the others clearly better off. To
/// continue, it is enough that they are not known to be unfit.
bool monitor::should_step_aside(const cluster_view& view,
                                steady_time now) const {
  const auto is_ailing = [&](const auto& entry) {
    const auto& [cause, state] = entry;
    return cause != ailment::isolated
           && (state.is_acute || (steps_aside_ && state.fault.is_active(now)));
  };
  const auto is_fitter = [this](const peer_view& other) {
    const auto& reported = peers_.at(other.id).reported;
    if (!reported)
      return other.is_fit;
    if (!steps_aside_)
      return other.reported && reported->takes_work;
    return other.silent_for < limits_.memory
           && reported->cause == ailment::none;
  };
  return std::ranges::any_of(symptoms_, is_ailing)
         && 2 * std::ranges::count_if(view.peers, is_fitter)
                > std::ssize(view.peers);
}

void monitor::follow_clocks(const symptoms& own, cluster_view& view,
                            steady_time now) {
  view.own.time = own.machine_time;
  std::vector offsets{own.machine_time.time_since_epoch()
                      - now.time_since_epoch()};
  for (const auto& other : view.peers)
    if (other.reported)
      offsets.push_back(peers_.at(other.id).clock_offset);
  clocks_.observe(offsets, view.peers.size() + 1, now);
  view.clock_offset = clocks_.offset().value_or(std::ranges::min(offsets));
  if (clocks_.offset())
    view.own.agreed_time =
        wall_time{now.time_since_epoch() + view.clock_offset};
}

} // namespace muster::fitness
