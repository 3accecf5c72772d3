#include "protocols/apis/consul/v1/base/blocking.hpp"

#include <algorithm>

#include "actors/core/base/text.hpp"
#include "actors/core/catalog/stamps.hpp"
#include "protocols/apis/consul/v1/base/values.hpp"
#include "protocols/base/text/words.hpp"

namespace muster::consul::v1 {

namespace {

using namespace std::chrono_literals;
using catalog::digits_of;
using catalog::is_stamp;

constexpr milliseconds wait_default = 5min, wait_max = 10min;
/// A client with a greater stamp may have seen a change that is on its way.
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
    if (!index)
      refuse(400, "Invalid index");
    out.index = *index;
  }
  return out;
}

blocking_query::blocking_query(std::uint64_t known, const reply& first,
                               steady_time now)
    : known_(known), first_index_(first.index), first_body_(sum_of(first)),
      began_(now) {}

bool blocking_query::should_return(const reply& found, steady_time now) const {
  if (found.ends_wait == wait_end::not_yet)
    return false;
  if (found.ends_wait == wait_end::at_once || found.index == 0 || known_ == 0
      || (found.status != 200 && found.status != 404))
    return true;
  const auto differs = [this](std::uint64_t index) {
    return index > known_
           || (is_stamp(known_) && digits_of(index) != digits_of(known_));
  };
  if (!differs(found.index))
    return false;
  if (!differs(first_index_))
    return found.ends_wait != wait_end::other_body
           || sum_of(found) != first_body_;
  return found.index > known_ || now >= began_ + catching_up;
}

std::optional<steady_time>
blocking_query::returns_at(const reply& found) const {
  const auto then = began_ + catching_up;
  return should_return(found, then) ? std::optional(then) : std::nullopt;
}

std::uint64_t blocking_query::index_to_report(const reply& found) const {
  if (!is_stamp(known_) || found.index == 0 || found.index >= known_)
    return found.index;
  return digits_of(found.index) == digits_of(known_)
             ? known_
             : catalog::stamp_after(known_, 0, digits_of(found.index));
}

} // namespace muster::consul::v1
