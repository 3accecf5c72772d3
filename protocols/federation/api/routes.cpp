#include "protocols/federation/api/routes.hpp"

#include <algorithm>
#include <utility>

#include "actors/core/base/text.hpp"
#include "actors/core/base/utf8.hpp"
#include "actors/core/model/table.hpp"
#include "protocols/common/requests/error_status.hpp"
#include "protocols/common/text/json_out.hpp"
#include "protocols/common/text/words.hpp"
#include "protocols/federation/api/operations.hpp"
#include "protocols/federation/api/status.hpp"

namespace muster::federation {

namespace {
namespace routes_api {

using common::json_out;
using common::params;

constexpr std::size_t listed_conflicts_max = 1'000;

/// Returns the response's JSON.
using operation = async<std::string> (*)(site&, const params&);

std::string with_text(std::string_view name, std::string_view text) {
  std::string json;
  json_out(json).object().member(name, text).end();
  return json;
}

template <class T>
result<std::string> saying(const result<T>& done, const std::string& message) {
  if (!done)
    return std::unexpected(done.error());
  return with_text("message", message);
}

std::string text_in(const params& given, std::string_view name) {
  return to_utf8(common::trim(given.get(name)));
}

std::vector<std::string> texts_in(const params& given, std::string_view name) {
  std::vector<std::string> out;
  for (const auto& [key, value] : given.all())
    if (key == name)
      out.push_back(to_utf8(common::trim(value)));
  return out;
}

bool is_set(const params& given, std::string_view name) {
  return common::same_letters(given.get(name), "true");
}

template <operation Run, bool IsGuarded = true>
boost::asio::awaitable<http::response> serve(common::context& c) {
  constexpr std::string_view type = "application/json;charset=UTF-8";
  const auto& shared = static_cast<const api_context&>(*c.parts);
  if (const auto admitted =
          IsGuarded ? shared.admit(c.request) : result<void>();
      !admitted)
    co_return http::reply(
        403, type,
        with_text("message", "this needs the same credentials as a backup. "
                                 + admitted.error().message));
  auto done = co_await Run(*shared.here, c.request.params());
  if (!done)
    co_return http::reply(common::http_status_of(done.error().code), type,
                          with_text("message", done.error().message));
  co_return http::reply(200, type, std::move(*done));
}

async<std::string> status(site& here, const params& /*given*/) {
  const records stored(here.node());
  const auto state = co_await stored.state(consistency::local);
  if (!state)
    co_return std::unexpected(state.error());
  const std::string everywhere;
  const auto found =
      co_await stored.conflicts(everywhere, listed_conflicts_max);
  co_return status_json(here, *state,
                        found ? std::optional(found->size()) : std::nullopt);
}

async<std::string> token(site& here, const params& /*given*/) {
  const auto made = co_await make_token(here);
  if (!made)
    co_return made;
  co_return with_text("token", *made);
}

async<std::string> link(site& here, const params& given) {
  const auto name = co_await add_link(here, given.get("link"));
  co_return saying(name, here.name + " is linked to " + name.value_or(""));
}

async<std::string> unlink(site& here, const params& given) {
  const records stored(here.node());
  wire::Change change;
  change.set_remove_link(text_in(given, "datacenter"));
  const auto done = co_await stored.write(change);
  co_return saying(done, "the link to " + change.remove_link() + " is removed");
}

template <bool Adds>
async<std::string> exports(site& here, const params& given) {
  const auto patterns = texts_in(given, "services");
  const auto spaces = texts_in(given, "configs");
  std::vector<wire::Change> changes;
  if (!patterns.empty() || is_set(given, "requests")) {
    auto& wanted = *changes.emplace_back().mutable_exports();
    (Adds ? wanted.mutable_added() : wanted.mutable_removed())
        ->Add(patterns.begin(), patterns.end());
    if (is_set(given, "requests"))
      wanted.set_forwards_requests(Adds);
  }
  for (const auto& space : spaces)
    *changes.emplace_back().mutable_home() = home_change(
        Adds ? wire::HomeChange::EXPORT : wire::HomeChange::UNEXPORT, space);
  if (changes.empty())
    co_return fail(errc::invalid_argument,
                   "name services, configs or requests");
  const auto done = co_await change_exports(here, changes);
  co_return saying(done, "the exports of " + here.name + " are changed");
}

async<std::string> promote(site& here, const params& given) {
  const auto space = text_in(given, "namespace");
  const auto change = home_change(wire::HomeChange::PROMOTE, space);
  auto pending = is_set(given, "force") ? change_home_now(here, change)
                                        : take_over(here, space);
  const auto done = co_await std::move(pending);
  co_return saying(done, "the home of " + space + " is " + here.name);
}

async<std::string> follow(site& here, const params& given) {
  const auto change =
      home_change(wire::HomeChange::FOLLOW, text_in(given, "namespace"),
                  text_in(given, "home"));
  const auto done = co_await change_home_now(here, change);
  co_return saying(done, "the home of " + change.space() + " is "
                             + change.datacenter());
}

void write_conflict(json_out& out, const wire::Conflict& one) {
  out.object()
      .member("id", std::to_string(one.id()))
      .member("namespace", one.key().namespace_id())
      .member("group", one.key().group())
      .member("dataId", one.key().data_id())
      .member("home", one.home())
      .member("time", one.time_ms())
      .member("removed", !one.has_config());
  const auto& kept = one.config();
  if (kept.has_formal())
    out.member("content", kept.formal().content())
        .member("type", kept.formal().type())
        .member("user", kept.formal().user());
  if (!kept.grays().empty()) {
    out.key("grays").object();
    for (const auto& gray : kept.grays())
      out.member(gray.name(), gray.record().content());
    out.end();
  }
  out.end();
}

/// The listed conflicts of `namespace`, or the one with `id`.
async<std::vector<wire::Conflict>> select(const records& stored,
                                          const params& given) {
  const auto space = text_in(given, "namespace");
  auto found = co_await stored.conflicts(space, listed_conflicts_max);
  if (!found || !given.find("id"))
    co_return found;
  const auto id = parse_number<std::uint64_t>(text_in(given, "id"));
  std::erase_if(*found, [id](const auto& one) { return one.id() != id; });
  if (found->empty())
    co_return fail(errc::not_found, "no listed conflict has that ID");
  co_return found;
}

async<std::string> conflicts(site& here, const params& given) {
  const records stored(here.node());
  auto found = co_await select(stored, given);
  if (!found)
    co_return std::unexpected(found.error());
  if (given.find("id")) {
    const auto key = found->front().key();
    wire::Read what;
    what.mutable_conflicts()->set_with_bodies(true);
    what.mutable_conflicts()->set_prefix(key_codec::encode(
        key.namespace_id(), key.group(), key.data_id(), found->front().id()));
    const auto whole = co_await stored.read(
        what, stored.partition_of(key.namespace_id(), key.group()));
    if (!whole)
      co_return std::unexpected(whole.error());
    found->assign(whole->conflicts().begin(), whole->conflicts().end());
  }
  std::string json;
  json_out out(json);
  out.object().key("conflicts").array();
  for (const auto& one : *found)
    write_conflict(out, one);
  out.end().member("hasMore", found->size() == listed_conflicts_max).end();
  co_return json;
}

async<std::string> discard(site& here, const params& given) {
  if (!given.find("id") && !is_set(given, "all"))
    co_return fail(errc::invalid_argument, "name a conflict's id, or all=true");
  const records stored(here.node());
  const auto found = co_await select(stored, given);
  if (!found)
    co_return std::unexpected(found.error());
  for (const auto& one : *found) {
    wire::Change change;
    *change.mutable_discard() = one;
    const auto done = co_await stored.write(
        change,
        stored.partition_of(one.key().namespace_id(), one.key().group()));
    if (!done)
      co_return std::unexpected(done.error());
  }
  co_return saying(found,
                   "conflicts discarded: " + std::to_string(found->size()));
}

/// For administrators only, because a link concerns all namespaces.
constexpr common::route row(http::method verb, std::string_view pattern,
                            common::handler call) {
  const bool reads = verb == http::method::get;
  return {.verb = verb,
          .pattern = pattern,
          .needs = {common::scope::accounts,
                    reads ? common::action::read : common::action::write,
                    common::resource::fixed, "console/federation"},
          .call = call,
          .long_poll = !reads}; // they may wait for another datacenter
}

using enum http::method;
constexpr common::route rows[] = {
    row(get, "/v1/federation/status", &serve<status, false>),
    row(post, "/v1/federation/token", &serve<token>),
    row(post, "/v1/federation/links", &serve<link>),
    row(del, "/v1/federation/links", &serve<unlink>),
    row(post, "/v1/federation/exports", &serve<exports<true>>),
    row(del, "/v1/federation/exports", &serve<exports<false>>),
    row(post, "/v1/federation/promote", &serve<promote>),
    row(post, "/v1/federation/follow", &serve<follow>),
    row(get, "/v1/federation/conflicts", &serve<conflicts>),
    row(del, "/v1/federation/conflicts", &serve<discard>)};

constexpr std::string_view audited_params[] = {
    "datacenter", "namespace", "home",  "services",
    "configs",    "requests",  "force", "id"};

} // namespace routes_api
} // namespace

common::product routes_product(std::shared_ptr<const api_context> shared) {
  return {.name = "federation",
          .context_path = "/muster",
          .routes = routes_api::rows,
          .parts = std::move(shared),
          .audit = {.params = routes_api::audited_params}};
}

} // namespace muster::federation
