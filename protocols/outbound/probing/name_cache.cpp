#include "protocols/outbound/probing/name_cache.hpp"

namespace muster::probing {

namespace {

/// Half of the process's concurrent lookups; the rest is for member names.
constexpr std::size_t asked_max = 32;
constexpr milliseconds fresh_for{2'000};
constexpr milliseconds kept_for{600'000};
constexpr milliseconds collect_every{5};

} // namespace

name_cache::answer name_cache::find(const std::string& name, steady_time now) {
  if (now >= collected_ + collect_every)
    collect(now);
  const auto& one = known_[name];
  const bool is_fresh = now < one.fresh_until;
  if (!is_fresh && asked_.size() < asked_max && !asked_.contains(name))
    asked_.emplace(name, by_ ? name_look_up(name, by_) : name_look_up(name));
  return {one.addresses, is_fresh};
}

void name_cache::collect(steady_time now) {
  collected_ = now;
  std::erase_if(asked_, [&](const auto& question) {
    const auto got = question.second.wait_until({});
    if (!got && got.error().code == errc::deadline_exceeded)
      return false;
    auto& one = known_[question.first];
    one.fresh_until = now + fresh_for;
    if (got || got.error().code == errc::not_found)
      one.addresses = got.value_or(ip_addresses{});
    return true;
  });
  if (now < swept_ + kept_for)
    return;
  swept_ = now;
  std::erase_if(known_, [&](const auto& one) {
    return one.second.fresh_until + kept_for < now;
  });
}

} // namespace muster::probing
