#include "protocols/apis/consul/v1/base/blocking.hpp"

#include <algorithm>

#include "actors/core/base/text.hpp"
#include "actors/core/catalog/stamps.hpp"
#include "actors/core/model/cluster/skipped_indexes.hpp"
#include "protocols/apis/consul/v1/base/values.hpp"
#include "protocols/base/text/words.hpp"

namespace muster::consul::v1 {

namespace {

using namespace std::chrono_literals;
using catalog::digits_of;
using catalog::is_long_stamp;
using catalog::is_stamp;

constexpr milliseconds wait_default = 5min, wait_max = 10min;
/// A client with a greater index may have seen a change that is on its way.
constexpr milliseconds catching_up = 1s;

std::size_t sum_of(const reply& one) {
  return one.ends_wait == wait_end::other_body
             ? std::hash<std::string>{}(one.body)
             : 0;
}

milliseconds duration_param(const call& c, std::string_view parameter,
                            const std::string& fault) {
  const auto span = read_duration(c.get(parameter));
  if (!span)
    refuse(400, fault);
  return std::chrono::ceil<milliseconds>(*span);
}

void check_cache_control(std::string_view header) {
  const auto text = groups::lower(header);
  for (const std::string_view name : {"max-age=", "stale-if-error="})
    if (const auto at = text.find(name); at != text.npos) {
      const auto rest = std::string_view(text).substr(at + name.size());
      if (!parse_number<double>(common::trim(rest.substr(0, rest.find(',')))))
        refuse(400, "Invalid Cache-Control header.");
    }
}

/// Lua sends a long stamp back as `1.7994356171234e+15`. Such a client repeats
/// its query until it gets a new index.
bool is_rounded_long_stamp(std::string_view text) {
  return text.ends_with("e+15") && parse_number<double>(text);
}

/// Whether the index is beyond the log, or among those that a restore or a
/// recovery has skipped. Some clients add 1 to it, as they would for etcd.
bool is_foreign_index(std::uint64_t known, std::uint64_t current,
                      std::uint64_t newest_issued) {
  return newest_issued != 0 && !is_stamp(known) && known > current + 1
         && (known > newest_issued + 1
             || known + model::skipped_indexes / 2 < newest_issued);
}

} // namespace

query_options read_query_options(const call& c,
                                 std::string_view cache_control) {
  query_options out;
  if (const auto text = c.get("max_stale"); !text.empty())
    out.stale_max = duration_param(c, "max_stale",
                                   "Invalid max_stale value " + quote(text));
  out.is_stale = c.has("stale") || out.stale_max > 0ms;
  out.is_consistent = c.has("consistent");
  if (out.is_consistent && (out.is_stale || c.has("cached")))
    refuse(400, std::string("Cannot specify ?")
                    + (out.is_stale ? "stale" : "cached")
                    + " with ?consistent, conflicting semantics.");
  check_cache_control(cache_control);
  if (!c.get("wait").empty())
    out.wait = duration_param(c, "wait", "Invalid wait time");
  out.wait = out.wait > 0ms ? std::min(out.wait, wait_max) : wait_default;
  if (const auto text = c.get("index"); !text.empty()) {
    const auto index = parse_number<std::uint64_t>(text);
    if (!index && !is_rounded_long_stamp(text))
      refuse(400, "Invalid index");
    out.index = index.value_or(0);
  }
  return out;
}

blocking_query::blocking_query(std::uint64_t known, const reply& first,
                               steady_time now, std::uint64_t newest_issued)
    : known_(known),
      is_foreign_(is_foreign_index(known, first.index, newest_issued)),
      first_index_(comparable(first.index)), first_body_(sum_of(first)),
      began_(now) {}

std::uint64_t blocking_query::comparable(std::uint64_t index) const {
  return is_long_stamp(known_) && is_stamp(index) && !is_long_stamp(index)
             ? catalog::as_long_stamp(index)
             : index;
}

bool blocking_query::should_return(const reply& found, steady_time now) const {
  if (found.ends_wait == wait_end::not_yet)
    return false;
  if (found.ends_wait == wait_end::at_once || found.index == 0 || known_ == 0
      || (found.status != 200 && found.status != 404))
    return true;
  const auto differs = [this](std::uint64_t index) {
    return index > known_ || (is_foreign_ && index != known_)
           || (is_stamp(known_) && digits_of(index) != digits_of(known_));
  };
  const auto current = comparable(found.index);
  if (!differs(current))
    return false;
  if (!differs(first_index_))
    return found.ends_wait != wait_end::other_body
           || sum_of(found) != first_body_;
  return current > known_ || now >= began_ + catching_up;
}

std::optional<steady_time>
blocking_query::returns_at(const reply& found) const {
  const auto then = began_ + catching_up;
  return should_return(found, then) ? std::optional(then) : std::nullopt;
}

std::uint64_t blocking_query::index_to_report(const reply& found) const {
  const auto current = comparable(found.index);
  if (!is_stamp(known_) || current == 0 || current >= known_)
    return current;
  return digits_of(current) == digits_of(known_)
             ? known_
             : catalog::stamp_after(known_, 0, digits_of(current));
}

} // namespace muster::consul::v1
