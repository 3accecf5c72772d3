#include "actors/support/accounts/login_throttle.hpp"

#include <algorithm>
#include <cstring>
#include <string>

#include <openssl/sha.h>

#include "actors/core/base/network.hpp"

namespace muster::accounts {

login_throttle::keys_of login_throttle::find_keys(std::string_view user,
                                                  std::string_view address) {
  const auto digest = [](const std::string& text) {
    std::array<unsigned char, SHA256_DIGEST_LENGTH> all{};
    SHA256(reinterpret_cast<const unsigned char*>(text.data()), text.size(),
           all.data());
    key out{};
    std::memcpy(out.data(), all.data(), sizeof out);
    return out;
  };
  const auto network = network_of(address);
  // The length prefix marks where the name begins.
  return {digest(std::to_string(network.size()) + ':' + network
                 + std::string(user)),
          digest(network)};
}

login_throttle::tries* login_throttle::find(const key& of) const {
  const auto at = known_.find(of);
  return at == known_.end() ? nullptr : &*at->second;
}

milliseconds login_throttle::wait(const key& of, const attempts& limit,
                                  steady_time now) const {
  const auto* known = find(of);
  if (known == nullptr || known->all_expired_at <= now)
    return milliseconds{0};
  return std::max(milliseconds{0}, known->all_expired_at - now
                                       - (limit.at_once - 1) * limit.every);
}

void login_throttle::count(const key& of, const attempts& limit,
                           steady_time now) {
  if (auto at = known_.find(of); at != known_.end()) {
    all_.splice(all_.end(), all_, at->second);
  } else {
    if (known_.size() >= limits_.keys_max) {
      known_.erase(all_.front().of);
      all_.pop_front();
    }
    known_[of] = all_.insert(all_.end(), {of, now});
  }
  auto& all_expired_at = all_.back().all_expired_at;
  all_expired_at = std::max(all_expired_at, now) + limit.every;
}

milliseconds login_throttle::begin(std::string_view user,
                                   std::string_view address, steady_time now) {
  // Each call adds at most two keys, so cleanup outpaces growth.
  for (int i = 0; i < 4 && !all_.empty() && all_.front().all_expired_at <= now;
       ++i) {
    known_.erase(all_.front().of);
    all_.pop_front();
  }
  const auto of = find_keys(user, address);
  const auto until = std::max(wait(of.user, limits_.of_user, now),
                              wait(of.address, limits_.of_address, now));
  if (until > milliseconds{0})
    return until;
  count(of.user, limits_.of_user, now);
  count(of.address, limits_.of_address, now);
  return milliseconds{0};
}

bool login_throttle::is_throttled(std::string_view user,
                                  std::string_view address,
                                  steady_time now) const {
  // Every login asks this. Usually there are a few keys, all far from their
  // limits, and checking them is much cheaper than the two digests.
  constexpr std::size_t scanned_keys_max = 64;
  const auto burst = [](const attempts& limit) {
    return (limit.at_once - 1) * limit.every;
  };
  const auto harmless_until =
      now + std::min(burst(limits_.of_user), burst(limits_.of_address));
  if (all_.size() <= scanned_keys_max
      && std::ranges::all_of(all_, [harmless_until](const tries& each) {
           return each.all_expired_at <= harmless_until;
         }))
    return false;
  const auto of = find_keys(user, address);
  return wait(of.user, limits_.of_user, now) > milliseconds{0}
         || wait(of.address, limits_.of_address, now) > milliseconds{0};
}

void login_throttle::give_back(std::string_view user,
                               std::string_view address) {
  const auto of = find_keys(user, address);
  if (auto* known = find(of.user))
    known->all_expired_at -= limits_.of_user.every;
  if (auto* known = find(of.address))
    known->all_expired_at -= limits_.of_address.every;
}

} // namespace muster::accounts
