#include "protocols/apis/nacos/configs/store.hpp"

#include <algorithm>
#include <map>
#include <unordered_map>

#include "actors/core/model/config/admin.hpp"
#include "protocols/apis/nacos/configs/capacity.hpp"
#include "protocols/apis/nacos/configs/questions.hpp"
#include "protocols/base/async/ask_each.hpp"

namespace muster::nacos::configs {

namespace {

constexpr auto domain = model::config_admin_domain::number;
constexpr std::size_t filter_bytes_max = 2'048;
constexpr std::size_t filter_words_max = 16;
constexpr std::size_t removals_at_once = 64;
/// With this `cas_md5`, a publish succeeds only if the config is new.
constexpr std::string_view nobodys_md5 = "absent";

using questions = std::map<partition_id, question>;

partition_id home_of(const common::call_scope& by, std::string_view space,
                     std::string_view group) {
  return model::config_partition(space, group, by.node.facts().partitions);
}

template <class Message>
partition_id home_of(const common::call_scope& by, const Message& what) {
  return what.has_key()
             ? home_of(by, what.key().namespace_id(), what.key().group())
             : partition_id{0};
}

result<findings> findings_in(const result<api::answer>& answer) {
  MUSTER_TRY(answer);
  auto found = model::unpack<findings>(domain, *answer->what);
  if (!found)
    return fail(errc::internal, "cannot parse the result of a config query");
  if (!found->refusal().empty())
    return fail(errc::out_of_range, found->refusal());
  return std::move(*found);
}

/// Removes the completed ids from the query. Returns whether work remains.
bool goes_on(question& what, const findings& found) {
  auto& ids = *what.mutable_ids();
  const auto done =
      std::min(found.total(), static_cast<std::uint64_t>(ids.size()));
  if (done > 0)
    ids.erase(ids.begin(), ids.begin() + static_cast<int>(done));
  return found.is_unfinished() || !ids.empty();
}

/// Runs the queries in parallel, repeats each until it is complete, and returns
/// the merged results.
awaitable<result<findings>> inquire_all(common::call_scope by, questions open) {
  findings sum;
  std::size_t bytes = 0;
  while (!open.empty()) {
    MUSTER_CO_TRY(check_time(by));
    std::vector<api::state_actor> tables;
    std::vector<partition_id> asked;
    for (const auto& each : open) {
      tables.push_back(by.node.tables(each.first));
      asked.push_back(each.first);
    }
    const auto make = [&](std::size_t i) {
      api::query out{by.meta, asked[i], {}};
      model::pack(domain, open.at(asked[i]), out.what);
      return out;
    };
    const auto answers = co_await common::ask_each(std::move(tables), make);
    for (std::size_t i = 0; i < answers.size(); ++i) {
      auto found = findings_in(answers[i]);
      MUSTER_CO_TRY(found);
      bytes += answers[i]->what->packed().body().size();
      if (bytes > response_bytes_max)
        co_return fail(errc::out_of_range,
                       "these configs are over "
                           + std::to_string(response_bytes_max)
                           + " bytes; request fewer at a time");
      if (!goes_on(open.at(asked[i]), *found))
        open.erase(asked[i]);
      sum.set_total(sum.total() + found->total());
      sum.mutable_ids()->MergeFrom(found->ids());
      sum.mutable_times_ms()->MergeFrom(found->times_ms());
      for (auto& row : *found->mutable_rows())
        *sum.add_rows() = std::move(row);
    }
  }
  co_return sum;
}

stored_config take_config(pb::ImportedRecord& row) {
  const auto& key = row.key();
  return {{key.namespace_id(), key.group(), key.data_id()},
          std::move(*row.mutable_config())};
}

result<question> question_for(const search_request& wanted) {
  question out;
  out.set_kind(question::SEARCH);
  out.set_id(wanted.ignored_case);
  auto& filter = *out.mutable_filter();
  filter.set_space(wanted.space);
  filter.set_group(wanted.group);
  filter.set_data_id(wanted.data_id);
  filter.set_is_blur(wanted.is_blur);
  filter.set_app_name(wanted.app_name);
  filter.mutable_tags()->Add(wanted.tags.begin(), wanted.tags.end());
  filter.mutable_types()->Add(wanted.types.begin(), wanted.types.end());
  filter.set_content(wanted.content);
  if (filter.ByteSizeLong() > filter_bytes_max)
    return fail(errc::invalid_argument, "the search text is longer than "
                                            + std::to_string(filter_bytes_max)
                                            + " bytes");
  if (std::max(wanted.tags.size(), wanted.types.size()) > filter_words_max)
    return fail(errc::invalid_argument, "too many tags or types, over "
                                            + std::to_string(filter_words_max));
  if (wanted.limit > rows_max)
    return fail(errc::out_of_range,
                "a page has at most " + std::to_string(rows_max) + " rows");
  return out;
}

/// Merges the first ids of each partition and returns those of one page.
std::vector<std::uint64_t>
merged_page(const findings& found, std::uint64_t offset, std::size_t limit) {
  std::vector<std::pair<std::uint64_t, std::uint64_t>> all;
  all.reserve(static_cast<std::size_t>(found.ids_size()));
  for (int i = 0; i < std::min(found.ids_size(), found.times_ms_size()); ++i)
    all.emplace_back(found.times_ms(i), found.ids(i));
  if (offset >= all.size())
    return {};
  const auto first = all.begin() + static_cast<std::ptrdiff_t>(offset);
  const auto last =
      first + static_cast<std::ptrdiff_t>(std::min(limit, all.size() - offset));
  std::nth_element(all.begin(), first, all.end());
  std::partial_sort(first, last, all.end());
  std::vector<std::uint64_t> ids;
  std::transform(first, last, std::back_inserter(ids),
                 [](const auto& each) { return each.second; });
  return ids;
}

awaitable<result<model::outcome>> publish_new(common::call_scope by,
                                              config_form form,
                                              const request_rules& rules) {
  form.cas_md5 = nobodys_md5;
  auto done = co_await publish(by, form, rules);
  if (!done && done.error().code == errc::aborted)
    co_return fail(errc::already_exists, "the config already exists");
  co_return done;
}

} // namespace

result<void> check_time(const common::call_scope& by) {
  if (by.meta.deadline != steady_time{}
      && by.node.time().steady() > by.meta.deadline)
    return fail(errc::deadline_exceeded,
                "the config query timed out; try again");
  return {};
}

void set_key(pb::ConfigKey& out, const key_view& key) {
  out.set_namespace_id(std::string(key.space));
  out.set_group(std::string(key.group));
  out.set_data_id(std::string(key.name));
}

question question_about(question::Kind kind, const key_view& key) {
  question out;
  out.set_kind(kind);
  set_key(*out.mutable_key(), key);
  out.set_with_content(true);
  return out;
}

awaitable<result<findings>> run_config_query(common::call_scope by,
                                             const question& query) {
  return inquire_all(by, {{home_of(by, query), query}});
}

awaitable<result<model::outcome>> change(common::call_scope by,
                                         const pb::ConfigChange& update) {
  auto command = std::make_shared<pb::Command>();
  command->set_time_ms(to_unix_ms(by.node.time().wall()));
  model::pack(domain, update, *command);
  return common::propose(by, home_of(by, update), std::move(command));
}

std::optional<partition_id> origin_of(const api::node& node, std::uint64_t id) {
  const auto step = model::make_id(partition_id{0}, log_index{1});
  if (id < step || id % step == 0 || id % step > node.facts().partitions)
    return std::nullopt;
  return partition_id{id % step};
}

awaitable<result<std::optional<stored_config>>> find(common::call_scope by,
                                                     key_view key) {
  const auto what = question_about(question::CONFIG, key);
  auto found = co_await run_config_query(by, what);
  MUSTER_CO_TRY(found);
  if (found->rows().empty())
    co_return std::nullopt;
  co_return take_config(*found->mutable_rows(0));
}

awaitable<result<std::vector<stored_config>>>
find_by_ids(common::call_scope by, const std::vector<std::uint64_t>& ids,
            bool with_content) {
  if (ids.size() > rows_max)
    co_return fail(errc::out_of_range,
                   "too many ids, over " + std::to_string(rows_max));
  questions open;
  std::unordered_map<std::uint64_t, pb::ImportedRecord*> rows;
  for (const auto id : ids)
    if (const auto home = origin_of(by.node, id);
        home && rows.try_emplace(id).second) {
      auto& what = open[*home];
      what.set_kind(question::CONFIGS);
      what.set_with_content(with_content);
      what.add_ids(id);
    }
  auto found = co_await inquire_all(by, std::move(open));
  MUSTER_CO_TRY(found);
  for (auto& row : *found->mutable_rows())
    rows[row.config().id()] = &row;
  std::vector<stored_config> out;
  for (const auto id : ids)
    if (auto* row = std::exchange(rows[id], nullptr))
      out.push_back(take_config(*row));
  co_return out;
}

awaitable<result<search_page>> search(common::call_scope by,
                                      const search_request& request) {
  auto what = question_for(request);
  MUSTER_CO_TRY(what);
  questions open;
  if (request.group.empty() || request.group.contains('*')) {
    what->set_limit(request.offset + request.limit);
    for (std::uint64_t p = 1; p <= by.node.facts().partitions; ++p)
      open.emplace(partition_id{p}, *what);
  } else {
    what->set_offset(request.offset);
    what->set_limit(request.limit);
    open.emplace(home_of(by, request.space, request.group), *what);
  }
  const auto found = co_await inquire_all(by, std::move(open));
  MUSTER_CO_TRY(found);
  const auto ids =
      merged_page(*found, request.offset - what->offset(), request.limit);
  auto rows = co_await find_by_ids(by, ids, request.with_content);
  MUSTER_CO_TRY(rows);
  search_page out{found->total(), std::move(*rows)};
  co_return out;
}

awaitable<result<findings>> history_page(common::call_scope by, key_view key,
                                         std::uint64_t offset,
                                         std::size_t limit) {
  auto what = question_about(question::HISTORY, key);
  what.set_offset(offset);
  what.set_limit(limit);
  auto listed = co_await run_config_query(by, what);
  MUSTER_CO_TRY(listed);
  what.set_kind(question::CHANGES);
  what.set_with_content(false);
  *what.mutable_ids() = listed->ids();
  auto found = co_await run_config_query(by, what);
  if (found)
    found->set_total(listed->total());
  co_return found;
}

awaitable<result<void>> remove_all(common::call_scope by,
                                   const std::vector<stored_config>& those,
                                   std::string_view user,
                                   std::string_view source_ip) {
  for (std::size_t first = 0; first < those.size(); first += removals_at_once) {
    std::vector<api::replica_actor> replicas;
    for (auto i = first; i < std::min(first + removals_at_once, those.size());
         ++i)
      replicas.push_back(
          by.node.replica(home_of(by, those[i].key.space, those[i].key.group)));
    const auto make = [&](std::size_t i) {
      return api::propose{by.meta,
                          remove_command(those[first + i].key.view(), {}, user,
                                         source_ip, by.node.time().wall())};
    };
    const auto outcomes = co_await common::ask_each(std::move(replicas), make);
    for (const auto& each : outcomes) {
      MUSTER_CO_TRY(each);
      if (each->code != errc::ok)
        co_return std::unexpected(each->to_error());
    }
  }
  co_return result<void>{};
}

// This is not a coroutine, which saves the common case a coroutine frame.
awaitable<result<model::outcome>> publish(common::call_scope by,
                                          const config_form& form,
                                          const request_rules& rules,
                                          if_present mode) {
  if (mode == if_present::refuse)
    return publish_new(by, form, rules);
  auto command = publish_command(form, rules, by.node.time().wall());
  if (is_enforced(rules.capacity))
    return publish_within_capacity(by, form.key, std::move(command),
                                   rules.capacity);
  return common::change_config(by, form.key, std::move(command));
}

awaitable<result<model::outcome>> publish_gray(common::call_scope by,
                                               config_form form,
                                               const gray_rule& rule,
                                               const request_rules& rules) {
  // The command for a tag's gray version has everything but the rule.
  form.tag = rule.name;
  auto command = std::make_shared<pb::Command>(
      *publish_command(form, rules, by.node.time().wall()));
  auto& gray = *command->mutable_gray_publish();
  gray.set_name(rule.name);
  gray.set_rule_type(rule.type);
  gray.set_rule_version(rule.version);
  gray.set_expression(rule.expression);
  gray.set_priority(rule.priority);
  return publish_within_capacity(by, form.key, std::move(command),
                                 rules.capacity);
}

} // namespace muster::nacos::configs
