#include "actors/runtime/peer/peer_outbox.hpp"

#include <algorithm>
#include <utility>

#include "actors/core/base/released_errors.hpp"

namespace muster::runtime {

namespace {

/// Small batches are counted together, because there can be very many.
constexpr std::uint64_t unread_part_bytes = std::uint64_t{64} << 10U;

} // namespace

pb::DistroTraffic* peer_outbox::add_distro(std::size_t bytes) {
  if (unread_.bytes + due_of_distro_ + bytes > limits_.unread_bytes / 2)
    return nullptr;
  due_of_distro_ += bytes;
  return due_.add_distro();
}

bool peer_outbox::add_relayed(node_id to, std::string traffic) {
  // A window that is not full takes a batch of any size.
  if (unread_.bytes + due_of_distro_ >= limits_.unread_bytes / 2)
    return false;
  due_of_distro_ += traffic.size();
  auto& added = *due_.add_relayed();
  added.set_to(to.value);
  added.set_traffic(std::move(traffic));
  return true;
}

void peer_outbox::add(pb::PeerCall call, steady_time now) {
  const auto bytes = call.ByteSizeLong();
  const bool is_write = call.has_command();
  offer({std::move(call), bytes, now, is_write});
}

void peer_outbox::add(std::shared_ptr<const pb::PeerAnswer> response,
                      steady_time now) {
  const auto bytes = response->ByteSizeLong();
  offer({std::move(response), bytes, now});
}

/// A window that is not full takes an item of any size.
bool peer_outbox::fits(const item& outgoing) const {
  const std::size_t share = outgoing.bytes <= limits_.small_bytes ? 4 : 16;
  return unread_.of_clients + due_of_clients_ < limits_.unread_bytes / share;
}

void peer_outbox::offer(item outgoing) {
  const bool overtakes = outgoing.bytes <= limits_.small_bytes
                         && !(outgoing.is_write && queued_writes_ > 0);
  if ((queue_.empty() || overtakes) && fits(outgoing)) {
    send(std::move(outgoing));
  } else if (queued_bytes_ >= limits_.queued_bytes) {
    refuse(outgoing);
  } else {
    queued_bytes_ += outgoing.bytes;
    queued_writes_ += outgoing.is_write ? 1 : 0;
    queue_.push_back(std::move(outgoing));
  }
}

void peer_outbox::send(item outgoing) {
  due_of_clients_ += outgoing.bytes;
  if (auto* call = std::get_if<pb::PeerCall>(&outgoing.what))
    *due_.add_calls() = std::move(*call);
  else
    *due_.add_answers() = *std::get<1>(outgoing.what);
}

void peer_outbox::refuse(const item& outgoing) {
  if (const auto* call = std::get_if<pb::PeerCall>(&outgoing.what)) {
    next_.refused_calls.push_back(call->id());
    return;
  }
  const auto& response = *std::get<1>(outgoing.what);
  // Only a read has had no effect for certain.
  const error why{response.read().empty() ? errc::unknown
                                          : errc::resource_exhausted,
                  "too many responses are queued on another member; try again"};
  auto& failure = *due_.add_answers();
  failure.set_id(response.id());
  failure.set_failed(true);
  store_status(why, *failure.mutable_outcome());
  due_of_clients_ += failure.ByteSizeLong();
  ++next_.refused_responses;
}

void peer_outbox::drain(steady_time now) {
  while (!queue_.empty()) {
    const bool is_overdue = now - queue_.front().added >= limits_.queued_for;
    if (!is_overdue && !fits(queue_.front()))
      return;
    auto one = std::move(queue_.front());
    queue_.pop_front();
    queued_bytes_ -= one.bytes;
    queued_writes_ -= one.is_write ? 1 : 0;
    if (is_overdue)
      refuse(one);
    else
      send(std::move(one));
  }
}

/// Raft sends lost entries again. Heartbeats and votes get a little more room,
/// so that a member which is merely behind causes no election.
bool peer_outbox::drop_raft(std::size_t raft_bytes) {
  const auto window = limits_.unread_bytes;
  if (due_.messages().empty() || unread_.of_raft + raft_bytes <= window)
    return false;
  const bool keeps_rest = unread_.of_raft < window + window / 16;
  auto& all = *due_.mutable_messages();
  const auto kept = std::remove_if(
      all.begin(), all.end(), [keeps_rest](const pb::RaftMessage& one) {
        return !keeps_rest || !one.append_request().entries().empty();
      });
  const bool drops = kept != all.end();
  all.erase(kept, all.end());
  return drops;
}

peer_outbox::batch peer_outbox::take(node_id self, steady_time now) {
  drain(now);
  const auto is_empty = [this] {
    return due_.messages().empty() && due_.distro().empty()
           && due_.calls().empty() && due_.answers().empty()
           && due_.sums().empty() && due_.relayed().empty() && !has_report();
  };
  if (is_empty())
    return std::exchange(next_, {});
  const auto others = due_of_clients_ + due_of_distro_;
  due_.set_from(self.value);
  next_.bytes = due_.SerializeAsString();
  next_.has_dropped_raft = drop_raft(next_.bytes.size() - others);
  if (next_.has_dropped_raft)
    next_.bytes = is_empty() ? std::string() : due_.SerializeAsString();
  if (const auto bytes = next_.bytes.size(); bytes != 0)
    count_unread({bytes, bytes - others, due_of_clients_});
  due_.Clear();
  due_of_clients_ = due_of_distro_ = 0;
  return std::exchange(next_, {});
}

void peer_outbox::count_unread(const unread_part& sent) {
  if (unread_parts_.empty() || unread_parts_.back().bytes >= unread_part_bytes)
    unread_parts_.emplace_back();
  for (auto* sum : {&unread_parts_.back(), &unread_}) {
    sum->bytes += sent.bytes;
    sum->of_raft += sent.of_raft;
    sum->of_clients += sent.of_clients;
  }
}

void peer_outbox::received(std::uint64_t bytes) {
  read_of_first_part_ += bytes;
  while (!unread_parts_.empty()
         && unread_parts_.front().bytes <= read_of_first_part_) {
    const auto& first = unread_parts_.front();
    read_of_first_part_ -= first.bytes;
    unread_.bytes -= first.bytes;
    unread_.of_raft -= first.of_raft;
    unread_.of_clients -= first.of_clients;
    unread_parts_.pop_front();
  }
  // A member also reports what was left of its previous connection.
  if (unread_parts_.empty())
    read_of_first_part_ = 0;
}

} // namespace muster::runtime
