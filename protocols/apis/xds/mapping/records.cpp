#include "protocols/apis/xds/mapping/records.hpp"

#include <algorithm>
#include <array>
#include <set>
#include <utility>

#include "actors/core/base/percent.hpp"
#include "actors/core/base/split.hpp"
#include "actors/core/base/text.hpp"
#include "protocols/apis/xds/rules/names.hpp"

namespace muster::xds {

namespace {
namespace records {

using stored_map = std::map<record_key, stored_record>;

constexpr std::size_t writes_max = 2'000;
constexpr std::size_t write_bytes_max = std::size_t{512} << 10U;
/// What a version counts beyond its text, so that empty ones have a limit too.
constexpr std::size_t version_overhead = 512;

/// These words are part of the disk format.
constexpr std::array<std::pair<std::optional<version_use>, std::string_view>, 3>
    prefixes{{{std::nullopt, "age"},
              {version_use::last_valid, "valid"},
              {version_use::last_routable, "routable"}}};

/// Collects the writes of one plan, within the limits.
class writer {
public:
  explicit writer(const stored_map& stored) : stored_(stored) {
    for (const auto& [key, record] : stored)
      used(key) += cost(key, record.body);
  }

  void put(const record_key& key, record_body body) {
    if (is_full())
      return;
    const auto was = stored_.find(key);
    const bool exists = was != stored_.end();
    const auto after = used(key) + cost(key, body)
                       - (exists ? cost(key, was->second.body) : 0);
    if (after > (key.use ? stored_version_bytes_max : stored_ages_max)) {
      if (std::ranges::count(made.full_namespaces, key.space) == 0)
        made.full_namespaces.push_back(key.space);
      return;
    }
    used(key) = after;
    bytes_ += key.name.size() + body.text.size();
    made.writes.push_back(
        {key, exists ? was->second.index : 0,
         std::to_string(body.number).append("\n").append(body.text)});
  }

  void remove(const record_key& key) {
    if (!is_full())
      made.writes.push_back({key, stored_.at(key).index, std::nullopt});
  }

  record_planner::plan made;

private:
  static std::size_t cost(const record_key& key, const record_body& body) {
    return key.use ? version_overhead + body.text.size() : 1;
  }
  std::size_t& used(const record_key& key) {
    return used_[{key.use.has_value(), key.space}];
  }
  bool is_full() const {
    return made.writes.size() >= writes_max || bytes_ >= write_bytes_max;
  }

  const stored_map& stored_;
  std::map<std::pair<bool, std::string>, std::size_t> used_;
  std::size_t bytes_ = 0;
};

/// The groups of services among which age decides who gets a host.
std::vector<std::vector<const service_resources*>>
rivals_in(const registry_snapshot& now) {
  std::vector<std::vector<const service_resources*>> out;
  const auto add = [&](const std::string& name) {
    if (const auto found = now.services.find(name); found != now.services.end())
      out.back().push_back(found->second.get());
  };
  for (const auto& [name, others] : now.namesakes) {
    out.emplace_back();
    add(name);
    std::ranges::for_each(others, add);
  }
  for (const auto& [space, rules] : now.rules)
    for (const auto& group : rules->rivals()) {
      out.emplace_back();
      for (const auto& key : group)
        add(canonical_name(key));
    }
  return out;
}

void add_ages(const registry_snapshot& now, const stored_map& stored,
              std::set<record_key>& needed, writer& to) {
  std::set<std::pair<std::uint64_t, record_key>> missing;
  for (const auto& group : rivals_in(now)) {
    // A node that has just started sees a tie, where others may know better.
    const bool is_tie = std::ranges::all_of(group, [&](const auto* one) {
      return one->since == group.front()->since;
    });
    for (const auto* one : group) {
      const auto key = age_key(one->key);
      needed.insert(key);
      if (!is_tie && !stored.contains(key))
        missing.emplace(one->since, key);
    }
  }
  std::uint64_t age = 0;
  for (const auto& [key, record] : stored)
    age = key.use ? age : std::max(age, record.body.number);
  std::optional<std::uint64_t> previous;
  for (const auto& [since, key] : missing) {
    if (std::exchange(previous, since) != since)
      ++age;
    to.put(key, {age, {}});
  }
}

void add_versions(const registry_snapshot& now, const stored_map& stored,
                  std::set<record_key>& needed, writer& to) {
  for (const auto& [space, rules] : now.rules)
    for (const auto& [name, version] : rules->needed_versions()) {
      const record_key key{name.first, std::string(space), name.second};
      needed.insert(key);
      if (const auto was = stored.find(key);
          was == stored.end() || was->second.body.number < version->revision)
        to.put(key, {version->revision, version->text});
    }
}

} // namespace records
} // namespace

record_key age_key(const service_key& service) {
  return {std::nullopt, service.space, canonical_name(service)};
}

std::string document_name(const record_key& key) {
  std::string out;
  for (const auto& [use, prefix] : records::prefixes)
    if (use == key.use)
      out = prefix;
  return out + '/' + percent_encode(key.space) + '/' + percent_encode(key.name);
}

std::optional<record_key> parse_document_name(std::string_view name) {
  const auto first = take_until(name, '/');
  const auto space = take_until(name, '/');
  for (const auto& [use, prefix] : records::prefixes)
    if (first == prefix)
      return record_key{use, percent_decode(space), percent_decode(name)};
  return std::nullopt;
}

record_body parse_record(std::string_view body) {
  const auto number = parse_number<std::uint64_t>(take_until(body, '\n'));
  return {number.value_or(0), body};
}

record_planner::plan
record_planner::next(const registry_snapshot& now,
                     const std::map<record_key, stored_record>& stored,
                     steady_time at) {
  records::writer out(stored);
  std::set<record_key> needed;
  records::add_versions(now, stored, needed, out);
  records::add_ages(now, stored, needed, out);
  std::erase_if(unused_since_, [&](const auto& each) {
    return needed.contains(each.first) || !stored.contains(each.first);
  });
  for (const auto& [key, record] : stored) {
    if (needed.contains(key))
      continue;
    const auto due = unused_since_.try_emplace(key, at).first->second
                     + (key.use ? unused_version_kept : unused_age_kept);
    if (due <= at)
      out.remove(key);
    else
      out.made.next_removal =
          std::min(out.made.next_removal.value_or(due), due);
  }
  return std::move(out.made);
}

} // namespace muster::xds
