#include <algorithm>
#include <limits>
#include <map>
#include <utility>

#include "actors/core/base/text.hpp"
#include "protocols/apis/apollo/clients/client_request.hpp"
#include "protocols/apis/apollo/clients/held_poll.hpp"
#include "protocols/apis/apollo/clients/routes.hpp"
#include "protocols/base/text/json.hpp"
#include "protocols/base/text/json_out.hpp"
#include "protocols/base/text/words.hpp"
#include "protocols/frontend/store/rollout_readers.hpp"
#include "protocols/frontend/watch/adapters.hpp"

namespace muster::apollo {

namespace {
namespace notification_api {

using std::chrono::seconds;

constexpr seconds old_hold{30};
constexpr std::size_t names_max = 1'000;
/// This covers an election.
constexpr milliseconds catch_up_timeout{2'000};
/// Apollo holds a poll with any greater ID, so a client may add a little to its
/// own. It would poll in a loop if that counted as a change.
constexpr std::uint64_t ids_ahead_max = 1'000;

using name_list = std::vector<held_poll::name>;
using notice_list = google::protobuf::RepeatedPtrField<ap::Notice>;

/// `/notifications` takes one name, and treats any different ID as a change.
enum class version : std::uint8_t { old, v2 };

std::optional<std::int64_t> id_in(std::string_view text) {
  return text.empty() ? -1 : parse_number<std::int64_t>(common::trim(text));
}

result<name_list> old_name(const common::params& query) {
  const auto known = id_in(query.get("notificationId"));
  if (!known)
    return fail(errc::invalid_argument, "notificationId must be a number");
  const auto name = query.get("namespace");
  return name_list{
      {std::string(without_suffix(
           name.empty() ? model::apollo::default_namespace : name)),
       *known}};
}

/// If a name has two spellings, the one with the smaller ID wins.
result<name_list> v2_names(const common::params& query) {
  const auto text = query.get("notifications");
  const auto invalid = [text] {
    return fail(errc::invalid_argument,
                "invalid notifications format:" + std::string(text));
  };
  const auto document = common::parse_json(text);
  if (!document)
    return invalid();
  name_list out;
  std::map<std::string, std::size_t> places;
  for (const auto& entry : (*document)->items()) {
    const auto name = entry["namespaceName"].text();
    const auto known = id_in(entry["notificationId"].text());
    if (!known)
      return invalid();
    if (name.empty())
      continue;
    held_poll::name one{std::string(without_suffix(name)), *known};
    const auto [at, is_new] =
        places.emplace(model::apollo::lower(one.asked), out.size());
    if (is_new)
      out.push_back(std::move(one));
    else if (one.known <= out[at->second].known)
      out[at->second] = std::move(one);
  }
  if (out.empty())
    return invalid();
  if (out.size() > names_max)
    return fail(errc::invalid_argument, "a long poll can watch at most "
                                            + std::to_string(names_max)
                                            + " namespaces");
  return out;
}

/// Keeps only the parameters that a waiting poll needs.
value_or_rejection<std::unique_ptr<held_poll>>
enter(const common::context& c, version asked_by, cl::Read& what) {
  common::params query;
  if (const auto taken = query.parse(c.request.query); !taken)
    return std::unexpected(respond(taken.error()));
  auto who =
      parse_client_request(c, query, query.get("appId"), query.get("cluster"));
  MUSTER_TRY(who);
  if (!query.find("cluster"))
    return std::unexpected(
        respond({errc::invalid_argument, "cluster is required"}));
  auto names = asked_by == version::v2 ? v2_names(query) : old_name(query);
  if (!names)
    return std::unexpected(respond(names.error()));
  auto& asked = *what.mutable_news();
  asked.set_env(who->env);
  *asked.mutable_client() = who->client;
  for (const auto& one : *names)
    asked.add_names(one.asked);
  const auto& client = who->client;
  return std::make_unique<held_poll>(api_context_of(c).waiting, who->env,
                                     client.app(), client.cluster(),
                                     client.data_center(), std::move(*names));
}

std::uint64_t newest_of(const notice_list& notices) {
  std::uint64_t newest = 0;
  for (const auto& one : notices)
    newest = std::max(newest, one.id());
  return newest;
}

void add_entry(common::json_out& to, version asked_by, std::string_view name,
               const notice_list& notices) {
  to.object()
      .member("namespaceName", name)
      .member("notificationId", newest_of(notices));
  if (asked_by == version::v2) {
    to.key("messages").object().key("details").object();
    for (const auto& one : notices) {
      const auto& at = one.place();
      to.member(at.app() + "+" + at.cluster() + "+" + at.name(), one.id());
    }
    to.end().end();
  }
  to.end();
}

http::response answer_with(version asked_by, const std::string& entries) {
  return http::reply(200, json_type,
                     asked_by == version::v2 ? "[" + entries + "]" : entries);
}

http::response answer_woken(version asked_by, const held_poll& poll) {
  notice_list notices;
  *notices.Add() = *poll.notice;
  std::string entry;
  common::json_out out(entry);
  add_entry(out, asked_by,
            asked_by == version::v2 ? poll.names[poll.notice_of].asked
                                    : poll.notice->place().name(),
            notices);
  return answer_with(asked_by, entry);
}

/// Whether the ID may be from a node that is ahead of this one. No version has
/// issued IDs above the time in milliseconds.
bool is_ahead(const held_poll::name& asked, const cl::Found& found,
              std::uint64_t now_ms) {
  return std::cmp_greater(asked.known, found.last_notice())
         && std::cmp_less_equal(asked.known, now_ms);
}

/// Returns the changes in the tables, if any, and records the IDs already seen.
/// `is_current` means that no node has a newer notice than `found`.
std::optional<http::response> compare(version asked_by, const cl::Found& found,
                                      bool is_current, std::uint64_t now_ms,
                                      held_poll& poll) {
  std::string entries;
  common::json_out out(entries);
  int at = 0;
  for (auto& one : poll.names) {
    const auto& watched = found.watched(at++);
    one.public_owner = watched.public_owner();
    // The range of IDs is about to be chosen, which wakes the poll.
    if (found.is_unused()) {
      one.above = std::numeric_limits<std::uint64_t>::max();
      continue;
    }
    const bool leads = is_ahead(one, found, now_ms);
    // Such an ID is from another server or from before the IDs were shortened.
    // It says nothing about the client's values.
    const bool is_foreign =
        leads && is_current
        && std::cmp_greater(one.known, found.last_notice() + ids_ahead_max);
    const auto newest = newest_of(watched.notices());
    if (newest != 0
        && (asked_by == version::v2 && !is_foreign
                ? std::cmp_greater(newest, one.known)
                : std::cmp_not_equal(newest, one.known)))
      add_entry(out, asked_by, one.asked, watched.notices());
    // A lagging node must not report the releases that the client has seen.
    one.above = leads && !is_current ? static_cast<std::uint64_t>(one.known)
                                     : found.last_notice();
  }
  if (entries.empty())
    return std::nullopt;
  return answer_with(asked_by, entries);
}

/// Reads the tables again after a read barrier. Returns false if that fails.
awaitable<bool> catch_up(common::context& c, const cl::Read& what,
                         cl::Found& found) {
  const auto& trace = c.request.meta.trace;
  const auto meta = frontend::with_timeout(c.node, catch_up_timeout, trace);
  const auto caught_up = co_await store_of(c.node, meta).barrier();
  if (!caught_up)
    co_return false;
  auto current = co_await look_up(c.node, what, trace);
  if (current)
    found = std::move(*current);
  co_return current.has_value();
}

struct holding {
  version asked_by;
  std::unique_ptr<held_poll> poll = {};
  std::string question = {}; ///< a `cl::Read`, which is smaller serialized
  std::optional<steady_time> until = {};
  std::unique_ptr<http::response> response = {};
  std::optional<frontend::listener_mark> mark = {};

  frontend::next_call finish(http::response with) {
    response = std::make_unique<http::response>(std::move(with));
    return std::nullopt;
  }
};

awaitable<frontend::next_call> check_tables(common::context& c, holding& held) {
  auto& poll = *held.poll;
  // The first call must reach the check of the access key.
  if (held.until && poll.notice)
    co_return std::nullopt;
  poll.is_notified = false;
  cl::Read what;
  what.ParseFromString(held.question);
  auto found = co_await look_up(c.node, what, c.request.meta.trace);
  if (!found)
    co_return held.finish(not_ready(found.error()));
  // The signature is fresh only on the first call.
  if (!held.until) {
    if (auto refusal = check_access_key(c, found->guard()))
      co_return held.finish(std::move(*refusal));
    const auto& client = what.news().client();
    const frontend::config_reader reader{.key = client.ip(),
                                         .zone = client.data_center(),
                                         .process = client.app(),
                                         .program =
                                             c.request.header("User-Agent"),
                                         .kind = frontend::config_read::nothing,
                                         .app = client.app(),
                                         .subject = client.app()};
    held.mark.emplace(reader);
    // A client that comes from another member has no reason to read again.
    for (const auto& selection : found->selections())
      frontend::note_reader(selection, reader);
    held.until =
        c.node.time().steady()
        + (held.asked_by == version::v2 ? seconds{found->hold_s()} : old_hold);
  }
  const auto now_ms = to_unix_ms(c.node.time().wall());
  // Only the leader can tell a foreign ID from one that this node lacks so far.
  bool is_current = false;
  if (found->has_short_ids()
      && std::ranges::any_of(poll.names, [&](const held_poll::name& asked) {
           return is_ahead(asked, *found, now_ms);
         }))
    is_current = co_await catch_up(c, what, *found);
  // A notice that arrived meanwhile may be stale, so the tables are read again.
  poll.notice.reset();
  if (auto changed = compare(held.asked_by, *found, is_current, now_ms, poll))
    co_return held.finish(std::move(*changed));
  co_return held.until;
}

/// Registers the poll. Returns false if the request is rejected.
bool begin_poll(const common::context& c, holding& held) {
  cl::Read what;
  auto entered = enter(c, held.asked_by, what);
  if (!entered) {
    held.finish(std::move(entered.error()));
    return false;
  }
  held.poll = std::move(*entered);
  held.question = what.SerializeAsString();
  return true;
}

awaitable<http::response> hold(common::context& c, version asked_by) {
  holding held{asked_by};
  if (begin_poll(c, held)) {
    frontend::compare_step step = [&c, &held] { return check_tables(c, held); };
    // A stopping listener reports all of its clients as disconnected.
    co_await frontend::long_poll(*held.poll, c.client, std::move(step));
  }
  if (held.mark && c.client.gone())
    held.mark->note_break();
  if (held.response)
    co_return std::move(*held.response);
  if (held.poll->notice)
    co_return answer_woken(asked_by, *held.poll);
  co_return not_modified();
}

template <version AskedBy>
awaitable<http::response> hold_as(common::context& c) {
  return hold(c, AskedBy);
}

constexpr common::route rows[] = {
    APOLLO_CLIENT_ROWS(http::method::get, "/notifications", by_access_key,
                       .call = &hold_as<version::old>, .long_poll = true),
    APOLLO_CLIENT_ROWS(http::method::get, "/notifications/v2", by_access_key,
                       .call = &hold_as<version::v2>, .long_poll = true)};

} // namespace notification_api
} // namespace

std::span<const common::route> notification_routes() {
  return notification_api::rows;
}

} // namespace muster::apollo
