#include "actors/core/model/apollo/editing.hpp"

#include <algorithm>
#include <map>
#include <optional>
#include <set>
#include <utility>

#include "actors/core/model/apollo/retention.hpp"
#include "actors/core/model/apollo/settings.hpp"

namespace muster::model::apollo {

namespace {

using item_list = std::span<const ap::Item>;
using items_by_key = std::map<std::string_view, const ap::Item*>;

/// Skips comments and blank lines.
items_by_key by_key(item_list all) {
  items_by_key out;
  for (const auto& one : all)
    if (!one.key().empty())
      out[one.key()] = &one;
  return out;
}

bool says_the_same(const ap::Item& a, const ap::Item& b) {
  return a.value() == b.value() && a.type() == b.type()
         && a.comment() == b.comment();
}

/// Adds to `to` the change that turns `was` (null for a new item) into `wanted`
/// at that line.
void note_change(ap::Commit& to, const ap::Item* was, const ap::Item& wanted,
                 std::uint32_t line) {
  if (was != nullptr && was->line() == line && says_the_same(*was, wanted))
    return;
  ap::Item* is = nullptr;
  if (was == nullptr) {
    is = to.add_created();
    is->set_key(wanted.key());
  } else {
    auto& update = *to.add_updated();
    *update.mutable_was() = *was;
    is = update.mutable_is();
    *is = *was;
  }
  is->set_value(wanted.value());
  is->set_type(wanted.type());
  is->set_comment(wanted.comment());
  is->set_line(line);
}

ap::Commit replacement_of(item_list present, item_list wanted) {
  auto keyed = by_key(present);
  const auto last = by_key(wanted);
  std::multimap<std::string_view, const ap::Item*> remarks;
  for (const auto& one : present)
    if (one.key().empty())
      remarks.emplace(one.comment(), &one);
  const auto take = [](auto& from, std::string_view name) -> const ap::Item* {
    const auto at = from.lower_bound(name);
    return at == from.end() || at->first != name ? nullptr
                                                 : from.extract(at).mapped();
  };
  ap::Commit out;
  std::uint32_t line = 0;
  for (const auto& one : wanted) {
    if (one.key().empty())
      note_change(out, take(remarks, one.comment()), one, ++line);
    else if (last.at(one.key()) == &one)
      note_change(out, take(keyed, one.key()), one, ++line);
  }
  for (const auto& [_, gone] : keyed)
    *out.add_deleted() = *gone;
  for (const auto& [_, gone] : remarks)
    *out.add_deleted() = *gone;
  return out;
}

std::int64_t length_in(const ap::Settings& all, const std::string& name,
                       std::int64_t usual) {
  constexpr std::int64_t least = 5;
  const auto limit = number_in(all, name, usual);
  return limit < least ? usual : limit;
}

std::int64_t value_limit(const ap::Settings& all, const ap::Namespace& of) {
  const auto of_app =
      override_in(text_in(all, "appid.value.length.limit.override"),
                  of.place().app())
          .value_or(length_in(all, "item.value.length.limit", 20'000));
  return override_in(text_in(all, "namespace.value.length.limit.override"),
                     std::to_string(of.id()))
      .value_or(of_app);
}

std::optional<ap::Namespace> parent_of(const state_reader& state,
                                       const ap::Namespace& branch) {
  if (branch.parent_cluster().empty())
    return std::nullopt;
  auto place = branch.place();
  place.set_cluster(branch.parent_cluster());
  return namespaces::get(state, key_of(place));
}

/// Checks only changed items, so that lowering a limit does not block edits of
/// other items.
result<void> check_lengths(const state_reader& state, const ap::Settings& all,
                           const ap::Namespace& in, const ap::Commit& change) {
  const auto key_max = length_in(all, "item.key.length.limit", 128);
  auto value_max = value_limit(all, in);
  if (const auto parent = parent_of(state, in))
    value_max = std::max(value_max, value_limit(all, *parent));
  const auto too_long = [&](const ap::Item& one) {
    return std::cmp_greater(utf16_units(one.value()), value_max);
  };
  for (const auto& one : change.created())
    if (std::cmp_greater(utf16_units(one.key()), key_max))
      return refuse("key too long. length limit:" + std::to_string(key_max));
  if (std::ranges::any_of(change.created(), too_long)
      || std::ranges::any_of(change.updated(), [&](const auto& one) {
           return one.was().value() != one.is().value() && too_long(one.is());
         }))
    return refuse("value too long. length limit:" + std::to_string(value_max));
  return {};
}

struct extent {
  std::int64_t lines = 0, keys = 0, bytes = 0;

  void add(const ap::Item& one, std::int64_t times) {
    lines += times;
    keys += one.key().empty() ? 0 : times;
    bytes += times
             * (std::ssize(one.key()) + std::ssize(one.value())
                + std::ssize(one.comment()));
  }
};

/// A namespace that is already too large may still shrink.
result<void> check_extent(const ap::Settings& all, item_list present,
                          const ap::Commit& change) {
  extent was;
  for (const auto& one : present)
    was.add(one, 1);
  auto is = was;
  for (const auto& one : change.created()) {
    if (one.key().size() > item_key_bytes_max)
      return refuse("key too long. No key has more bytes than "
                    + std::to_string(item_key_bytes_max));
    is.add(one, 1);
  }
  for (const auto& one : change.updated()) {
    is.add(one.was(), -1);
    is.add(one.is(), 1);
  }
  for (const auto& one : change.deleted())
    is.add(one, -1);
  const auto keys_max = number_in(all, "item.num.limit", 1'000);
  if (flag_in(all, "item.num.limit.enabled")
      && is.keys > std::max(was.keys, keys_max))
    return refuse("The maximum number of items (" + std::to_string(keys_max)
                  + ") for this namespace has been reached. Current item count "
                    "is "
                  + std::to_string(was.keys) + ".");
  if (is.lines > was.lines && std::cmp_greater(is.lines, namespace_items_max))
    return refuse("a namespace has at most "
                  + std::to_string(namespace_items_max) + " lines");
  if (is.bytes > was.bytes && std::cmp_greater(is.bytes, namespace_bytes_max))
    return refuse("the items of a namespace have at most "
                  + std::to_string(namespace_bytes_max) + " bytes together");
  return {};
}

/// Whether a release would now change the values that clients get.
bool is_modified(const state_reader& state, const ap::Namespace& in) {
  using values = std::map<std::string, std::string>;
  const auto released = [&](const ap::Namespace& of) {
    values out;
    if (const auto release = current_release(state, of))
      for (const auto& one : release->values())
        out[one.key()] = one.value();
    return out;
  };
  const auto parent = in.release() == 0 ? std::nullopt : parent_of(state, in);
  auto next = parent ? released(*parent) : values{};
  for (const auto& one : rows_of<items>(state, encode(in.id())))
    if (!one.key().empty())
      next[one.key()] = one.value();
  return next != released(in);
}

/// Returns the part of the change that the commit records.
ap::Commit write(work& on, std::uint64_t namespace_id, ap::Commit change) {
  ap::Commit told;
  for (auto& one : *change.mutable_deleted()) {
    items::erase(on.state, item_key(namespace_id, one));
    if (!one.key().empty())
      *told.add_deleted() = std::move(one);
  }
  for (auto& one : *change.mutable_updated()) {
    if (!says_the_same(one.was(), one.is()))
      on.stamp(*one.mutable_is()->mutable_stamps());
    items::put(on.state, item_key(namespace_id, one.is()), one.is());
    if (one.was().value() != one.is().value())
      *told.add_updated() = std::move(one);
  }
  for (auto& one : *change.mutable_created()) {
    one.set_id(on.allocate_id("item"));
    on.stamp(*one.mutable_stamps());
    items::put(on.state, item_key(namespace_id, one), one);
    if (!one.key().empty())
      *told.add_created() = std::move(one);
  }
  if (told.ByteSizeLong() > 0) {
    told.set_id(on.allocate_id("commit"));
    on.stamp(*told.mutable_stamps());
    commits::put(on.state, newest_first(namespace_id, told.id()), told);
  }
  return told;
}

result<ap::Commit> apply_commit(work& on, ap::Namespace& in, item_list present,
                                ap::Commit change, edited_by whom) {
  if (change.ByteSizeLong() == 0)
    return change;
  const auto all = whom == edited_by::copying
                       ? ap::Settings{}
                       : settings_of(on.state, in.place().env());
  const bool locks =
      whom == edited_by::person && flag_in(all, "namespace.lock.switch");
  if (locks && !in.locked_by().empty() && in.locked_by() != on.by.user())
    return refuse("namespace:" + in.place().name() + " is modified by "
                  + in.locked_by());
  auto fits = check_extent(all, present, change);
  if (fits && whom != edited_by::copying)
    fits = check_lengths(on.state, all, in, change);
  MUSTER_TRY(fits);
  auto told = write(on, in.id(), std::move(change));
  if (told.id() != 0)
    retention::commit_added(on, in, told.id());
  if (locks) {
    in.set_locked_by(is_modified(on.state, in) ? on.by.user() : std::string());
    put(on, in);
  }
  return told;
}

} // namespace

std::size_t utf16_units(std::string_view text) noexcept {
  std::size_t units = 0;
  for (const auto c : text) {
    const auto byte = static_cast<unsigned char>(c);
    units += (byte & 0xC0U) != 0x80U ? 1U : 0U;
    units += byte >= 0xF0U ? 1U : 0U;
  }
  return units;
}

ap::Commit difference_of(item_list present, item_list wanted,
                         std::span<const std::string> erased) {
  const auto last = by_key(wanted);
  const std::set<std::string_view> gone(erased.begin(), erased.end());
  std::set<std::string_view> remarks;
  items_by_key known;
  ap::Commit out;
  std::uint32_t line = 0;
  for (const auto& one : present) {
    line = std::max(line, one.line());
    if (one.key().empty())
      remarks.insert(one.comment());
    else if (last.contains(one.key()))
      known[one.key()] = &one;
    else if (gone.contains(one.key()))
      *out.add_deleted() = one;
  }
  for (const auto& one : wanted) {
    if (one.key().empty() ? remarks.contains(one.comment())
                          : last.at(one.key()) != &one)
      continue;
    if (const auto was = known.find(one.key()); was != known.end())
      note_change(out, was->second, one, was->second->line());
    else
      note_change(out, nullptr, one, ++line);
  }
  return out;
}

result<ap::Commit> set_items(work& on, ap::Namespace& in, item_list wanted,
                             edited_by editor) {
  const auto present = items_of(on.state, in.id());
  return apply_commit(on, in, present, replacement_of(present, wanted), editor);
}

result<ap::Commit> change_items(work& on, ap::Namespace& in, item_list wanted,
                                std::span<const std::string> erased,
                                edited_by editor) {
  const auto present = rows_of<items>(on.state, encode(in.id()));
  return apply_commit(on, in, present, difference_of(present, wanted, erased),
                      editor);
}

} // namespace muster::model::apollo
