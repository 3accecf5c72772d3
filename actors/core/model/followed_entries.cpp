#include "actors/core/model/followed_entries.hpp"

#include "actors/core/base/utf8.hpp"
#include "actors/core/model/table.hpp"

namespace muster::model {

namespace {
namespace following {

/// It has one row, so that a cluster without such a bridge pays one read.
constexpr table_id ranges_table{237};
constexpr std::string_view ranges_key = "ranges";

std::string refusal(const followed_range& range, const std::string& subject,
                    const char* system, std::string_view scope) {
  return to_utf8(subject + " is a read-only copy from " + system
                 + ": change it there, or run `musterctl bridge cutover "
                 + range.bridge + ' ' + std::string(scope) + '`');
}

} // namespace following
} // namespace

bool has_followed_ranges(const state_reader& state) {
  return state.get(following::ranges_table, following::ranges_key).has_value();
}

void set_followed_ranges(state_writer& state,
                         const std::vector<followed_range>& ranges) {
  std::string row;
  for (const auto& range : ranges)
    row += key_codec::encode(static_cast<std::uint64_t>(range.kind),
                             range.prefix, range.bases, range.bridge);
  if (row.empty())
    state.erase(following::ranges_table, following::ranges_key);
  else
    state.put(following::ranges_table, following::ranges_key, row);
}

followed_entries::followed_entries(const state_reader& state) : state_(state) {
  const auto row =
      state.get(following::ranges_table, following::ranges_key).value_or("");
  for (std::string_view rest = row; !rest.empty();) {
    auto& range = ranges_.emplace_back();
    std::uint64_t kind = 0;
    if (!key_codec::take(rest, kind) || !key_codec::take(rest, range.prefix)
        || !key_codec::take(rest, range.bases)
        || !key_codec::take(rest, range.bridge))
      corrupt("the ranges of the bridges do not parse");
    range.kind = static_cast<followed_kind>(kind);
  }
}

std::optional<std::string>
followed_entries::refusal_of_key(std::string_view key) const {
  const followed_range* closest = nullptr;
  for (const auto& range : ranges_)
    if (range.kind == followed_kind::key && key.starts_with(range.prefix)
        && (closest == nullptr || range.prefix.size() > closest->prefix.size()))
      closest = &range;
  if (closest == nullptr || closest->bridge.empty()
      || !state_.get(bridge_base_table, closest->bases + std::string(key)))
    return std::nullopt;
  const auto folder = key.substr(0, key.rfind('/') + 1);
  return following::refusal(*closest, "the key " + std::string(key), "Consul",
                            folder.size() > closest->prefix.size() ? folder
                                                                   : key);
}

std::optional<std::string>
followed_entries::refusal_of_release(std::string_view env,
                                     std::string_view key) const {
  for (const auto& range : ranges_)
    if (range.kind == followed_kind::release && range.prefix == env
        && !range.bridge.empty()
        && state_.get(bridge_base_table, range.bases + std::string(key)))
      return following::refusal(range, "the namespace " + std::string(key),
                                "Apollo", env);
  return std::nullopt;
}

} // namespace muster::model
