#pragma once

#include <algorithm>
#include <atomic>
#include <map>
#include <memory>
#include <optional>
#include <string_view>
#include <vector>

#include "actors/core/base/atomic_ptr.hpp"
#include "actors/core/base/clock.hpp"
#include "actors/core/base/ip_address.hpp"
#include "actors/core/base/text.hpp"
#include "actors/core/naming/view.hpp"

namespace muster::api {
class service_directory;
} // namespace muster::api

namespace muster::dns {

/// A lookup table over all services that is rebuilt after a miss: at most once
/// a second, and rarely enough to use at most a twentieth of the time. It can
/// be used on any thread. While one thread rebuilds, the others use the old
/// table.
template <class Table>
class lazy_index {
public:
  std::shared_ptr<const Table> current() const { return table_.load(); }

  /// Rebuilds and returns the table. Returns null if it is too early, or if
  /// another thread is rebuilding.
  template <class Make>
  std::shared_ptr<const Table> renew(const clock& time, Make make) {
    const auto begin = time.steady();
    auto due = next_.load();
    // One thread claims the rebuild. If `make` throws, the claim expires.
    if (begin < due || !next_.compare_exchange_strong(due, begin + claim_time))
      return nullptr;
    auto made = std::make_shared<const Table>(make());
    table_.store(made);
    const auto end = time.steady();
    next_ = end + std::max(milliseconds{1000}, 20 * (end - begin));
    return made;
  }

private:
  static constexpr milliseconds claim_time{60'000};

  atomic_ptr<std::shared_ptr<const Table>> table_;
  std::atomic<steady_time> next_{};
};

/// Looks up services by case-insensitive DNS name and by address. It can be
/// used on any thread.
class services {
public:
  /// Both arguments must outlive this object.
  services(const api::service_directory& all, const clock& time)
      : all_(all), time_(time) {}

  /// Prefers the exact spelling, then the lowercase one, then any. Returns null
  /// if no such service was ever registered or created.
  naming::service_view_ptr find(const key_view& wanted);

  /// Whether the group, or the namespace if `group` is empty, has a service.
  /// Resolvers query a name's parents, and would apply NXDOMAIN to everything
  /// below them.
  bool has_group(std::string_view space, std::string_view group);
  /// Whether a service name in that group ends in a dot and `ending.name`.
  bool has_name_ending(const key_view& ending);

  /// Returns the services with a resolvable instance at `address`, by key.
  std::vector<naming::service_view_ptr> at(const ip_address& address);

private:
  using spellings = text_map<service_key>;
  using places = std::map<ip_address, std::vector<service_key>>;

  naming::service_view_ptr view_of(const key_view& key) const;
  /// Returns the stored spelling of a service, a group (empty service) or a
  /// namespace (empty group), or nullopt if it is unknown.
  std::optional<service_key> spelled(const key_view& wanted);
  spellings read_spellings() const;
  places read_places() const;
  std::vector<naming::service_view_ptr> at(const places& known,
                                           const ip_address& address) const;

  const api::service_directory& all_;
  const clock& time_;
  lazy_index<spellings> spellings_;
  lazy_index<places> places_;
};

} // namespace muster::dns
