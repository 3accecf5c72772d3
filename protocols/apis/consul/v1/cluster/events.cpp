// User events. The newest ones are kept, and they are the same on all nodes.
#include <algorithm>
#include <charconv>
#include <map>

#include <re2/re2.h>

#include "actors/core/base/base64.hpp"
#include "protocols/apis/consul/v1/base/documents.hpp"
#include "protocols/apis/consul/v1/base/endpoint.hpp"
#include "protocols/apis/consul/v1/cluster/servers.hpp"
#include "protocols/base/filter/expression.hpp"

namespace muster::consul::v1 {

namespace {
namespace event_api {

constexpr std::string_view events = "event";
constexpr std::size_t kept_max = 256;
constexpr std::size_t event_bytes_max = 512;

std::string pattern(const call& c, const std::string& of) {
  std::string text(c.get(of));
  if (text.size() > event_bytes_max)
    refuse(500, "Invalid " + of + " filter: longer than 512 bytes");
  const RE2 read(text, RE2::Quiet);
  if (!read.ok() || read.ProgramSize() > filter::pattern_size_max)
    refuse(500, "Invalid " + of + " filter: error parsing regexp: "
                    + (read.ok() ? "expression too large" : read.error()));
  return text;
}

/// Events are ordered by their position in the log.
std::vector<const catalog::document*> oldest_first(const call& c) {
  auto all = c.stored->documents_of(events);
  std::ranges::sort(all, {},
                    [](const auto* one) { return one->record.create_index(); });
  return all;
}

reply fire(call& c) {
  const auto name = c.named("Missing name");
  if (!c.may(action::write, kind::event, name))
    refuse(403, "Permission denied");
  if (!c.get("tag").empty() && c.get("service").empty())
    refuse(500, "Cannot provide tag filter without service filter");
  if (name.size() + c.body.size() > event_bytes_max)
    refuse(500, "error broadcasting event: user event exceeds configured limit "
                "of 512 bytes before encoding");
  const auto id = generate_uuid();
  const json::object event{
      {"ID", id},
      {"Name", name},
      {"Payload", c.body.empty() ? json::value()
                                 : json::string(encode(base64::plain, c.body))},
      {"NodeFilter", pattern(c, "node")},
      {"ServiceFilter", pattern(c, "service")},
      {"TagFilter", pattern(c, "tag")},
      {"Version", 1},
      {"LTime", 0}};
  edit added(c);
  added.put(events, id, event);
  const auto all = oldest_first(c);
  for (std::size_t at = 0; at + kept_max <= all.size(); ++at)
    added.erase(events, all[at]->own_name());
  return after(added.take(), answer(event));
}

bool reaches(const call& c, const json::object& event,
             const std::string& host) {
  std::map<std::string_view, RE2> compiled;
  const auto fits = [&](std::string_view by, const std::string& text) {
    const auto wanted = string_at(event, by);
    return wanted.empty()
           || RE2::PartialMatch(
               text,
               compiled.try_emplace(by, wanted, RE2::Quiet).first->second);
  };
  if (!fits("NodeFilter", host))
    return false;
  const auto on = c.stored->find_host(host);
  return string_at(event, "ServiceFilter").empty()
         || (on && std::ranges::any_of(on->services, [&](const auto& one) {
               return fits("ServiceFilter", one.first)
                      && (string_at(event, "TagFilter").empty()
                          || std::ranges::any_of(
                              one.second->tags(), [&](const auto& tag) {
                                return fits("TagFilter", tag);
                              }));
             }));
}

/// The index is the XOR of the two halves of the ID. Clients compute it too.
std::uint64_t index_of_event(std::string id) {
  constexpr std::size_t half = 16;
  std::erase(id, '-');
  id.resize(2 * half, '0');
  std::uint64_t high = 0;
  std::uint64_t low = 0;
  std::from_chars(id.data(), id.data() + half, high, 16);
  std::from_chars(id.data() + half, id.data() + 2 * half, low, 16);
  return high ^ low;
}

reply list(call& c) {
  const auto host = agent_host(c).name();
  json::array out;
  std::uint64_t index = 1;
  for (const auto* each : oldest_first(c)) {
    auto one = parse_object(each->record.body());
    const auto name = string_at(one, "Name");
    if ((!c.get("name").empty() && name != c.get("name"))
        || !reaches(c, one, host) || !c.shows(kind::event, name))
      continue;
    index = index_of_event(string_at(one, "ID"));
    one["LTime"] = each->record.create_index();
    out.push_back(std::move(one));
  }
  auto said = answer(out).of_documents(c, events);
  said.headers.emplace_back("X-Consul-Index", std::to_string(index));
  said.ends_wait = c.get("index") == std::to_string(index) ? wait_end::not_yet
                                                           : wait_end::at_once;
  return said;
}

constexpr endpoint table[] = {
    {"PUT", "/v1/event/fire/{name...}", fire, writes(kind::event)},
    {"GET", "/v1/event/list", list, reads(kind::event), lenient | lasts},
};

} // namespace event_api
} // namespace

endpoint_list event_endpoints() {
  return event_api::table;
}

} // namespace muster::consul::v1
