#include "protocols/apis/apollo/clients/visits.hpp"

#include <optional>
#include <utility>

#include "actors/core/base/hash.hpp"
#include "actors/core/model/apollo/clients.hpp"

namespace muster::apollo {

namespace {

using visits_domain = model::apollo_clients_domain;

std::uint64_t visit_key(const client_fetch_log::visit& one) {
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

void client_fetch_log::add(visit target, bool had_other_release) {
  const auto key = visit_key(target);
  const recent_fetch now{target.release(), target.seen_ms()};
  recent_.update(key, [&](std::optional<recent_fetch>& last) {
    if (!had_other_release && last && last->release == now.release
        && now.time_ms < last->time_ms + visits_domain::quiet_ms)
      return;
    if (visits_domain::fits(target) && enqueue(key, std::move(target), false))
      last = now;
    else
      ++dropped;
  });
}

bool client_fetch_log::enqueue(std::uint64_t key, visit target, bool is_retry) {
  return waiting_.update(key, [&](std::optional<visit>& queued) {
    if (!queued && !places_.take())
      return false;
    if (!queued || !is_retry)
      queued = std::move(target);
    return true;
  });
}

client_fetch_log::batch client_fetch_log::take() {
  batch out;
  waiting_.erase_oldest_while([&](visit& one) {
    if (out.all_size() >= visits_domain::batch_max)
      return false;
    *out.add_all() = std::move(one);
    places_.give();
    return true;
  });
  return out;
}

void client_fetch_log::give_back(const batch& taken) {
  for (const auto& one : taken.all()) {
    const auto key = visit_key(one);
    if (enqueue(key, one, true))
      continue;
    recent_.update(key,
                   [](std::optional<recent_fetch>& last) { last.reset(); });
    ++dropped;
  }
}

} // namespace muster::apollo
