#include "protocols/apis/apollo/items/texts.hpp"

#include <algorithm>
#include <map>
#include <set>
#include <utility>

#include "actors/core/base/text.hpp"
#include "actors/core/model/apollo/editing.hpp"
#include "protocols/base/formats/syntax.hpp"
#include "protocols/base/text/words.hpp"
#include "protocols/frontend/store/validation.hpp"

namespace muster::apollo::itemwork {

namespace {

using common::json_kind;
using model::apollo::namespace_items_max;
using model::apollo::refuse;
using pb::apollo::Item;

std::unexpected<error> too_many_lines() {
  return refuse("a namespace has at most " + std::to_string(namespace_items_max)
                + " lines");
}

std::string with_newlines(std::string_view value) {
  std::string out;
  for (auto at = value.find("\\n"); at != std::string_view::npos;
       at = value.find("\\n")) {
    out.append(value.substr(0, at)).push_back('\n');
    value.remove_prefix(at + 2);
  }
  return out.append(value);
}

/// As in Apollo, keys that differ only in case are repeats. Stored ones are
/// not: the item API accepts them, and their namespace must remain editable as
/// text.
result<void> check_repeats(const item_list& items, const item_list& stored) {
  constexpr std::size_t named_max = 20;
  std::set<std::string_view> unused;
  for (const auto& one : stored)
    unused.insert(one.key());
  // For each lowercase key, whether all its spellings so far are stored.
  std::map<std::string, bool> seen;
  std::set<std::string> repeated;
  for (const auto& one : items) {
    if (one.key().empty())
      continue;
    const bool is_stored = unused.erase(one.key()) > 0;
    const auto [entry, is_first] =
        seen.try_emplace(model::apollo::lower(one.key()), is_stored);
    if (!is_first && !(entry->second && is_stored)
        && repeated.size() < named_max)
      repeated.insert(entry->first);
  }
  std::string list;
  for (const auto& key : repeated)
    list.append(list.empty() ? "" : ", ").append(key);
  if (!list.empty())
    return refuse("Config text has repeated keys: [" + list
                  + "], please check your input.");
  return {};
}

result<item_list> lines_of(std::string_view text) {
  item_list out;
  text = text.substr(0, text.find_last_not_of(" \t\r\n") + 1);
  // Between lines that end with LF, a CR is part of a value, as in Apollo. So
  // is one before an escaped LF, which is how a value with CR LF is shown.
  const char line_end =
      text.contains('\n') || text.contains("\r\\n") ? '\n' : '\r';
  for (std::size_t from = 0; from < text.size();) {
    const auto to = std::min(text.find(line_end, from), text.size());
    const auto line = common::trim(text.substr(from, to - from));
    from = to + 1;
    auto& item = *out.Add();
    if (std::cmp_greater(out.size(), namespace_items_max))
      return too_many_lines();
    if (line.empty() || line.front() == '#' || line.front() == '!') {
      item.set_comment(std::string(line));
      continue;
    }
    const auto sign = line.find('=');
    if (sign == 0 || sign == std::string_view::npos)
      return refuse("line:" + std::to_string(out.size())
                    + (sign == 0 ? " has no key before '='"
                                 : " key value must separate by '='"));
    item.set_key(std::string(common::trim(line.substr(0, sign))));
    item.set_value(with_newlines(common::trim(line.substr(sign + 1))));
  }
  return out;
}

} // namespace

bool has_syntax(std::string_view format, const Item& item) {
  return item.key() == model::apollo::content_key && format != "properties"
         && format != "txt";
}

result<void> check_contents(std::string_view format, const item_list& items,
                            bool has_masks) {
  const auto syntax = common::syntax_named(format);
  for (const auto& one : items) {
    if (!syntax || !has_syntax(format, one) || common::blank(one.value()))
      continue;
    if (const auto fault =
            frontend::syntax_fault_in(*syntax, one.value(), has_masks))
      return refuse("invalid " + std::string(format)
                    + " content: " + fault->text());
  }
  return {};
}

result<item_list> items_of_text(std::string_view format, std::string_view text,
                                const item_list& stored, bool has_masks) {
  text = common::without_byte_order_mark(text);
  result<item_list> out;
  if (format == "properties") {
    out = lines_of(text);
    MUSTER_TRY(out);
  } else {
    auto& content = *out->Add();
    content.set_key(model::apollo::content_key);
    content.set_value(std::string(text));
  }
  auto good = check_repeats(*out, stored);
  if (good)
    good = check_contents(format, *out, has_masks);
  MUSTER_TRY(good);
  return out;
}

result<Item> item_of(const common::json_value& object) {
  if (!object.is(json_kind::object))
    return refuse("item payload can not be empty and must be an object");
  for (const std::string name : {"key", "value", "comment", "type"})
    if (const auto* one = object.find(name); one && one->is_structure())
      return refuse(name + " must be a string");
  Item out;
  if (const auto key = object["key"].text(); !common::blank(key))
    out.set_key(std::string(key));
  if (!out.key().empty() && object["value"].is(json_kind::null))
    return refuse("value should not be null");
  out.set_value(std::string(object["value"].text()));
  out.set_comment(std::string(object["comment"].text()));
  if (const auto written = object["type"].text(); !written.empty()) {
    const auto type = parse_number<std::uint32_t>(written);
    if (!type || *type > 3)
      return refuse("type is invalid. type should be in [0, 3]. ");
    out.set_type(*type);
  }
  out.set_line(
      parse_number<std::uint32_t>(object["lineNum"].text()).value_or(0));
  return out;
}

result<item_list> items_of_list(const common::json_value& array) {
  if (!array.is(json_kind::array))
    return refuse("the items must be a JSON array");
  if (array.items().size() > namespace_items_max)
    return too_many_lines();
  item_list out;
  std::set<std::string> keys;
  for (const auto& object : array.items()) {
    auto one = item_of(object);
    const auto refused = [&](const std::string& cause) {
      return refuse("item " + std::to_string(out.size() + 1) + ": " + cause);
    };
    if (!one)
      return refused(one.error().message);
    if (one->key().empty() && !one->value().empty())
      return refused("it has a value, but no key");
    if (!one->key().empty() && !keys.insert(one->key()).second)
      return refused("the key " + one->key() + " appears twice");
    out.Add(std::move(*one));
  }
  if (std::ranges::all_of(out, [](const Item& one) { return one.line() > 0; }))
    std::stable_sort(
        out.pointer_begin(), out.pointer_end(),
        [](const Item* a, const Item* b) { return a->line() < b->line(); });
  return out;
}

} // namespace muster::apollo::itemwork
