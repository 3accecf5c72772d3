#include <algorithm>
#include <limits>
#include <map>
#include <optional>

#include "actors/core/config/search_pattern.hpp"
#include "actors/core/model/config/admin.hpp"
#include "actors/core/model/config/tables.hpp"
#include "protocols/apis/nacos/codec/names.hpp"
#include "protocols/apis/nacos/codec/resource_name.hpp"
#include "protocols/apis/nacos/http/configs/handlers.hpp"
#include "protocols/base/async/offload.hpp"
#include "protocols/base/limits/keyed_table.hpp"
#include "protocols/frontend/store/store.hpp"

/// Lists the groups and the deleted configs of a namespace. Partitions have
/// config ids in memory but names only in their tables, so each name is read
/// once and cached.
namespace muster::nacos::configs {

namespace {

/// A config's id and creation time. The name for such a pair never changes.
using mark = std::pair<std::uint64_t, std::uint64_t>;

struct member {
  mark of;
  std::string data_id;
};

struct census {
  std::string space;
  /// The marks that the partitions reported. Empty while names are missing.
  std::vector<mark> told = {};
  std::map<std::string, std::vector<member>> groups = {};
};
using census_ptr = std::shared_ptr<const census>;

/// A thread-safe cache for the most recently requested namespaces.
class recent_censuses {
public:
  census_ptr find(const std::string& space) {
    return all_.update(space, [&](const std::optional<census_ptr>& known) {
      return known ? *known : std::make_shared<const census>(space);
    });
  }

  void keep(const census_ptr& one) {
    all_.update(one->space, [&](std::optional<census_ptr>& known) {
      // Empty namespaces are not cached, because callers can invent any number.
      if (one->groups.empty())
        known.reset();
      else
        known = one;
    });
  }

private:
  static constexpr std::size_t spaces_max = 32;
  common::keyed_table<std::string, census_ptr> all_{spaces_max, 1};
};

awaitable<result<std::vector<mark>>> marks_in(common::call_scope by,
                                              const std::string& space) {
  constexpr auto domain = model::config_admin_domain::number;
  question what;
  what.set_kind(question::SEARCH);
  what.set_limit(std::numeric_limits<std::uint64_t>::max());
  what.mutable_filter()->set_space(space);
  what.mutable_filter()->set_is_blur(true);
  pb::Query query;
  model::pack(domain, what, query);
  std::vector<mark> out;
  for (bool is_unfinished = true; is_unfinished;) {
    MUSTER_CO_TRY(check_time(by));
    const auto answers = co_await common::ask_partitions(by, query);
    MUSTER_CO_TRY(answers);
    out.clear();
    is_unfinished = false;
    for (const auto& each : *answers) {
      const auto found = model::unpack<findings>(domain, *each.what);
      if (!found || !found->refusal().empty()
          || found->ids_size() != found->times_ms_size())
        co_return fail(
            errc::internal,
            "a partition did not return its list of configs; try again");
      is_unfinished = is_unfinished || found->is_unfinished();
      for (int i = 0; i < found->ids_size(); ++i)
        out.emplace_back(found->ids(i), found->times_ms(i));
    }
  }
  co_return out;
}

/// Copies the members that still exist, and returns the other ids in `now`.
std::vector<std::uint64_t> carry_over(const census& from, std::vector<mark> now,
                                      census& to) {
  std::ranges::sort(now);
  std::vector<bool> is_known(now.size());
  for (const auto& [group, members] : from.groups) {
    std::vector<member> staying;
    for (const auto& one : members)
      if (const auto at = std::ranges::lower_bound(now, one.of);
          at != now.end() && *at == one.of) {
        is_known[static_cast<std::size_t>(at - now.begin())] = true;
        staying.push_back(one);
      }
    if (!staying.empty())
      to.groups.emplace(group, std::move(staying));
  }
  std::vector<std::uint64_t> unknown;
  for (std::size_t i = 0; i < now.size(); ++i)
    if (!is_known[i])
      unknown.push_back(now[i].first);
  return unknown;
}

awaitable<result<void>> read_names(common::call_scope by,
                                   const std::vector<std::uint64_t>& ids,
                                   census& to) {
  constexpr std::size_t at_once = 2'000;
  for (std::size_t first = 0; first < ids.size(); first += at_once) {
    const std::vector<std::uint64_t> some(
        ids.data() + first, ids.data() + std::min(first + at_once, ids.size()));
    auto found = co_await find_by_ids(by, some, false);
    MUSTER_CO_TRY(found);
    for (auto& one : *found)
      to.groups[one.key.group].push_back(
          {{one.record.id(), one.record.create_time_ms()},
           std::move(one.key.data_id)});
  }
  co_return result<void>{};
}

awaitable<result<census_ptr>> census_of(common::call_scope by,
                                        const std::string& space) {
  static recent_censuses recent;
  auto now = co_await marks_in(by, space);
  MUSTER_CO_TRY(now);
  const auto last = recent.find(space);
  if (!now->empty() && *now == last->told)
    co_return last;
  const auto next = std::make_shared<census>(space);
  std::function<result<std::vector<std::uint64_t>>()> job = [&] {
    return carry_over(*last, *now, *next);
  };
  const auto unknown = co_await common::run_on_worker(std::move(job));
  MUSTER_CO_TRY(unknown);
  const auto done = co_await read_names(by, *unknown, *next);
  if (done)
    next->told = std::move(*now);
  // Cache partial results too, so that a retry after a timeout continues there.
  recent.keep(next);
  MUSTER_CO_TRY(done);
  co_return next;
}

std::string groups_json(const census& all, const access::caller& caller) {
  std::string out;
  common::json_out json(out);
  json.array();
  for (const auto& group : all.groups) {
    const auto may_read = [&](std::string_view data_id) {
      return is_readable(caller, config_type,
                         {all.space, group.first, data_id});
    };
    const auto count =
        may_read("*")
            ? std::ssize(group.second)
            : std::ranges::count_if(group.second, may_read, &member::data_id);
    if (count > 0)
      json.object()
          .member("groupName", group.first)
          .member("configCount", static_cast<std::uint64_t>(count))
          .end();
  }
  json.end();
  return out;
}

// -- deleted configs ----------------------------------------------------------

constexpr std::int32_t deleted_by_default = 200;
constexpr std::int32_t deleted_max = 2'000;
/// Limits the time and memory of one request, per partition.
constexpr std::size_t scanned_rows_max = 100'000;
/// Only changes to gray versions can follow a deletion, so a config's older
/// rows are skipped.
constexpr std::size_t newest_rows_max = 64;

struct newest_rows {
  std::uint64_t time_ms = 0;
  std::vector<std::uint64_t> nids;
};

struct history_scan {
  /// By the config's key.
  std::map<std::string, newest_rows, std::less<>> configs;
  bool is_complete = true;
};

/// Adds the configs that have history rows with this prefix. If no rows are to
/// be kept, the query for excess rows returns the keys of all.
awaitable<result<void>> scan_history(common::call_scope by,
                                     partition_id partition,
                                     const std::string& prefix,
                                     history_scan& into) {
  const frontend::store stored(by.node, by.meta, partition);
  question what;
  what.set_kind(question::EXCESS);
  what.mutable_cursor()->set_from(prefix);
  for (std::size_t scanned = 0; scanned < scanned_rows_max;) {
    MUSTER_CO_TRY(check_time(by));
    const auto found = co_await stored.read<model::config_admin_domain>(
        what, frontend::consistency::local);
    MUSTER_CO_TRY(found);
    if (found->excess().keys_size() != found->excess().change_times_ms_size())
      co_return fail(errc::internal,
                     "a partition did not return its history; try again");
    for (int i = 0; i < found->excess().keys_size(); ++i, ++scanned) {
      const std::string_view key = found->excess().keys(i);
      const auto config = model::config_of_history(key);
      std::uint64_t inverted = 0;
      if (!key.starts_with(prefix)
          || !key_codec::decode(key.substr(config.size()), inverted))
        co_return result<void>{};
      auto& rows = into.configs[std::string(config)];
      if (rows.nids.empty())
        rows.time_ms = found->excess().change_times_ms(i);
      if (rows.nids.size() < newest_rows_max)
        rows.nids.push_back(~inverted);
    }
    auto next = found->cursor().from();
    if (!next.starts_with(prefix))
      co_return result<void>{};
    const auto unfinished = into.configs.find(model::config_of_history(next));
    if (unfinished != into.configs.end()
        && unfinished->second.nids.size() == newest_rows_max)
      next = model::history_key(unfinished->first, 0);
    what.mutable_cursor()->set_from(std::move(next));
  }
  into.is_complete = false;
  co_return result<void>{};
}

using absent_config = std::pair<config_key, newest_rows>;

/// Returns the requested configs that have a history but no formal version,
/// most recently changed first.
std::vector<absent_config> absent_ones(history_scan& scan, const census& now,
                                       const http::request& request) {
  for (const auto& [group, members] : now.groups)
    for (const auto& one : members)
      scan.configs.erase(key_codec::encode(now.space, group, one.data_id));
  const auto pattern_of = [&](std::string_view name) {
    const auto text = request.params().get(name);
    return config::search_pattern(text.empty() ? "*" : text, true,
                                  truth(request.params().get("ignoreCase")));
  };
  const auto group = pattern_of("groupName");
  const auto data_id = pattern_of("dataId");
  std::vector<absent_config> out;
  for (auto& [bytes, rows] : scan.configs) {
    auto key = model::parse_config_key(bytes);
    if (group.matches(key.group) && data_id.matches(key.data_id)
        && is_readable(request.caller, config_type, key.view()))
      out.emplace_back(std::move(key), std::move(rows));
  }
  std::ranges::stable_sort(out, std::greater{}, [](const absent_config& one) {
    return one.second.time_ms;
  });
  return out;
}

/// Writes the config if its last formal change is a deletion. Returns whether
/// it is: a config can also have had only gray versions.
awaitable<result<bool>> write_deletion(context& c, const absent_config& one,
                                       common::json_out& json) {
  const key_view key{one.first.space, one.first.group, one.first.data_id};
  for (const auto nid : one.second.nids) {
    auto what = question_about(question::CHANGES, key);
    what.set_with_content(false);
    what.add_ids(nid);
    const auto found = co_await run_config_query(scope_of(c), what);
    MUSTER_CO_TRY(found);
    if (found->rows().empty())
      break;
    const auto& row = found->rows(0).history();
    if (row.publish_type() == "gray")
      continue;
    if (row.op() != "D")
      break;
    write_names(json.object(), c, nid, key);
    text_or_null(json, "srcUser", row.user());
    json.member("srcIp", row.source_ip())
        .member("modifyTime", row.change_time_ms())
        .end();
    co_return true;
  }
  co_return false;
}

} // namespace

handled list_deleted(context& c) {
  const auto given = c.request.params().get(names_of(c.request).space);
  MUSTER_CO_TRY(check_key(c, {given, {}, {}}));
  const std::string space{space_or_public(given)};
  const auto limit = read_int(c, "limit", deleted_by_default);
  if (!limit || *limit < 1 || *limit > deleted_max)
    co_return refuse(invalid("limit must be a number from 1 to "
                             + std::to_string(deleted_max)));
  // With an exact group, only that group's history is read.
  const std::string group{c.request.params().get("groupName")};
  const auto prefix = group.empty() || group.contains('*')
                          ? key_codec::encode(space)
                          : key_codec::encode(space, group);
  history_scan scan;
  for (std::uint32_t i = 1; i <= c.node.facts().partitions; ++i) {
    const auto done =
        co_await scan_history(scope_of(c), partition_id{i}, prefix, scan);
    MUSTER_CO_TRY(done);
  }
  const auto now = co_await census_of(scope_of(c), space);
  MUSTER_CO_TRY(now);
  std::function<result<std::vector<absent_config>>()> job = [&] {
    return absent_ones(scan, **now, c.request);
  };
  const auto absent = co_await common::run_on_worker(std::move(job));
  MUSTER_CO_TRY(absent);
  std::string out;
  common::json_out json(out);
  json.object().key("items").array();
  auto next = absent->begin();
  for (std::int32_t count = 0; next != absent->end() && count < *limit;
       ++next) {
    const auto is_written = co_await write_deletion(c, *next, json);
    MUSTER_CO_TRY(is_written);
    count += *is_written ? 1 : 0;
  }
  json.end()
      .member("isComplete", scan.is_complete && next == absent->end())
      .end();
  co_return data_response(c, std::move(out));
}

handled list_groups(context& c) {
  const auto given = c.request.params().get(names_of(c.request).space);
  MUSTER_CO_TRY(check_key(c, {given, {}, {}}));
  const std::string space{space_or_public(given)};
  const auto all = co_await census_of(scope_of(c), space);
  MUSTER_CO_TRY(all);
  // With narrow permissions every name is checked, so use the worker pool.
  std::function<result<std::string>()> job = [&] {
    return groups_json(**all, c.request.caller);
  };
  auto body = co_await common::run_on_worker(std::move(job));
  MUSTER_CO_TRY(body);
  co_return data_response(c, std::move(*body));
}

} // namespace muster::nacos::configs
