#include "actors/runtime/peer/peer_calls.hpp"

#include <utility>

#include "actors/core/base/released_errors.hpp"

namespace muster::runtime {

pb::PeerCall peer_calls::begin(node_id to, kind what, reply owed,
                               steady_time until) {
  const auto id = next_++;
  calls_.emplace(id, call{to, what, std::move(owed), until});
  pb::PeerCall out;
  out.set_id(id);
  return out;
}

std::shared_ptr<const pb::PeerAnswer> peer_calls::loss_notice() {
  auto notice = std::make_shared<pb::PeerAnswer>();
  notice->set_id(all_calls);
  notice->set_failed(true);
  return notice;
}

void peer_calls::answered(node_id by, const pb::PeerAnswer& answer) {
  if (answer.id() == all_calls) {
    lost(by);
    return;
  }
  const auto found = calls_.find(answer.id());
  if (found == calls_.end() || found->second.to != by)
    return;
  auto c = std::move(found->second);
  calls_.erase(found);
  auto outcome = from_wire(answer.outcome());
  if (answer.failed())
    c.owed.fail(outcome.to_error());
  else if (c.what == kind::write)
    c.owed.deliver(std::move(outcome));
  else if (c.what == kind::barrier)
    c.owed.deliver(outcome.index);
  else
    c.owed.deliver(std::string(answer.read()));
}

void peer_calls::not_sent(std::uint64_t id) {
  if (const auto found = calls_.extract(id))
    found.mapped().owed.fail(
        {errc::unavailable,
         "too much data is queued for the other member; try again"});
}

void peer_calls::lost(node_id to) {
  for (auto each = calls_.begin(); each != calls_.end();) {
    if (each->second.to != to) {
      ++each;
      continue;
    }
    give_up(each->second,
            "the connection to the other member was lost before it responded");
    each = calls_.erase(each);
  }
}

void peer_calls::expire(steady_time now) {
  while (!calls_.empty() && calls_.begin()->second.until <= now) {
    give_up(calls_.begin()->second, "the other member did not respond in time");
    calls_.erase(calls_.begin());
  }
}

void peer_calls::give_up(call& c, const char* why) {
  c.owed.fail(
      {c.what == kind::write ? errc::unknown : errc::unavailable, why});
}

void to_wire(const model::outcome& in, pb::Outcome& out) {
  store_status(in, out);
  out.set_index(in.index.value);
  out.set_id(in.id);
  out.set_existed(in.existed);
  out.set_data(in.data);
}

model::outcome from_wire(pb::Outcome in) {
  const auto reason = reason_in(in);
  return {static_cast<errc>(in.code()),
          std::move(*in.mutable_message()),
          log_index{in.index()},
          in.id(),
          in.existed(),
          std::move(*in.mutable_data()),
          reason};
}

} // namespace muster::runtime
