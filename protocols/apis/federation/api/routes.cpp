#include "protocols/apis/federation/api/routes.hpp"

#include <algorithm>
#include <optional>
#include <utility>

#include "actors/core/base/text.hpp"
#include "actors/core/base/utf8.hpp"
#include "actors/core/model/config/fields.hpp"
#include "actors/core/model/table.hpp"
#include "protocols/apis/federation/api/operations.hpp"
#include "protocols/apis/federation/api/status.hpp"
#include "protocols/base/text/json_out.hpp"
#include "protocols/base/text/words.hpp"
#include "protocols/frontend/module/api_module.hpp"
#include "protocols/frontend/routing/json_handler.hpp"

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
result<std::string> message_if_done(const result<T>& done,
                                    const std::string& message) {
  MUSTER_TRY(done);
  return frontend::message_json(message);
}

std::string text_in(const params& arguments, std::string_view name) {
  return to_utf8(common::trim(arguments.get(name)));
}

std::vector<std::string> texts_in(const params& arguments,
                                  std::string_view name) {
  std::vector<std::string> out;
  for (const auto& [key, value] : arguments.all())
    if (key == name)
      out.push_back(to_utf8(common::trim(value)));
  return out;
}

bool is_set(const params& arguments, std::string_view name) {
  return common::same_letters(arguments.get(name), "true");
}

template <operation Run, bool IsGuarded>
async<std::string> admit_and_run(common::context& c) {
  const auto& shared = c.dependencies<api_context>();
  if (IsGuarded)
    MUSTER_CO_TRY(frontend::require_all_data(shared.admit, c.request));
  co_return co_await Run(*shared.here, c.request.params());
}

template <operation Run, bool IsGuarded = true>
constexpr common::handler serve =
    &frontend::json_handler<admit_and_run<Run, IsGuarded>>;

async<std::string> status(site& here, const params& /*arguments*/) {
  const records stored(here.node());
  const auto state = co_await stored.state(consistency::local);
  MUSTER_CO_TRY(state);
  const std::string everywhere;
  const auto found =
      co_await stored.conflicts(everywhere, listed_conflicts_max);
  co_return status_json(here, *state,
                        found ? std::optional(found->size()) : std::nullopt);
}

async<std::string> token(site& here, const params& /*arguments*/) {
  const auto made = co_await make_token(here);
  MUSTER_CO_TRY(made);
  co_return with_text("token", *made);
}

async<std::string> link(site& here, const params& arguments) {
  const auto name = co_await add_link(here, arguments.get("link"));
  co_return message_if_done(name,
                            here.name + " is linked to " + name.value_or(""));
}

async<std::string> unlink(site& here, const params& arguments) {
  const records stored(here.node());
  wire::Change change;
  change.set_remove_link(text_in(arguments, "datacenter"));
  const auto done = co_await stored.write(change);
  co_return message_if_done(done, "the link to " + change.remove_link()
                                      + " is removed");
}

async<std::string> confirm(site& here, const params& arguments) {
  const auto name = text_in(arguments, "datacenter");
  const auto addresses = co_await confirm_peer(here, name);
  co_return message_if_done(addresses, "the cluster at "
                                           + addresses.value_or("")
                                           + " is confirmed as " + name);
}

/// A namespace may be exported before it is created, so a misspelled name can
/// only be pointed out.
std::string exported_json(const std::string& message,
                          const std::vector<std::string>& unknown) {
  std::string json;
  json_out out(json);
  out.object().member("message", message).key("warnings").array();
  for (const auto& space : unknown)
    out.value("the namespace " + space
              + " does not exist and has no configs; if the name is wrong, run "
                "`musterctl federation unexport --configs "
              + space + '`');
  out.end().end();
  return json;
}

template <bool Adds>
async<std::string> exports(site& here, const params& arguments) {
  const auto patterns = texts_in(arguments, "services");
  const auto spaces = texts_in(arguments, "configs");
  std::vector<wire::Change> changes;
  if (!patterns.empty() || is_set(arguments, "requests")) {
    auto& wanted = *changes.emplace_back().mutable_exports();
    (Adds ? wanted.mutable_added() : wanted.mutable_removed())
        ->Add(patterns.begin(), patterns.end());
    if (is_set(arguments, "requests"))
      wanted.set_forwards_requests(Adds);
  }
  for (const auto& space : spaces)
    *changes.emplace_back().mutable_home() = home_change(
        Adds ? wire::HomeChange::EXPORT : wire::HomeChange::UNEXPORT, space);
  if (changes.empty())
    co_return fail(errc::invalid_argument,
                   "name services, configs or requests");
  const auto done = co_await change_exports(here, changes);
  const auto message = "the exports of " + here.name + " are changed";
  if (!done || !Adds)
    co_return message_if_done(done, message);
  // The export has succeeded, whether or not this check does.
  const auto unknown = co_await unknown_namespaces(here, spaces);
  co_return unknown ? exported_json(message, *unknown)
                    : frontend::message_json(message);
}

async<std::string> promote(site& here, const params& arguments) {
  const auto space = text_in(arguments, "namespace");
  const auto change = home_change(wire::HomeChange::PROMOTE, space);
  auto pending = is_set(arguments, "force") ? change_home_now(here, change)
                                            : take_over(here, space);
  const auto done = co_await std::move(pending);
  co_return message_if_done(done, "the home of " + space + " is " + here.name);
}

async<std::string> follow(site& here, const params& arguments) {
  const auto space = text_in(arguments, "namespace");
  const auto home = text_in(arguments, "home");
  const auto done = co_await follow_home(here, space, home);
  co_return message_if_done(done, "the home of " + space + " is " + home);
}

async<std::string> unfollow(site& here, const params& arguments) {
  const auto space = text_in(arguments, "namespace");
  const auto done = co_await release_copy(here, space);
  co_return message_if_done(done, "the configs of " + space + " are local to "
                                      + here.name);
}

/// The members that formal and gray versions share.
template <class Record>
void write_version(json_out& out, const Record& of) {
  out.member("content", of.content())
      .member("type", of.type())
      .member("user", of.user())
      .member("md5", of.md5())
      .member("encryptedDataKey", of.encrypted_data_key())
      .member("appName", of.app_name())
      .member("sourceIp", of.source_ip())
      .member("createTime", of.create_time_ms())
      .member("modifyTime", of.modify_time_ms());
}

void write_grays(json_out& out, const wire::Config& of) {
  out.key("grays").object();
  for (const auto& gray : of.grays())
    out.member(gray.name(), gray.record().content());
  out.end().key("grayVersions").array();
  for (const auto& gray : of.grays()) {
    const auto& record = gray.record();
    out.object()
        .member("name", gray.name())
        .member("ruleType", record.rule_type())
        .member("ruleVersion", record.rule_version())
        .member("expression", record.expression())
        .member("priority", record.priority());
    write_version(out, record);
    out.end();
  }
  out.end();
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
  if (kept.has_formal()) {
    const auto& formal = kept.formal();
    write_version(out, formal);
    out.member("tags", formal.tags());
    for (const auto& field : model::detail_fields)
      out.member(field.about.name, field.get(formal));
  }
  if (!kept.grays().empty())
    write_grays(out, kept);
  out.end();
}

/// The listed conflicts of `namespace`, or the one with `id`.
async<std::vector<wire::Conflict>> select(const records& stored,
                                          const params& arguments) {
  const auto space = text_in(arguments, "namespace");
  auto found = co_await stored.conflicts(space, listed_conflicts_max);
  if (!found || !arguments.find("id"))
    co_return found;
  const auto id = parse_number<std::uint64_t>(text_in(arguments, "id"));
  std::erase_if(*found, [id](const auto& one) { return one.id() != id; });
  if (found->empty())
    co_return fail(errc::not_found, "no listed conflict has that ID");
  co_return found;
}

std::uint64_t partition_of(const records& stored, const wire::Conflict& one) {
  return stored.partition_of(one.key().namespace_id(), one.key().group());
}

async<wire::Conflict> with_content(const records& stored,
                                   const wire::Conflict& listed) {
  const auto& key = listed.key();
  wire::Read what;
  what.mutable_conflicts()->set_with_bodies(true);
  what.mutable_conflicts()->set_prefix(key_codec::encode(
      key.namespace_id(), key.group(), key.data_id(), listed.id()));
  auto whole = co_await stored.read(what, partition_of(stored, listed));
  MUSTER_CO_TRY(whole);
  if (whole->conflicts().empty())
    co_return fail(errc::not_found, "the conflict has been discarded");
  co_return std::move(*whole->mutable_conflicts(0));
}

async<std::string> conflicts(site& here, const params& arguments) {
  const records stored(here.node());
  auto found = co_await select(stored, arguments);
  MUSTER_CO_TRY(found);
  if (arguments.find("id")) {
    auto whole = co_await with_content(stored, found->front());
    MUSTER_CO_TRY(whole);
    found->front() = std::move(*whole);
  }
  std::string json;
  json_out out(json);
  out.object().key("conflicts").array();
  for (const auto& one : *found)
    write_conflict(out, one);
  out.end().member("hasMore", found->size() == listed_conflicts_max).end();
  co_return json;
}

/// Unlike a listing, a change must name all conflicts explicitly.
async<std::vector<wire::Conflict>> select_to_change(const records& stored,
                                                    const params& arguments) {
  if (!arguments.find("id") && !is_set(arguments, "all"))
    co_return fail(errc::invalid_argument, "name a conflict's id, or all=true");
  co_return co_await select(stored, arguments);
}

async<void> discard_one(const records& stored, const wire::Conflict& listed) {
  wire::Change change;
  *change.mutable_discard() = listed;
  MUSTER_CO_TRY(co_await stored.write(change, partition_of(stored, listed)));
  co_return result<void>{};
}

async<std::string> discard(site& here, const params& arguments) {
  const records stored(here.node());
  const auto found = co_await select_to_change(stored, arguments);
  MUSTER_CO_TRY(found);
  for (const auto& one : *found)
    MUSTER_CO_TRY(co_await discard_one(stored, one));
  co_return message_if_done(found, "conflicts discarded: "
                                       + std::to_string(found->size()));
}

async<void> apply_one(site& here, const records& stored,
                      const wire::Conflict& listed) {
  const auto whole = co_await with_content(stored, listed);
  MUSTER_CO_TRY(whole);
  MUSTER_CO_TRY(co_await apply_at_home(here, *whole));
  co_return co_await discard_one(stored, listed);
}

std::uint64_t last_change_ms(const wire::Config& of) {
  auto out = of.formal().modify_time_ms();
  for (const auto& gray : of.grays())
    out = std::max(out, gray.record().modify_time_ms());
  return out;
}

/// Whether the config has been written after the conflict's version.
async<bool> is_superseded(const records& stored, const wire::Conflict& listed) {
  const auto kept = co_await with_content(stored, listed);
  MUSTER_CO_TRY(kept);
  const auto& key = listed.key();
  wire::Read what;
  what.mutable_configs()->set_with_bodies(true);
  what.mutable_configs()->add_keys(
      key_codec::encode(key.namespace_id(), key.group(), key.data_id()));
  const auto found = co_await stored.read(what, partition_of(stored, listed));
  MUSTER_CO_TRY(found);
  wire::Config current;
  if (found->configs().empty()
      || !current.ParseFromString(found->configs(0).body()))
    co_return fail(errc::internal, "cannot read the config of a conflict");
  // A removal has no time of its own.
  const auto kept_ms =
      kept->has_config() ? last_change_ms(kept->config()) : kept->time_ms();
  co_return last_change_ms(current) > kept_ms;
}

/// Takes the superseded conflicts out of the list, and returns their number.
async<std::size_t> leave_out_superseded(const records& stored,
                                        std::vector<wire::Conflict>& all) {
  std::vector<wire::Conflict> rest;
  for (const auto& one : all) {
    const auto is_old = co_await is_superseded(stored, one);
    MUSTER_CO_TRY(is_old);
    if (!*is_old)
      rest.push_back(one);
  }
  const auto count = all.size() - rest.size();
  all = std::move(rest);
  co_return count;
}

/// The conflicts of one config are listed oldest first, so its newest one wins.
/// Only a conflict that is named by its ID replaces a newer version.
async<std::string> apply_conflicts(site& here, const params& arguments) {
  const records stored(here.node());
  auto found = co_await select_to_change(stored, arguments);
  MUSTER_CO_TRY(found);
  result<std::size_t> superseded = 0;
  if (!arguments.find("id"))
    superseded = co_await leave_out_superseded(stored, *found);
  MUSTER_CO_TRY(superseded);
  std::size_t count = 0;
  std::optional<error> failure;
  for (const auto& one : *found) {
    const auto done = co_await apply_one(here, stored, one);
    if (done) {
      ++count;
      continue;
    }
    failure = done.error();
    failure->message = "cannot apply the conflict " + std::to_string(one.id())
                       + ": " + failure->message;
    // A refusal concerns one config or namespace, and an outage all of them.
    if (failure->code != errc::failed_precondition)
      break;
  }
  auto total = "conflicts applied: " + std::to_string(count);
  if (*superseded != 0)
    total +=
        "; left because the config is newer: " + std::to_string(*superseded)
        + ". Apply those by their IDs, or discard them";
  if (failure)
    co_return fail(failure->code, failure->message + " (" + total + ')');
  co_return message_if_done(found, total);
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
    row(get, "/v1/federation/status", serve<status, false>)
        .with(common::route_trait::urgent),
    row(post, "/v1/federation/token", serve<token>),
    row(post, "/v1/federation/links", serve<link>),
    row(del, "/v1/federation/links", serve<unlink>),
    row(post, "/v1/federation/confirm", serve<confirm>),
    row(post, "/v1/federation/exports", serve<exports<true>>),
    row(del, "/v1/federation/exports", serve<exports<false>>),
    row(post, "/v1/federation/promote", serve<promote>),
    row(post, "/v1/federation/follow", serve<follow>),
    row(del, "/v1/federation/follow", serve<unfollow>),
    row(get, "/v1/federation/conflicts", serve<conflicts>),
    row(post, "/v1/federation/conflicts/apply", serve<apply_conflicts>),
    row(del, "/v1/federation/conflicts", serve<discard>)};

constexpr std::string_view audited_params[] = {
    "datacenter", "namespace", "home", "services", "configs",
    "requests",   "force",     "id",   "all"};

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
