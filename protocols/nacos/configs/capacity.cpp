#include "protocols/nacos/configs/capacity.hpp"

#include <algorithm>
#include <list>
#include <mutex>

#include <boost/asio/redirect_error.hpp>
#include <boost/asio/steady_timer.hpp>
#include <boost/asio/this_coro.hpp>

namespace muster::nacos::configs {

namespace {

namespace asio = boost::asio;

/// This is about as long as a write takes.
constexpr milliseconds look_again_after{5};

bool is_cluster(const pb::CapacityName& of) {
  return !of.is_namespace() && of.name().empty();
}

bool covers(const pb::CapacityName& of, const key_view& key) {
  if (of.is_namespace())
    return key.space == of.name();
  return is_cluster(of)
         || (key.space == public_namespace && key.group == of.name());
}

/// A quota reservation for a config that is being created. A namespace spans
/// partitions, so no partition can enforce its quota. Instead, the creations in
/// this process form a queue.
class newcomer {
public:
  explicit newcomer(key_view key) {
    const std::lock_guard lock(mutex_);
    at_ = line_.insert(line_.end(),
                       {std::string(key.space), std::string(key.group), {}});
  }
  newcomer(const newcomer&) = delete;
  newcomer& operator=(const newcomer&) = delete;
  ~newcomer() {
    const std::lock_guard lock(mutex_);
    line_.erase(at_);
  }

  std::uint64_t count_ahead(const pb::CapacityName& of) const {
    const std::lock_guard lock(mutex_);
    return static_cast<std::uint64_t>(
        std::count_if(line_.begin(), at_, [&of](const config_key& key) {
          return covers(of, key.view());
        }));
  }

private:
  static inline std::mutex mutex_;
  static inline std::list<config_key> line_;
  std::list<config_key>::iterator at_;
};

/// A capacity as stored. A limit of 0 is unset.
struct bound {
  pb::CapacityName of;
  pb::CapacityRecord limits;
};

awaitable<result<bound>> read_bound(common::asker by, bool is_namespace,
                                    std::string_view name) {
  bound out;
  out.of.set_is_namespace(is_namespace);
  out.of.set_name(std::string(name));
  question what;
  what.set_kind(question::CAPACITY);
  *what.mutable_capacity() = out.of;
  const auto found = co_await inquire(by, what);
  if (!found)
    co_return std::unexpected(found.error());
  if (!found->rows().empty())
    out.limits = found->rows(0).group_capacity();
  co_return out;
}

void add_defaults(bound& to, const capacity_rules& rules) {
  pb::CapacityRecord all;
  // By default, only the cluster's quota limits the public namespace.
  if (is_cluster(to.of)
      || (to.of.is_namespace() && to.of.name() == public_namespace))
    all.set_quota(rules.cluster_quota);
  else
    all.set_quota(to.of.is_namespace() ? rules.namespace_quota
                                       : rules.group_quota);
  all.set_max_size(rules.bytes_max);
  all.set_max_aggr_count(rules.parts_max);
  all.set_max_aggr_size(rules.part_bytes_max);
  all.MergeFrom(to.limits);
  to.limits = std::move(all);
}

/// Returns the capacities that apply to a config, widest first. Each inherits
/// its unset sizes from the previous one.
awaitable<result<std::vector<bound>>> bounds_of(common::asker by, key_view key,
                                                const capacity_rules& rules) {
  std::vector<std::pair<bool, std::string_view>> names;
  names.emplace_back(false, "");
  names.emplace_back(true, key.space);
  if (key.space == public_namespace)
    names.emplace_back(false, key.group);
  std::vector<bound> out;
  auto wider = rules;
  for (const auto& name : names) {
    auto one = co_await read_bound(by, name.first, name.second);
    if (!one)
      co_return std::unexpected(one.error());
    add_defaults(*one, wider);
    const auto& limits = one->limits;
    if (out.empty())
      wider.cluster_quota = static_cast<std::uint32_t>(limits.quota());
    wider.bytes_max = static_cast<std::uint32_t>(limits.max_size());
    wider.parts_max = static_cast<std::uint32_t>(limits.max_aggr_count());
    wider.part_bytes_max = static_cast<std::uint32_t>(limits.max_aggr_size());
    out.push_back(std::move(*one));
  }
  co_return out;
}

awaitable<result<std::uint64_t>> usage_of(common::asker by,
                                          const pb::CapacityName& of) {
  if (!of.is_namespace() && !is_cluster(of)) {
    search_request all;
    all.space = public_namespace;
    all.group = of.name();
    all.limit = 0;
    const auto found = co_await search(by, all);
    if (!found)
      co_return std::unexpected(found.error());
    co_return found->total;
  }
  pb::Query what;
  what.set_config_counts(true);
  const auto answers = co_await common::ask_partitions(by, std::move(what));
  if (!answers)
    co_return std::unexpected(answers.error());
  std::uint64_t sum = 0;
  for (const auto& one : *answers)
    for (const auto& row : one.what->config_counts().rows())
      if (is_cluster(of) || row.space() == of.name())
        sum += row.count();
  co_return sum;
}

std::unexpected<error> over(const capacity_fault& what, std::uint64_t limit) {
  return fail(errc::failed_precondition,
              std::string(what.text) + ": at most " + std::to_string(limit));
}

const capacity_fault& fault_of(const pb::CapacityName& of) {
  if (of.is_namespace())
    return over_namespace;
  return is_cluster(of) ? over_cluster : over_group;
}

/// Returns false if the outcome depends on creations ahead in the queue.
awaitable<result<bool>> has_room(common::asker by,
                                 const std::vector<bound>& bounds,
                                 const newcomer& who) {
  for (const auto& each : bounds) {
    // The queue is counted first, so a config stored meanwhile is not missed.
    const auto ahead = who.count_ahead(each.of);
    const auto usage = co_await usage_of(by, each.of);
    // A member of an older version cannot count a group, and enforces nothing.
    if (!usage && usage.error().code == errc::unimplemented)
      continue;
    if (!usage)
      co_return std::unexpected(usage.error());
    if (*usage >= each.limits.quota())
      co_return over(fault_of(each.of), each.limits.quota());
    if (*usage + ahead >= each.limits.quota())
      co_return false;
  }
  co_return true;
}

/// Returns null if the config exists and therefore needs no reservation.
awaitable<result<std::shared_ptr<newcomer>>>
take_place(common::asker by, key_view key, const std::vector<bound>& bounds) {
  const auto executor = co_await asio::this_coro::executor;
  std::shared_ptr<newcomer> place;
  result<bool> room = false;
  for (;;) {
    // Check after a rejection too: this config may have taken the last slot.
    const auto now = co_await common::load_config(by, key);
    if (!now)
      co_return std::unexpected(now.error());
    if (*now && (*now)->formal)
      co_return nullptr;
    if (!room)
      co_return std::unexpected(room.error());
    if (const auto fine = check_time(by); !fine)
      co_return std::unexpected(fine.error());
    if (place) {
      asio::steady_timer pause(executor, look_again_after);
      boost::system::error_code ignored;
      co_await pause.async_wait(
          asio::redirect_error(asio::use_awaitable, ignored));
    } else {
      place = std::make_shared<newcomer>(key);
    }
    room = co_await has_room(by, bounds, *place);
    if (room.value_or(false))
      co_return place;
  }
}

} // namespace

awaitable<result<pb::CapacityRecord>> capacity_of(common::asker by,
                                                  const pb::CapacityName& of,
                                                  const capacity_rules& rules) {
  key_view example{public_namespace, of.name(), {}};
  if (of.is_namespace())
    example.space = of.name();
  const auto bounds = co_await bounds_of(by, example, rules);
  if (!bounds)
    co_return std::unexpected(bounds.error());
  const auto usage = co_await usage_of(by, of);
  if (!usage)
    co_return std::unexpected(usage.error());
  auto out = std::ranges::find_if(*bounds, [&of](const bound& each) {
               return each.of.is_namespace() == of.is_namespace()
                      && each.of.name() == of.name();
             })->limits;
  out.set_usage(*usage);
  co_return out;
}

awaitable<result<admission>> admit(common::asker by, key_view key,
                                   write_kind kind, std::size_t bytes,
                                   const capacity_rules& rules) {
  admission out;
  out.parts_max = rules.parts_max;
  if (!is_enforced(rules))
    co_return out;
  const auto bounds = co_await bounds_of(by, key, rules);
  if (!bounds)
    co_return std::unexpected(bounds.error());
  const auto& nearest = bounds->back().limits;
  out.parts_max = nearest.max_aggr_count();
  const auto bytes_max =
      kind == write_kind::part ? nearest.max_aggr_size() : nearest.max_size();
  if (bytes > bytes_max)
    co_return over(over_size, bytes_max);
  if (kind == write_kind::gray)
    co_return out;
  auto place = co_await take_place(by, key, *bounds);
  if (!place)
    co_return std::unexpected(place.error());
  out.place = std::move(*place);
  co_return out;
}

} // namespace muster::nacos::configs
