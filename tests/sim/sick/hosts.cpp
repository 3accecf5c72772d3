#include "tests/sim/sick/hosts.hpp"

#include <algorithm>
#include <limits>
#include <memory>
#include <string>

namespace muster::sim::sick {

namespace {

constexpr milliseconds tick_interval{100};
constexpr milliseconds write_interval{50};

} // namespace

hosts::hosts(std::size_t count, random& chance)
    : last_write(group_count), chance_(chance) {
  raft::fsm::settings settings;
  for (std::uint64_t number = 1; number <= count; ++number)
    settings.members.voters.emplace_back(number);
  settings.heartbeat_every = 2 * tick_interval;
  settings.election_stagger = tick_interval;
  // There is no log store to fetch entries from.
  settings.memory_bytes_max = std::numeric_limits<std::size_t>::max();
  for (const auto id : settings.members.voters) {
    auto& node =
        all.emplace_back(id, std::vector<replica>{}, fitness::monitor(id, {}));
    node.next_tick = now_ + step * chance_.between(0, 19);
    node.next_report = now_ + step * chance_.between(0, 39);
    settings.self = id;
    for (std::size_t group = 0; group < group_count; ++group) {
      settings.election_rotation = group;
      settings.seed = chance_.next();
      node.replicas.push_back({raft::fsm(settings, {})});
    }
  }
}

wall_time hosts::true_time() const {
  return wall_time{now_.time_since_epoch() + milliseconds{1'800'000'000'000}};
}

host* hosts::leader_of(std::size_t group) {
  host* leader = nullptr;
  for (auto& node : all)
    if (const auto& core = node.replicas[group].core;
        !node.is_dead && core.current_role() == raft::role::leader
        && (!leader || leader->replicas[group].core.term() < core.term()))
      leader = &node;
  return leader;
}

std::uint64_t hosts::sum_of_terms() const {
  std::uint64_t sum = 0;
  for (std::size_t group = 0; group < group_count; ++group) {
    term_id newest;
    for (const auto& node : all)
      newest = std::max(newest, node.replicas[group].core.term());
    sum += newest.value;
  }
  return sum;
}

void hosts::kill(host& victim, bool closes_connections) {
  victim.is_dead = true;
  // The survivors notice one after the other, with messages in between.
  for (auto& node : all)
    if (closes_connections && !node.is_dead) {
      for (int steps = 0; steps < 3; ++steps)
        advance();
      reset_connection(node, victim);
    }
}

void hosts::reset_connection(host& first, host& second) {
  for (auto [node, other] : {std::pair{&first, &second}, {&second, &first}})
    for (std::size_t group = 0; group < group_count && !node->is_dead;
         ++group) {
      node->replicas[group].core.tick(now_);
      node->replicas[group].core.connection_closed(other->id);
      carry_out(*node, group);
    }
}

// -- the network --------------------------------------------------------------

bool hosts::carries(node_id from, node_id to) {
  return !find(from).is_dead && !find(to).is_dead
         && !broken_links.contains({from, to});
}

bool hosts::can_relay(node_id from, node_id via, node_id to) {
  return carries(from, via) && carries(via, to);
}

void hosts::send(letter outgoing) {
  const auto via = find(outgoing.from).relays[outgoing.to];
  if (outgoing.is_direct ? !carries(outgoing.from, outgoing.to)
                         : !can_relay(outgoing.from, via, outgoing.to))
    return;
  // A connection keeps the order.
  auto& arrival = last_arrival_[{outgoing.from, outgoing.to}];
  arrival =
      std::max(arrival, now_ + step * std::int64_t(chance_.between(1, 2)));
  post_.emplace(arrival, std::move(outgoing));
}

void hosts::deliver(const letter& incoming) {
  auto& node = find(incoming.to);
  if (node.is_dead)
    return;
  if (now_ < node.paused_until) {
    // Its timers fire before it has read its sockets.
    post_.emplace(node.paused_until + 2 * step, incoming);
    return;
  }
  if (const auto* report = std::get_if<fitness::report>(&incoming.content)) {
    node.monitor.heard(incoming.from, incoming.is_direct, *report, now_);
    return;
  }
  const auto& [group, message] = std::get<raft_letter>(incoming.content);
  if (node.loses_entries
      && std::holds_alternative<raft::append_request>(message.body))
    return;
  node.replicas[group].core.step(message);
  carry_out(node, group);
}

// -- a node -------------------------------------------------------------------

void hosts::carry_out(host& node, std::size_t group) {
  auto& [core, applied, lag] = node.replicas[group];
  for (auto output = core.take_output(); !output.empty();
       output = core.take_output()) {
    if (output.write != 0)
      node.queued_writes.push_back({group, output.write, now_});
    for (auto& message : output.messages)
      send({node.id, message.to, node.relays[message.to] == node_id{},
            raft_letter{group, message}});
    for (const auto& fetch : output.fetches) {
      std::vector<raft::entry> entries;
      for (auto index = fetch.from; index <= core.last().index;
           index = index.next())
        entries.push_back({*core.term_at(index), index,
                           raft::entry_kind::command,
                           std::make_shared<const std::string>()});
      core.fetched(fetch, entries);
    }
    applied = output.commit.value_or(applied);
    if (output.commit && core.current_role() == raft::role::leader) {
      last_write[group] = now_;
      ++writes;
    }
  }
}

/// Like the log writer, it syncs everything that is queued at once.
void hosts::run_disk(host& node) {
  if (now_ - node.sync_began >= node.sync_duration)
    for (const auto& write : std::exchange(node.syncing_writes, {}))
      if (write.number != 0) {
        node.replicas[write.group].core.written(write.number);
        carry_out(node, write.group);
      }
  if (!node.syncing_writes.empty())
    return;
  node.syncing_writes = std::exchange(node.queued_writes, {});
  node.sync_began = now_;
}

void hosts::tick(host& node) {
  node.next_tick = now_ + tick_interval;
  std::set<node_id> fit;
  for (const auto& peer : node.view.peers)
    if (peer.is_fit)
      fit.insert(peer.id);
  for (std::size_t group = 0; group < group_count; ++group) {
    auto& [core, applied, lag] = node.replicas[group];
    core.tick(now_);
    core.set_unfit(node.view.own.steps_aside);
    if (node.view.own.steps_aside)
      core.transfer_to_fit(fit);
    carry_out(node, group);
    lag.observe(core.group_commit(), applied,
                core.leader() == node.id ? now_ : core.heard_leader());
  }
}

void hosts::sample_packets(host& node) {
  if (now_ < node.next_packet_sample)
    return;
  node.next_packet_sample = now_ + fitness::limits{}.loss_sample;
  for (const auto& other : all) {
    fitness::packet_counts counts{.sent = 20};
    if (lossy_links.contains({node.id, other.id}))
      for (std::int64_t packet = 0; packet < counts.sent; ++packet)
        counts.lost += chance_.chance(200'000) ? 1 : 0;
    node.monitor.sent(other.id, counts, now_);
  }
}

void hosts::measure(host& node) {
  sample_packets(node);
  node.next_report = now_ + fitness::limits{}.report_every;
  fitness::symptoms own{.has_started = true,
                        .is_active = true,
                        .machine_time = true_time() + node.clock_error};
  if (!node.syncing_writes.empty())
    own.unsynced = now_ - node.syncing_writes.front().queued;
  else if (node.view.own.cause != fitness::ailment::none)
    node.queued_writes.push_back({.queued = now_}); // tests the disk
  for (const auto& each : node.replicas)
    own.apply_lag =
        std::max(own.apply_lag, now_ - each.lag.behind_since().value_or(now_));
  std::vector<fitness::peer_status> peers;
  for (const auto& other : all)
    if (other.id != node.id)
      peers.push_back({.id = other.id,
                       .boot = 1,
                       .is_connected = true,
                       .via = node.relays[other.id]});
  node.view = node.monitor.tick(own, peers, now_);
  for (const auto& peer : node.view.peers) {
    const auto works = std::ranges::find_if(peer.relays, [&](node_id via) {
      return can_relay(node.id, via, peer.id)
             && can_relay(peer.id, via, node.id);
    });
    node.relays[peer.id] = works != peer.relays.end() ? *works : node_id{};
    send({node.id, peer.id, true, node.view.own});
    if (works != peer.relays.end())
      send({node.id, peer.id, false, node.view.own});
  }
}

void hosts::advance() {
  now_ += step;
  while (!post_.empty() && post_.begin()->first <= now_)
    deliver(post_.extract(post_.begin()).mapped());
  const bool is_write_due =
      now_.time_since_epoch() % write_interval == milliseconds{0};
  for (auto& node : all) {
    if (node.is_dead || now_ < node.paused_until)
      continue;
    run_disk(node);
    if (now_ >= node.next_tick)
      tick(node);
    if (now_ >= node.next_report)
      measure(node);
    for (std::size_t group = 0; group < group_count && is_write_due; ++group)
      if (node.replicas[group].core.propose(
              std::make_shared<const std::string>()))
        carry_out(node, group);
  }
}

} // namespace muster::sim::sick
