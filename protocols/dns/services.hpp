#pragma once

#include <algorithm>
#include <atomic>
#include <map>
#include <memory>
#include <mutex>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "actors/core/base/clock.hpp"
#include "actors/core/base/text.hpp"
#include "actors/core/naming/view.hpp"
#include "protocols/dns/address.hpp"

namespace muster::api {
class service_directory;
} // namespace muster::api

namespace muster::dns {

/// A look-up table over all services that is made anew when something was not
/// found in it: at most once a second, and so seldom that it takes no more than
/// a twentieth of the time. Any thread; one makes it, others go on with the old
/// one.
template <class Table>
class renewed {
public:
  std::shared_ptr<const Table> current() const { return table_.load(); }

  /// The table after it was made anew; null if it is too early for that.
  template <class Make>
  std::shared_ptr<const Table> renew(const clock& time, Make make) {
    const std::unique_lock lock(making_, std::try_to_lock);
    const auto begin = time.steady();
    if (!lock || begin < next_)
      return nullptr;
    auto made = std::make_shared<const Table>(make());
    table_.store(made);
    const auto end = time.steady();
    next_ = end + std::max(milliseconds{1000}, 20 * (end - begin));
    return made;
  }

private:
  std::atomic<std::shared_ptr<const Table>> table_;
  std::mutex making_;
  steady_time next_{};
};

/// Services as names in DNS lead to them, which know no letter case, and as
/// addresses do. Any thread.
class services {
public:
  /// Both outlive it.
  services(const api::service_directory& all, const clock& time)
      : all_(all), time_(time) {}

  /// The exact spelling if there is one, else that in small letters, else any.
  /// Null if nobody ever registered or made such a service.
  naming::service_view_ptr find(const key_view& wanted);

  /// Whether there is a service in that group, or, if that is empty, in that
  /// namespace. Resolvers ask for the names above another, and would take "no
  /// such name" for all that is below.
  bool has_group(std::string_view space, std::string_view group);
  /// Whether the name of a service in that group ends in a dot and
  /// `ending.name`.
  bool has_name_ending(const key_view& ending);

  /// Services with an instance there that names lead to, in the order of their
  /// keys.
  std::vector<naming::service_view_ptr> at(const ip_address& address);

private:
  using spellings = text_map<service_key>;
  using places = std::map<ip_address, std::vector<service_key>>;

  naming::service_view_ptr view_of(const key_view& key) const;
  /// Of a service, a group (no service) or a namespace (no group); none if it
  /// is not known.
  std::optional<service_key> spelled(const key_view& wanted);
  spellings read_spellings() const;
  places read_places() const;
  std::vector<naming::service_view_ptr> at(const places& known,
                                           const ip_address& address) const;

  const api::service_directory& all_;
  const clock& time_;
  renewed<spellings> spellings_;
  renewed<places> places_;
};

} // namespace muster::dns
