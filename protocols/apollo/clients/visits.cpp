#include "protocols/apollo/clients/visits.hpp"

#include <utility>

#include "actors/core/base/hash.hpp"
#include "actors/core/model/apollo/clients.hpp"

namespace muster::apollo {

namespace {

using visits_domain = model::apollo_clients_domain;

std::uint64_t visit_key(const visit_log::visit& one) {
  const auto& who = one.client();
  const auto& where = one.place();
  std::uint64_t key = 0;
  for (const auto* part :
       {&who.app(), &who.cluster(), &who.data_center(), &who.ip(), &where.env(),
        &where.app(), &where.name()})
    key = stable_hash(*part, key);
  return key;
}

} // namespace

void visit_log::add(visit one, bool had_another) {
  const auto key = visit_key(one);
  const std::lock_guard held(lock_);
  if (const auto last = recent_.find(key);
      !had_another && last != recent_.end()
      && last->second.release == one.release()
      && one.seen_ms() < last->second.time_ms + visits_domain::quiet_ms)
    return;
  if (!visits_domain::fits(one)
      || (waiting_.size() >= waiting_max && !waiting_.contains(key))) {
    ++dropped;
    return;
  }
  // Clearing costs only one redundant write for each client that still runs.
  if (recent_.size() >= recent_max)
    recent_.clear();
  recent_[key] = {one.release(), one.seen_ms()};
  waiting_[key] = std::move(one);
}

visit_log::batch visit_log::take() {
  batch out;
  const std::lock_guard held(lock_);
  while (!waiting_.empty() && out.all_size() < visits_domain::batch_max)
    *out.add_all() = std::move(waiting_.extract(waiting_.begin()).mapped());
  return out;
}

void visit_log::give_back(const batch& taken) {
  const std::lock_guard held(lock_);
  for (const auto& one : taken.all()) {
    if (waiting_.size() < waiting_max) {
      waiting_.try_emplace(visit_key(one), one);
    } else {
      recent_.erase(visit_key(one));
      ++dropped;
    }
  }
}

std::size_t visit_log::waiting() const {
  const std::lock_guard held(lock_);
  return waiting_.size();
}

} // namespace muster::apollo
