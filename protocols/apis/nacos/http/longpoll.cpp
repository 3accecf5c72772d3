#include <algorithm>
#include <functional>
#include <memory>
#include <span>
#include <vector>

#include <spdlog/spdlog.h>

#include "actors/api/tallies.hpp"
#include "protocols/frontend/store/config_wait.hpp"
#include "protocols/base/async/offload.hpp"
#include "protocols/apis/nacos/codec/config_choice.hpp"
#include "protocols/apis/nacos/codec/listening.hpp"
#include "protocols/apis/nacos/codec/names.hpp"
#include "protocols/apis/nacos/http/handlers.hpp"
#include "protocols/apis/nacos/http/read.hpp"
#include "protocols/apis/nacos/http/watchers.hpp"

/// Long polling for config changes.
namespace muster::nacos {

namespace {

/// Shortest hold, and what is taken off the client's time-out so that the
/// answer is there before it gives up.
constexpr milliseconds hold_min{10'000};
constexpr milliseconds hold_margin{500};
/// Longest hold: the listener's deadline for held requests is above it.
constexpr milliseconds hold_max{120'000};

key_view key_of(const listened& item) {
  return {space_or_public(item.tenant), item.group, item.data_id};
}

std::vector<key_view> keys_of(std::span<const listened> items) {
  std::vector<key_view> keys;
  for (const auto& item : items)
    keys.push_back(key_of(item));
  return keys;
}

std::vector<listened> chosen(std::span<const listened> items,
                             const common::config_wait::items& numbers) {
  std::vector<listened> out;
  for (const auto i : numbers)
    out.push_back(items[i]);
  return out;
}

response changed_reply(std::span<const listened> changed) {
  if (changed.empty())
    return text_reply(200, {});
  auto answer = text_reply(200, encode_changed(changed) + '\n');
  add_no_cache(answer);
  return answer;
}

void log_reported(const http::request& request,
                  std::span<const listened> what) {
  for (const auto& item : what)
    spdlog::debug("notifying HTTP client {} of {}/{}/{}", request.source_ip(),
                  space_or_public(item.tenant), item.group, item.data_id);
}

/// For clients that do not wait: headers of the old kind and the body.
response short_reply(std::span<const listened> changed) {
  auto answer = changed_reply(changed);
  if (changed.empty())
    add_no_cache(answer);
  answer.headers.emplace_back("Probe-Modify-Response", plain_changed(changed));
  answer.headers.emplace_back("Probe-Modify-Response-New",
                              encode_changed(changed));
  return answer;
}

std::optional<std::string> check_items(std::span<const listened> items,
                                       const request_rules& rules) {
  for (const auto& item : items) {
    checked_names names;
    names.space = item.tenant;
    names.group = item.group;
    names.data_id = item.data_id;
    if (auto fault = check_names(names, rules))
      return fault;
  }
  return std::nullopt;
}

response poll_error(const http::request& request, const error& e) {
  return error_reply(family::config_v1, request, to_api_error(e));
}

/// The reply repeats the names, so a large request can have a large one.
awaitable<response> reply_for(const http::request& request,
                              std::vector<listened> changed,
                              response (*render)(std::span<const listened>)) {
  response out;
  std::function<void()> job = [&] { out = render(changed); };
  const auto ran = co_await common::offload_if_large(
    changed.size() > 1 ? request.body.size() : 0, std::move(job));
  if (!ran)
    co_return poll_error(request, ran.error());
  co_return out;
}

} // namespace

awaitable<response> config_listen_v1(context& c) {
  const auto& request = c.request;
  const auto held = std::make_shared<watchers::poll>();
  const auto& items = held->items;
  result<void> parsed;
  std::optional<std::string> fault;
  std::function<void()> read_items = [&] {
    // Clients encode each word or the whole value once more.
    held->text = common::url_decode(request.params().get("Listening-Configs"));
    auto all = parse_listening(held->text);
    if (all)
      held->items = std::move(*all);
    else
      parsed = std::unexpected(std::move(all.error()));
    fault = check_items(items, parts_of(c).rules);
  };
  const auto ran = co_await common::offload_if_large(request.body.size(),
                                                     std::move(read_items));
  if (!ran)
    co_return poll_error(request, ran.error());
  if (!parsed)
    co_return poll_error(request, parsed.error());
  if (fault)
    co_return error_reply(family::config_v1, request,
                          illegal_name(std::move(*fault)));
  auto labels = labels_of(request);
  common::config_wait wait(asker_of(c), c.client, keys_of(items),
                           [&](std::size_t i, const config_snapshot* now) {
                             return !is_current(now, labels, items[i].md5);
                           });
  auto changed = co_await wait.compare();
  if (!changed)
    co_return poll_error(request, changed.error());
  const auto timeout = trim(request.header("Long-Pulling-Timeout"));
  if (timeout.empty())
    co_return co_await reply_for(request, chosen(items, *changed),
                                 &short_reply);
  if (!changed->empty()
      || truth(request.header("Long-Pulling-Timeout-No-Hangup")))
    co_return co_await reply_for(request, chosen(items, *changed),
                                 &changed_reply);
  const auto wanted = parse_number<std::int64_t>(timeout);
  if (!wanted)
    co_return error_reply(family::config_v1, request, not_a_number(timeout));
  const auto asked = milliseconds{std::clamp<std::int64_t>(
      *wanted - hold_margin.count(), hold_min.count(), hold_max.count())};
  for (const auto& item : items)
    spdlog::debug("HTTP client {} listens to {}/{}/{}", request.source_ip(),
                  space_or_public(item.tenant), item.group, item.data_id);
  const api::tally_share poll(api::tallies().long_polls);
  const api::tally_share configs(api::tallies().polled_configs, items.size());
  held->ip = request.source_ip();
  held->labels = declared_labels(request);
  const watchers::entry shown(parts_of(c).watching.get(), held);
  frontend::listener_marks marks;
  labels.marks = &marks;
  changed = co_await wait.hold(c.node.time().steady() + asked);
  if (c.client.gone())
    for (auto& [subject, mark] : marks)
      mark.note_break();
  if (!changed)
    co_return poll_error(request, changed.error());
  const auto told = chosen(items, *changed);
  log_reported(request, told);
  co_return co_await reply_for(request, told, &changed_reply);
}

} // namespace muster::nacos
