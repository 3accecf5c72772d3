#include "tools/agent/cluster_link.hpp"

#include <algorithm>
#include <random>
#include <utility>

#include <spdlog/spdlog.h>

#include "actors/core/cluster/members.hpp"
#include "actors/support/accounts/random.hpp"
#include "protocols/apis/consul/agents/timing.hpp"

namespace muster::agent {

namespace {

using agents::ack_timeout;
using agents::heartbeat_interval;

/// Members are tried side by side, so that several silent ones cost little.
constexpr milliseconds attempt_stagger{250};
/// For a connection, and for a member that has no replacement.
constexpr milliseconds give_up_after{4'000};
constexpr milliseconds search_delay_min{500};
/// Well within the time that the cluster waits for agents after its own fault.
constexpr milliseconds search_delay_max{5'000};

/// After a member has joined or returned.
constexpr milliseconds balance_delay{30'000};

std::string text_of(const host_port& address) {
  return cluster::address_text(address.host, address.port);
}

bool is_silent_for(const member_link& member, milliseconds span,
                   steady_time now) {
  return member.unacknowledged_since
         && now - *member.unacknowledged_since >= span;
}

/// Keeps the agents of a cluster from all connecting at once.
milliseconds with_jitter(milliseconds delay) {
  const auto half = static_cast<std::uint64_t>(delay.count() / 2);
  return delay
         - milliseconds(accounts::random_number<std::uint64_t>() % (half + 1));
}

} // namespace

cluster_link::cluster_link(asio::any_io_executor executor,
                           link_settings settings,
                           std::optional<wire::ClusterInfo> known)
    : executor_(std::move(executor)), settings_(std::move(settings)),
      cluster_(std::move(known)) {}

awaitable<void> cluster_link::run() {
  for (;;) {
    const auto now = steady_now();
    follow_current(now);
    follow_attempts(now);
    search(now);
    balance(now);
    co_await wake_.wait_until(next_wake(now));
  }
}

void cluster_link::reconfigure(link_settings settings) {
  // The members of another cluster must not be used any longer.
  if (current_ && settings.servers != settings_.servers)
    current_->is_from_old_servers = true;
  if (cluster_ && settings.servers != settings_.servers)
    cluster_->clear_member_hosts();
  settings_ = std::move(settings);
  is_outdated_ = true;
  forget_refusing();
  attempts_.clear();
  untried_.clear();
  search_at_ = {};
  wake_.notify_all();
}

awaitable<void> cluster_link::announce_leave() {
  is_leaving_ = true;
  const auto deadline = steady_now() + ack_timeout;
  const auto is_idle = [this] {
    return current_ && !current_->unacknowledged_since;
  };
  if (!current_ || !co_await changed_.wait_until(deadline, is_idle))
    co_return;
  send_heartbeat(*current_, steady_now());
  // The current member may fail before the leader has asked it.
  std::vector<member_ptr> others;
  for (const auto& address : candidates())
    if (address != current_->address)
      others.push_back(connect(address, steady_now()));
  const auto has_confirmed = [](const member_ptr& member) {
    return member->last_ack.has_value();
  };
  const auto knows_majority = [&] {
    return is_idle()
           && 2 * std::ranges::count_if(others, has_confirmed)
                  >= std::ssize(others);
  };
  co_await changed_.wait_until(deadline, knows_majority);
}

awaitable<member_ptr> cluster_link::wait_for_member(steady_time deadline,
                                                    member_ptr avoided) {
  const auto is_usable = [&] { return serving() && serving() != avoided; };
  const bool has_member = co_await changed_.wait_until(deadline, is_usable);
  co_return has_member ? serving() : nullptr;
}

awaitable<result<std::string>> cluster_link::read(std::string method,
                                                  std::string request,
                                                  milliseconds timeout) {
  const auto deadline = steady_now() + timeout;
  result<std::string> answer = fail(errc::unavailable, "");
  for (auto member = co_await wait_for_member(deadline); member;
       member = co_await wait_for_member(deadline, member)) {
    answer = co_await member->channel->call(
        method, request,
        std::chrono::ceil<milliseconds>(deadline - steady_now()),
        member->replaced.get_token());
    if (answer
        || (answer.error().code != errc::unavailable
            && answer.error().code != errc::cancelled))
      co_return answer;
  }
  if (!current_)
    co_return fail(errc::unavailable, describe_outage());
  co_return answer;
}

void cluster_link::report_failure(const member_ptr& member) {
  // If all members fail such requests, the agent must not keep moving.
  if (member != current_ || steady_now() - replaced_at_ < heartbeat_interval)
    return;
  is_outdated_ = true;
  wake_.notify_all();
}

awaitable<bool> cluster_link::move_if_advised(member_ptr member) {
  constexpr milliseconds move_timeout{500};
  if (member == current_ && !member->unacknowledged_since)
    send_heartbeat(*member, steady_now());
  co_await changed_.wait_until(steady_now() + move_timeout, [&] {
    return member != current_
           || (!member->unacknowledged_since
               && !member->last_ack->should_move());
  });
  const bool has_moved = current_ && member != current_;
  co_return has_moved;
}

bool cluster_link::is_joined_with(std::string_view address) const {
  const auto wanted = parse_host_port(address, 1);
  return current_ && wanted
         && std::ranges::contains(candidates(), wanted->host, &host_port::host);
}

std::string cluster_link::describe_outage() const {
  std::string out = "No known Consul servers";
  if (!failures_.empty())
    out += ": " + failures_.begin()->first + ": " + failures_.begin()->second;
  return out;
}

void cluster_link::follow_current(steady_time now) {
  if (!current_)
    return;
  if (current_->end || is_silent_for(*current_, give_up_after, now)) {
    note_failure(current_->address, current_->end ? current_->end->message
                                                  : "it does not respond");
    replace_current(nullptr, now);
  } else if (!current_->unacknowledged_since && now >= current_->heartbeat_at) {
    send_heartbeat(*current_, now);
  }
}

void cluster_link::follow_attempts(steady_time now) {
  for (auto& attempt : std::exchange(attempts_, {})) {
    if (attempt->end || is_silent_for(*attempt, give_up_after, now)) {
      note_failed_attempt(std::move(attempt));
    } else if (!attempt->last_ack) {
      attempts_.push_back(std::move(attempt));
    } else if ((needs_member(now) || attempt->is_for_balance)
               // A member without a leader still serves stale reads and DNS.
               && (!attempt->last_ack->should_move() || !current_
                   || is_outdated_
                   || is_silent_for(*current_, ack_timeout, now))) {
      replace_current(std::move(attempt), now);
    }
  }
}

bool cluster_link::needs_member(steady_time now) const {
  return !current_ || is_outdated_ || current_->last_ack->should_move()
         || is_silent_for(*current_, ack_timeout, now);
}

void cluster_link::search(steady_time now) {
  if (!needs_member(now)) {
    std::erase_if(attempts_, [](const member_ptr& attempt) {
      return !attempt->is_for_balance;
    });
    untried_.clear();
    search_at_ = {};
    search_delay_ = {};
    return;
  }
  if (untried_.empty() && now >= search_at_) {
    untried_ = candidates();
    search_delay_ =
        std::clamp(2 * search_delay_, search_delay_min, search_delay_max);
    search_at_ = now + with_jitter(search_delay_);
  }
  while (!untried_.empty() && (attempts_.empty() || now >= attempt_at_)) {
    const auto address = std::move(untried_.back());
    untried_.pop_back();
    if (std::ranges::any_of(attempts_, [&](const member_ptr& attempt) {
          return attempt->address == address;
        }))
      continue;
    attempts_.push_back(connect(address, now));
    attempt_at_ = now + attempt_stagger;
  }
}

/// Each agent picks any member, so all members end up with equal shares.
void cluster_link::balance(steady_time now) {
  if (!balance_at_ || now < *balance_at_)
    return;
  balance_at_.reset();
  if (needs_member(now))
    return;
  const auto all = candidates();
  const auto& chosen = all[accounts::random_number<std::size_t>() % all.size()];
  if (chosen == current_->address)
    return;
  attempts_.emplace_back(connect(chosen, now))->is_for_balance = true;
}

void cluster_link::learn_cluster() {
  cluster_ = current_->cluster;
  if (current_->is_from_old_servers)
    cluster_->clear_member_hosts();
  const auto before = std::exchange(members_up_, cluster_->members_up());
  if (before != 0 && members_up_ > before && !balance_at_)
    balance_at_ = steady_now() + with_jitter(balance_delay);
  on_ack();
}

/// The last one is tried first.
std::vector<host_port> cluster_link::candidates() const {
  std::vector<host_port> out;
  for (const auto& server : settings_.servers)
    if (auto address = parse_host_port(server))
      out.push_back(std::move(*address));
  if (const auto configured = out; cluster_ && !configured.empty())
    for (const auto& host : cluster_->member_hosts())
      if (!std::ranges::contains(configured, host, &host_port::host))
        out.push_back({host, configured.front().port});
  std::ranges::shuffle(
      out, std::minstd_rand(accounts::random_number<std::uint32_t>()));
  if (current_)
    std::ranges::stable_partition(out, [this](const host_port& address) {
      return address == current_->address;
    });
  return out;
}

member_ptr cluster_link::connect(const host_port& address, steady_time now) {
  auto member = std::make_shared<member_link>();
  member->address = address;
  member->channel =
      make_channel(executor_, text_of(address), settings_.security);
  // The member owns the stream, whose handlers end with it.
  auto* self = member.get();
  const auto on_message = [this, self](const std::string& message) {
    wire::Ack ack;
    if (!ack.ParseFromString(message))
      return;
    if (ack.has_cluster())
      self->cluster = ack.cluster();
    self->last_ack = std::move(ack);
    self->unacknowledged_since.reset();
    if (self == current_.get())
      learn_cluster();
    wake_.notify_all();
    changed_.notify_all();
  };
  const auto on_end = [this, self](error status) {
    self->end = std::move(status);
    wake_.notify_all();
  };
  member->stream = member->channel->open("Watch", {on_message, on_end});
  send_heartbeat(*member, now);
  return member;
}

void cluster_link::send_heartbeat(member_link& member, steady_time now) {
  wire::Heartbeat heartbeat;
  if (!member.last_ack)
    *heartbeat.mutable_identity() = settings_.identity;
  heartbeat.set_is_leaving(is_leaving_);
  heartbeat.set_cannot_save(cannot_save);
  member.stream->write(heartbeat.SerializeAsString());
  member.unacknowledged_since = now;
  member.heartbeat_at = now + heartbeat_interval;
}

void cluster_link::replace_current(member_ptr next, steady_time now) {
  if (const auto old = std::exchange(current_, std::move(next))) {
    if (current_ && is_silent_for(*old, ack_timeout, now))
      note_failure(old->address, "it does not respond");
    else if (current_ && old->last_ack->should_move())
      note_failure(old->address, "it is not ready, or has lost the leader");
    old->stream.reset();
    old->replaced.request_stop();
    if (is_silent_for(*old, ack_timeout, now))
      old->abandoned.request_stop();
  }
  if (current_) {
    spdlog::info("connected to the member at {}", text_of(current_->address));
    is_outdated_ = false;
    replaced_at_ = now;
    failures_.clear();
    forget_refusing();
    learn_cluster();
  }
  changed_.notify_all();
}

void cluster_link::note_failed_attempt(member_ptr attempt) {
  const auto& end = attempt->end;
  note_failure(attempt->address, end ? end->message : "it does not respond");
  if (!end || !is_token_refusal(*end)) {
    if (refusing_ && refusing_->address == attempt->address) {
      if (!end)
        refusing_->abandoned.request_stop();
      forget_refusing();
      search_at_ = {};
    }
  } else if (!current_ && !refusing_) {
    attempt->cluster = cluster_.value_or(wire::ClusterInfo());
    refusing_ = std::move(attempt);
    changed_.notify_all();
  }
}

void cluster_link::forget_refusing() {
  if (const auto old = std::exchange(refusing_, nullptr))
    old->replaced.request_stop();
}

void cluster_link::note_failure(const host_port& address,
                                const std::string& reason) {
  const auto name = text_of(address);
  if (std::exchange(failures_[name], reason) != reason)
    spdlog::warn("cannot use the member at {}: {}", name, reason);
}

steady_time cluster_link::next_wake(steady_time now) const {
  auto out = now + give_up_after;
  const auto consider = [&](steady_time due) {
    if (due > now)
      out = std::min(out, due);
  };
  for (const auto& attempt : attempts_)
    consider(attempt->unacknowledged_since.value_or(now) + give_up_after);
  if (current_) {
    consider(current_->heartbeat_at);
    if (const auto since = current_->unacknowledged_since) {
      consider(*since + ack_timeout);
      consider(*since + give_up_after);
    }
  }
  if (needs_member(now))
    consider(untried_.empty() ? std::max(search_at_, now + attempt_stagger)
                              : attempt_at_);
  return out;
}

} // namespace muster::agent
