#include "protocols/base/validation/dotted_keys.hpp"

#include <algorithm>
#include <cmath>
#include <cstddef>
#include <cstdint>
#include <functional>
#include <map>
#include <set>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "actors/core/base/ascii.hpp"
#include "actors/core/base/split.hpp"
#include "actors/core/base/text.hpp"
#include "protocols/base/formats/syntax.hpp"
#include "protocols/base/http/params.hpp"

namespace muster::validation {

namespace {
namespace nesting {

namespace json = boost::json;
using schema_set = std::set<const json::value*>;

/// Recursive schemas can combine in many ways. Beyond this, keys stay whole.
constexpr std::size_t schema_steps_max = 1'000'000;

/// What the subschemas that can apply to one value say about it.
struct expectation {
  std::map<std::string_view, schema_set> members;
  schema_set other_members, items;
  std::set<std::string_view> types;

  bool is_nested() const {
    return !members.empty() || !other_members.empty() || !items.empty();
  }
};

/// Calls `take` with the value, or with each item of an array.
template <class Take>
void for_each_in(const json::value& value, const Take& take) {
  if (const auto* items = value.if_array())
    std::ranges::for_each(*items, take);
  else
    take(value);
}

/// Spring also splits a list at commas.
void convert(json::value& value, const std::set<std::string_view>& types) {
  const auto written = std::string(value.get_string().subview());
  const auto word = ascii::lower(ascii::trim(written));
  const auto digits =
      std::string_view(word).substr(word.starts_with('+') ? 1 : 0);
  const auto integer = parse_number<std::int64_t>(digits);
  const auto real = parse_number<double>(digits);
  const bool is_true =
      word == "true" || word == "on" || word == "yes" || word == "1";
  const bool is_false =
      word == "false" || word == "off" || word == "no" || word == "0";
  if (types.contains("integer") && integer) {
    value = *integer;
  } else if (types.contains("number") && real && std::isfinite(*real)) {
    value = *real;
  } else if (types.contains("boolean") && (is_true || is_false)) {
    value = is_true;
  } else if (types.contains("array") && !types.contains("string")) {
    auto& items = value.emplace_array();
    for (const auto item : split_trimmed(written, ","))
      items.emplace_back(item);
  }
}

class nester {
public:
  nester(const json::value& schema, bool converts_strings)
      : schema_(schema), converts_strings_(converts_strings) {}

  // NOLINTNEXTLINE(misc-no-recursion)
  void nest(json::value& value, const expectation& expected,
            std::size_t depth) {
    if (depth > common::nesting_max)
      return;
    if (value.is_string() && converts_strings_)
      convert(value, expected.types);
    if (value.is_object() && !expected.items.empty())
      collect_items(value);
    if (auto* items = value.if_array())
      for (auto& item : *items)
        nest(item, expectation_of(expected.items), depth + 1);
    if (!value.is_object() || !expected.is_nested())
      return;
    split_keys(value.get_object(), expected);
    for (auto& member : value.get_object()) {
      const auto named = expected.members.find(member.key());
      nest(member.value(),
           expectation_of(named == expected.members.end()
                              ? expected.other_members
                              : named->second),
           depth + 1);
    }
  }

  /// `schemas` must outlive the object.
  const expectation& expectation_of(const schema_set& schemas) {
    auto& known = by_address_[&schemas];
    if (known != nullptr)
      return *known;
    const auto [found, is_new] = expectations_.try_emplace(schemas);
    known = &found->second;
    schema_set seen;
    for (std::vector open(schemas.begin(), schemas.end());
         is_new && !open.empty() && ++steps_ < schema_steps_max;) {
      const auto* schema = open.back();
      open.pop_back();
      if (schema->is_object() && seen.insert(schema).second)
        for (const auto& keyword : schema->get_object())
          read(keyword.key(), keyword.value(), found->second, open);
    }
    return *known;
  }

  bool has_nested = false;
  const char* problem = nullptr;

private:
  /// Adds the subschemas for the same value to `open`.
  void read(std::string_view keyword, const json::value& rule,
            expectation& into, std::vector<const json::value*>& open) {
    if (keyword == "properties" && rule.is_object()) {
      steps_ += rule.get_object().size();
      for (const auto& member : rule.get_object())
        into.members[member.key()].insert(&member.value());
    } else if (keyword == "additionalProperties" && rule.is_object()) {
      into.other_members.insert(&rule);
    } else if (keyword == "items") {
      for_each_in(rule, [&](const auto& item) { into.items.insert(&item); });
    } else if (keyword == "type") {
      for_each_in(rule, [&](const json::value& name) {
        if (name.is_string())
          into.types.insert(name.get_string().subview());
      });
    } else if (keyword == "$ref" && rule.is_string()) {
      json::error_code failure;
      const auto pointer = common::path_decode(rule.get_string().subview());
      if (const auto* found = schema_.find_pointer(pointer.substr(1), failure))
        open.push_back(found);
    } else if (keyword == "allOf" || keyword == "anyOf" || keyword == "oneOf"
               || keyword == "then" || keyword == "else") {
      for_each_in(rule, [&](const auto& part) { open.push_back(&part); });
    }
  }

  /// Returns the size of the key's first level, or 0 to keep the key whole.
  std::size_t parent_size(std::string_view key, const expectation& expected) {
    if (expected.members.contains(key))
      return 0;
    auto end = key.find_last_of(".[");
    for (; end != key.npos && end != 0; end = key.find_last_of(".[", end - 1))
      if (const auto named = expected.members.find(key.substr(0, end));
          named != expected.members.end())
        return expectation_of(named->second).is_nested() ? end : 0;
    end = key.find_first_of(".[");
    return end != key.npos && expectation_of(expected.other_members).is_nested()
               ? end
               : 0;
  }

  /// `rest` starts with a dot or a bracket. Returns false if the parent has a
  /// value of its own.
  bool move_below(json::value& parent, std::string_view rest,
                  json::value& value) {
    rest.remove_prefix(rest.starts_with('.') ? 1 : 0);
    if (parent.is_null())
      parent.emplace_object();
    if (!parent.is_object())
      return false;
    if (const auto* nested = parent.get_object().if_contains(rest);
        nested != nullptr && !(nested->is_object() && value.is_object()))
      problem =
          "a key is written both with dots and nested, and Spring ignores "
          "one of its values";
    parent.get_object()[rest] = std::move(value);
    return has_nested = true;
  }

  void split_keys(json::object& members, const expectation& expected) {
    json::object out;
    std::vector<std::pair<json::key_value_pair*, std::size_t>> dotted;
    for (auto& member : members)
      if (const auto size = parent_size(member.key(), expected); size != 0)
        dotted.emplace_back(&member, size);
      else
        out[member.key()] = std::move(member.value());
    for (const auto& [member, size] : dotted)
      if (const std::string_view key = member->key(); !move_below(
              out[key.substr(0, size)], key.substr(size), member->value()))
        out[key] = std::move(member->value());
    members = std::move(out);
  }

  /// Turns an object with keys such as `[0].name` into a list.
  void collect_items(json::value& value) {
    const auto index_in = [](std::string_view key) {
      return parse_number<std::uint32_t>(key.starts_with('[')
                                                 && key.contains(']')
                                             ? key.substr(1, key.find(']') - 1)
                                             : std::string_view());
    };
    auto& members = value.get_object();
    if (members.empty() || !std::ranges::all_of(members, [&](const auto& item) {
          return index_in(item.key()).has_value();
        }))
      return;
    std::map<std::uint32_t, json::value> by_index;
    for (auto& member : members) {
      const std::string_view key = member.key();
      auto& item = by_index[*index_in(key)];
      if (const auto rest = key.substr(key.find(']') + 1); rest.empty())
        item = std::move(member.value());
      else
        move_below(item, rest, member.value());
    }
    if (by_index.rbegin()->first >= by_index.size())
      problem = "the indexes of a list have a gap, which Spring cannot bind";
    auto& items = value.emplace_array();
    for (auto& [index, item] : by_index)
      items.push_back(std::move(item));
  }

  const json::value& schema_;
  bool converts_strings_;
  std::map<schema_set, expectation> expectations_;
  std::map<const schema_set*, const expectation*> by_address_;
  std::size_t steps_ = 0;
};

} // namespace nesting
} // namespace

result<bool> nest_dotted_keys(const boost::json::value& schema,
                              std::span<boost::json::value> documents,
                              bool converts_strings) {
  const nesting::schema_set whole{&schema};
  nesting::nester reader(schema, converts_strings);
  for (auto& document : documents)
    reader.nest(document, reader.expectation_of(whole), 0);
  if (reader.problem != nullptr)
    return fail(errc::invalid_argument, reader.problem);
  return reader.has_nested;
}

} // namespace muster::validation
