#include "actors/core/config/finder.hpp"

#include <algorithm>
#include <deque>
#include <list>

#include "actors/core/base/ascii.hpp"
#include "actors/core/base/text.hpp"
#include "actors/core/config/lists.hpp"
#include "actors/core/config/search_pattern.hpp"
#include "actors/core/model/answer.hpp"
#include "actors/core/model/config/admin.hpp"
#include "actors/core/model/config/tables.hpp"
#include "actors/core/model/quota/domain.hpp"

namespace muster::config {

namespace {

using model::config_table;
using model::read_portion;
using question = pb::ConfigQuestion;
using findings = pb::ConfigFindings;

constexpr std::size_t selections_max = 16;
constexpr std::size_t histories_max = 64;

/// A config's position in lists: its creation time and its ID.
using place = std::pair<std::uint64_t, std::uint64_t>;

/// The searchable fields, except for the content.
struct entry {
  place at;
  std::string data_id, group, app_name, type, tags;
};

entry entry_of(std::string_view key, const pb::ConfigRecord& record) {
  auto names = model::parse_config_key(key);
  return {{record.create_time_ms(), record.id()},
          std::move(names.data_id),
          std::move(names.group),
          record.app_name(),
          record.type(),
          record.tags()};
}

/// The rows with one prefix, read in portions.
class slow_scan {
public:
  slow_scan(table_id table, const std::string& prefix)
      : table_(table), prefix_(prefix), next_(prefix) {}

  bool is_done() const noexcept { return next_.empty(); }
  const std::string& prefix() const noexcept { return prefix_; }

  template <class Visitor>
  void go_on(const state_reader& state, const Visitor& visit) {
    read_portion portion;
    const auto from = std::exchange(next_, {});
    state.scan(table_, from, [&](std::string_view key, std::string_view value) {
      if (!key.starts_with(prefix_))
        return false;
      if (portion.is_used_up()) {
        next_ = key;
        return false;
      }
      portion.count(value.size());
      visit(key, value);
      return true;
    });
  }

private:
  table_id table_;
  std::string prefix_, next_;
};

class matcher {
public:
  matcher(const pb::ConfigFilter& filter, std::uint64_t ignored)
      : data_id_(pattern_of(filter.data_id(), filter.is_blur(),
                            ignored & ignored_case::data_id)),
        group_(pattern_of(filter.group(), filter.is_blur(),
                          ignored & ignored_case::group)),
        app_name_(pattern_of(filter.app_name(),
                             (ignored & ignored_case::details) != 0,
                             ignored & ignored_case::details)),
        content_(pattern_of(filter.content(), true,
                            ignored & ignored_case::details)),
        types_(filter.types().begin(), filter.types().end()) {
    for (const auto& tag : filter.tags())
      if (auto one = pattern_of(tag, filter.is_blur(),
                                ignored & ignored_case::details))
        tags_.push_back(std::move(*one));
  }

  bool takes(const entry& one) const {
    return fits(data_id_, one.data_id) && fits(group_, one.group)
           && fits(app_name_, one.app_name)
           && (types_.empty() || std::ranges::count(types_, one.type) > 0)
           && (tags_.empty() || takes_a_tag(one.tags));
  }
  bool needs_content() const noexcept { return content_.has_value(); }
  bool takes_content(std::string_view text) const {
    return fits(content_, text);
  }

private:
  using condition = std::optional<search_pattern>;

  static condition pattern_of(std::string_view text, bool has_stars,
                              std::uint64_t case_bit) {
    if (text.empty())
      return std::nullopt;
    return search_pattern(text, has_stars, case_bit != 0);
  }
  static bool fits(const condition& wanted, std::string_view text) {
    return !wanted || wanted->matches(text);
  }
  bool takes_a_tag(std::string_view list) const {
    return !list.empty()
           && any_element(list, ",", [this](std::string_view tag) {
                return std::ranges::any_of(tags_, [tag](const auto& wanted) {
                  return wanted.matches(ascii::trim(tag, " "));
                });
              });
  }

  condition data_id_, group_, app_name_, content_;
  std::vector<std::string> types_;
  std::vector<search_pattern> tags_;
};

/// The results of one search, kept up to date.
struct selection {
  std::string filter;
  matcher wanted;
  std::vector<place> found = {};
  /// The first position that has not been examined yet.
  std::optional<place> next = place{};

  void set(const place& at, bool belongs) {
    if (next && at >= *next)
      return;
    const auto there = std::ranges::lower_bound(found, at);
    const bool is_in = there != found.end() && *there == at;
    if (belongs && !is_in)
      found.insert(there, at);
    else if (!belongs && is_in)
      found.erase(there);
  }
};

/// Sets the total, and calls `add` with each position of the page.
template <class Add>
void fill_page(const question& what, std::size_t total, findings& answer,
               const Add& add) {
  answer.set_total(total);
  for (auto i = what.offset(); i < total && i - what.offset() < what.limit();
       ++i)
    add(i);
}

/// The configs of one namespace.
class space_index {
public:
  explicit space_index(const std::string& space)
      : scan_(table_id::config, key_codec::encode(space)) {}

  bool is_empty() const noexcept { return scan_.is_done() && entries_.empty(); }

  void search(const state_reader& state, const question& what,
              findings& answer) {
    if (!load(state))
      return answer.set_is_unfinished(true);
    auto& chosen = selection_for(what.filter(), what.id());
    select(state, chosen);
    if (chosen.next)
      return answer.set_is_unfinished(true);
    fill_page(what, chosen.found.size(), answer, [&](std::size_t i) {
      answer.add_times_ms(chosen.found[i].first);
      answer.add_ids(chosen.found[i].second);
    });
  }

  /// Returns nullopt if more rows must be read first.
  std::optional<std::uint64_t> count_group(const state_reader& state,
                                           std::string_view group) {
    if (!load(state))
      return std::nullopt;
    const auto found = group_sizes_.find(group);
    return found == group_sizes_.end() ? 0 : found->second;
  }

  void put(std::string_view key, const pb::ConfigRecord& record) {
    auto now = entry_of(key, record);
    // An import may change the creation time.
    if (const auto was = entries_.find(key);
        was != entries_.end() && was->second.at != now.at)
      erase(key);
    const auto [kept, is_new] =
        entries_.insert_or_assign(std::string(key), std::move(now));
    const auto& one = kept->second;
    if (is_new)
      ++group_sizes_[one.group];
    if (is_new && is_ordered_)
      order_.insert(position_of(one.at), &one);
    for (auto& each : selections_)
      each.set(one.at, each.wanted.takes(one)
                           && each.wanted.takes_content(record.content()));
  }

  void erase(std::string_view key) {
    const auto was = entries_.find(key);
    if (was == entries_.end())
      return;
    if (is_ordered_)
      order_.erase(position_of(was->second.at));
    for (auto& each : selections_)
      each.set(was->second.at, false);
    if (--group_sizes_[was->second.group] == 0)
      group_sizes_.erase(was->second.group);
    entries_.erase(was);
  }

private:
  std::vector<const entry*>::iterator position_of(const place& at) {
    return std::ranges::lower_bound(order_, at, {}, &entry::at);
  }

  bool load(const state_reader& state) {
    if (is_ordered_)
      return true;
    scan_.go_on(state, [this](std::string_view key, std::string_view value) {
      put(key, config_table::parse(value));
    });
    if (!scan_.is_done())
      return false;
    order_.reserve(entries_.size());
    for (const auto& each : entries_)
      order_.push_back(&each.second);
    std::ranges::sort(order_, {}, &entry::at);
    is_ordered_ = true;
    return true;
  }

  selection& selection_for(const pb::ConfigFilter& filter,
                           std::uint64_t ignored) {
    auto bytes = std::to_string(ignored) + ':' + to_bytes(filter);
    const auto known =
        std::ranges::find(selections_, bytes, &selection::filter);
    if (known != selections_.end())
      selections_.splice(selections_.begin(), selections_, known);
    else
      selections_.push_front({std::move(bytes), matcher(filter, ignored)});
    if (selections_.size() > selections_max)
      selections_.pop_back();
    return selections_.front();
  }

  void select(const state_reader& state, selection& into) {
    if (!into.next)
      return;
    read_portion portion;
    for (auto at = position_of(*into.next); at != order_.end(); ++at) {
      const auto& one = **at;
      if (portion.is_used_up()) {
        into.next = one.at;
        return;
      }
      if (!into.wanted.takes(one))
        continue;
      if (into.wanted.needs_content()) {
        const auto record = config_table::get(
            state, scan_.prefix() + key_codec::encode(one.group, one.data_id));
        portion.count(record ? record->content().size() : 0);
        if (!record || !into.wanted.takes_content(record->content()))
          continue;
      }
      into.found.push_back(one.at);
    }
    into.next.reset();
  }

  slow_scan scan_;
  text_map<entry> entries_;
  text_map<std::uint64_t> group_sizes_;
  bool is_ordered_ = false;
  std::vector<const entry*> order_;
  /// Most recently used first.
  std::list<selection> selections_;
};

std::uint64_t nid_of(std::string_view key) {
  std::uint64_t inverted = 0;
  if (!key_codec::decode(key.substr(model::config_of_history(key).size()),
                         inverted))
    corrupt("history key does not parse");
  return ~inverted;
}

/// The nids of one config, newest first.
struct history_index {
  slow_scan scan;
  std::deque<std::uint64_t> nids = {};
  std::uint64_t used = 0;

  void erase(std::uint64_t nid) {
    const auto at = std::ranges::lower_bound(nids, nid, std::greater{});
    if (at != nids.end() && *at == nid)
      nids.erase(at);
  }
};

/// The sum of a partition's config counts.
class config_total {
public:
  explicit config_total(const state_reader& state) {
    state.scan(table_id::config_count, {},
               [this](std::string_view space, std::string_view count) {
                 set(space, parse_count(count));
                 return true;
               });
  }

  std::uint64_t value() const noexcept { return total_; }

  void set(std::string_view space, std::uint64_t count) {
    const auto at = counts_.try_emplace(std::string(space)).first;
    total_ += count - std::exchange(at->second, count);
    if (count == 0)
      counts_.erase(at);
  }

private:
  text_map<std::uint64_t> counts_;
  std::uint64_t total_ = 0;
};

/// Reports every write to `Observer`.
template <class Observer>
class observed_writer final : public state_writer {
public:
  observed_writer(state_writer& to, Observer& by) : to_(to), by_(by) {}

  std::optional<std::string> get(table_id table,
                                 std::string_view key) const override {
    return to_.get(table, key);
  }
  void scan(table_id table, std::string_view from,
            const visitor& visit) const override {
    to_.scan(table, from, visit);
  }
  void put(table_id table, std::string_view key,
           std::string_view value) override {
    to_.put(table, key, value);
    by_.note(table, key, value);
  }
  void erase(table_id table, std::string_view key) override {
    to_.erase(table, key);
    by_.note(table, key, std::nullopt);
  }

private:
  state_writer& to_;
  Observer& by_;
};

} // namespace

class finder::memory {
public:
  bool is_empty() const noexcept {
    return spaces_.empty() && histories_.empty() && !total_;
  }

  /// An unset value means that the row was erased.
  void note(table_id table, std::string_view key,
            std::optional<std::string_view> value) {
    if (table == table_id::config) {
      const auto known = spaces_.find(model::parse_config_key(key).space);
      if (known == spaces_.end())
        return;
      if (value)
        known->second.put(key, config_table::parse(*value));
      else
        known->second.erase(key);
    } else if (table == table_id::history) {
      const auto known = histories_.find(model::config_of_history(key));
      if (known == histories_.end())
        return;
      if (value)
        known->second.nids.push_front(nid_of(key));
      else
        known->second.erase(nid_of(key));
    } else if (table == table_id::config_count && total_) {
      total_->set(key, value ? parse_count(*value) : 0);
    }
  }

  void count(const state_reader& state, const pb::QuotaQuery& what,
             pb::QuotaUsage& into) {
    model::quota_domain::query(state, what, into);
    // Reading a namespace must not make all later writes pay for an index.
    if (what.group().empty())
      return;
    if (!total_)
      total_.emplace(state);
    into.set_in_cluster(total_->value());
    if (what.space() != public_namespace)
      return;
    auto& index = spaces_.try_emplace(what.space(), what.space()).first->second;
    const auto in_group = index.count_group(state, what.group());
    into.set_is_unfinished(!in_group);
    into.set_in_group(in_group.value_or(0));
  }

  void search(const state_reader& state, const question& what, findings& into) {
    const auto& space = what.filter().space();
    const auto known = spaces_.try_emplace(space, space).first;
    known->second.search(state, what, into);
    // Do not keep empty indexes, because callers can name any number of
    // namespaces.
    if (known->second.is_empty())
      spaces_.erase(known);
  }

  void list_history(const state_reader& state, const question& what,
                    findings& into) {
    const auto key = model::key_of(what.key());
    const auto [known, is_new] =
        histories_.try_emplace(key, history_index{{table_id::history, key}});
    auto& rows = known->second;
    rows.used = ++uses_;
    if (!rows.scan.is_done())
      rows.scan.go_on(state, [&rows](std::string_view row, std::string_view) {
        rows.nids.push_back(nid_of(row));
      });
    if (rows.scan.is_done())
      fill_page(what, rows.nids.size(), into,
                [&](std::size_t i) { into.add_ids(rows.nids[i]); });
    else
      into.set_is_unfinished(true);
    // A short history is cheap to read again, and must not evict a long one.
    if (is_new && rows.scan.is_done())
      histories_.erase(known);
    else if (histories_.size() > histories_max)
      histories_.erase(std::ranges::min_element(
          histories_, {}, [](const auto& each) { return each.second.used; }));
  }

private:
  text_map<space_index> spaces_;
  text_map<history_index> histories_;
  std::optional<config_total> total_;
  std::uint64_t uses_ = 0;
};

finder::finder() : memory_(std::make_unique<memory>()) {}

finder::~finder() = default;

model::applied finder::apply(const pb::Command& command, partition_id partition,
                             log_index index, state_writer& state) {
  if (memory_->is_empty())
    return model::apply(command, partition, index, state);
  observed_writer<memory> observed(state, *memory_);
  return model::apply(command, partition, index, observed);
}

bool finder::answer(const state_reader& state, const pb::Query& query,
                    pb::Answer& into) {
  constexpr auto quotas = model::quota_domain::number;
  if (const auto wanted = model::unpack<pb::QuotaQuery>(quotas, query)) {
    pb::QuotaUsage usage;
    memory_->count(state, *wanted, usage);
    model::pack(quotas, usage, into);
    return true;
  }
  constexpr auto domain = model::config_admin_domain::number;
  const auto what = model::unpack<question>(domain, query);
  findings found;
  if (what && what->kind() == question::SEARCH)
    memory_->search(state, *what, found);
  else if (what && what->kind() == question::HISTORY)
    memory_->list_history(state, *what, found);
  else
    return model::answer(state, query, into);
  model::pack(domain, found, into);
  return true;
}

} // namespace muster::config
