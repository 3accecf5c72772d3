#include <algorithm>
#include <functional>

#include "actors/core/config/search_pattern.hpp"
#include "protocols/apis/nacos/codec/names.hpp"
#include "protocols/apis/nacos/codec/resource_name.hpp"
#include "protocols/apis/nacos/http/configs/handlers.hpp"
#include "protocols/base/async/offload.hpp"
#include "protocols/frontend/store/census.hpp"

/// Finds configs, services and instances in all namespaces, ignoring case.
namespace muster::nacos::configs {

namespace {
namespace everywhere {

constexpr std::size_t text_bytes_max = 600;
constexpr std::size_t hits_max = 20;
constexpr std::size_t spaces_max = 1'000;
/// A partition returns only IDs, so checking a permission costs a record.
constexpr std::size_t records_per_space_max = 1'000;
constexpr std::size_t records_max = 10'000;
/// Services and instances are in memory.
constexpr std::size_t comparisons_max = 2'000'000;

struct hit {
  int rank = 0;
  std::string space, group, name, match;
};

/// Keeps the best hits and counts all.
class results {
public:
  explicit results(std::string_view text) : text_(ascii::lower(text)) {}

  std::string glob() const { return '*' + text_ + '*'; }

  void add(const key_view& key, std::string_view match) {
    count(key.space, 1);
    const auto rank = rank_of(ascii::lower(match));
    if (hits_.size() == hits_max && rank >= hits_.back().rank)
      return;
    hits_.insert(std::ranges::upper_bound(hits_, rank, {}, &hit::rank),
                 hit{rank, std::string(key.space), std::string(key.group),
                     std::string(key.name), std::string(match)});
    if (hits_.size() > hits_max)
      hits_.pop_back();
  }

  /// The calls for one namespace must be consecutive.
  void count(std::string_view space, std::uint64_t matches) {
    if (totals_.empty() || totals_.back().first != space)
      totals_.emplace_back(space, 0);
    totals_.back().second += matches;
  }

  std::string to_json() const {
    std::string out;
    common::json_out json(out);
    json.object().member("isComplete", is_complete).key("items").array();
    for (const auto& found : hits_)
      json.object()
          .member("namespaceId", found.space)
          .member("groupName", found.group)
          .member("name", found.name)
          .member("match", found.match)
          .end();
    json.end().key("totals").array();
    for (const auto& [space, total] : totals_)
      json.object().member("namespaceId", space).member("count", total).end();
    json.end().end();
    return out;
  }

  bool is_complete = true;

private:
  /// An IP address counts as an exact match of `ip:port`.
  int rank_of(std::string_view match) const {
    if (!match.starts_with(text_))
      return 2;
    return match.size() == text_.size() || match[text_.size()] == ':' ? 0 : 1;
  }

  std::string text_;
  std::vector<hit> hits_;
  std::vector<std::pair<std::string, std::uint64_t>> totals_;
};

/// Puts first what the limits must not cut off: the requested namespace, and
/// then those that the caller can read entirely.
void prioritize(std::vector<std::string>& spaces, const context& c,
                std::string_view type, results& found) {
  const auto first = space_or_public(c.request.params().get("namespaceId"));
  std::ranges::stable_partition(spaces, [&](const std::string& space) {
    return is_readable(c.request.caller, type, {space, {}, {}});
  });
  if (const auto at = std::ranges::find(spaces, first); at != spaces.end())
    std::rotate(spaces.begin(), at, at + 1);
  if (spaces.size() > spaces_max) {
    spaces.resize(spaces_max);
    found.is_complete = false;
  }
}

awaitable<result<void>> find_configs(context& c, bool by_application,
                                     results& found) {
  const auto counts = co_await common::count_configs(scope_of(c));
  MUSTER_CO_TRY(counts);
  std::vector<std::string> spaces;
  for (const auto& [space, count] : *counts)
    if (count > 0)
      spaces.push_back(space);
  prioritize(spaces, c, config_type, found);
  search_request wanted;
  wanted.is_blur = true;
  wanted.ignored_case =
      config::ignored_case::data_id | config::ignored_case::details;
  (by_application ? wanted.app_name : wanted.data_id) = found.glob();
  std::size_t records = 0;
  for (const auto& space : spaces) {
    if (records >= records_max) {
      found.is_complete = false;
      break;
    }
    const bool reads_all =
        is_readable(c.request.caller, config_type, {space, {}, {}});
    wanted.space = space;
    wanted.limit = reads_all ? hits_max : records_per_space_max;
    const auto matches = co_await search(scope_of(c), wanted);
    MUSTER_CO_TRY(matches);
    records += matches->rows.size();
    for (const auto& row : matches->rows)
      if (is_readable(c.request.caller, config_type, row.key.view()))
        found.add(row.key.view(),
                  by_application ? row.record.app_name() : row.key.data_id);
    if (matches->total <= wanted.limit)
      continue;
    if (reads_all)
      found.count(space, matches->total - wanted.limit);
    else
      found.is_complete = false;
  }
  co_return result<void>{};
}

/// Returns the number of comparisons.
std::size_t match_service(const context& c, const api::service_slot& slot,
                          const config::search_pattern& pattern,
                          bool by_address, results& found) {
  const auto key = slot.key().view();
  if (!by_address) {
    if (pattern.matches(key.name)
        && is_readable(c.request.caller, naming_type, key))
      found.add(key, key.name);
    return 1;
  }
  if (!is_readable(c.request.caller, naming_type, key))
    return 1;
  const auto view = slot.view();
  for (const auto& host : view->hosts) {
    const auto address =
        host->shown->ip + ':' + std::to_string(host->shown->port);
    if (pattern.matches(address))
      found.add(key, address);
  }
  return 1 + view->hosts.size();
}

awaitable<result<void>> find_services(context& c, bool by_address,
                                      results& found) {
  auto spaces = c.node.services().spaces();
  prioritize(spaces, c, naming_type, found);
  const config::search_pattern pattern(found.glob(), true, true);
  std::size_t comparisons = 0;
  for (const auto& space : spaces) {
    api::list_services all{c.request.meta, space, {}};
    const auto listed =
        co_await common::ask(c.node.namespaces(), std::move(all));
    MUSTER_CO_TRY(listed);
    // A million instances would delay the worker loop's other requests.
    std::function<void()> scan = [&] {
      for (const auto& slot : listed->services)
        if (comparisons < comparisons_max)
          comparisons += match_service(c, *slot, pattern, by_address, found);
    };
    const auto ran = co_await common::offload(std::move(scan));
    MUSTER_CO_TRY(ran);
    if (comparisons >= comparisons_max) {
      found.is_complete = false;
      break;
    }
  }
  co_return result<void>{};
}

} // namespace everywhere
} // namespace

handled search_everywhere(context& c) {
  const auto text = trim(c.request.params().get("text"));
  if (text.empty() || text.size() > everywhere::text_bytes_max)
    co_return refuse(invalid("text must have 1 to "
                             + std::to_string(everywhere::text_bytes_max)
                             + " bytes"));
  const auto kind = c.request.params().get("kind");
  everywhere::results found(text);
  result<void> done;
  if (kind == "config" || kind == "application")
    done = co_await everywhere::find_configs(c, kind == "application", found);
  else if (kind == "service" || kind == "instance")
    done = co_await everywhere::find_services(c, kind == "instance", found);
  else
    co_return refuse(
        invalid("kind must be config, application, service or instance"));
  MUSTER_CO_TRY(done);
  co_return data_response(c, found.to_json());
}

} // namespace muster::nacos::configs
