#include "protocols/nacos/ai/registry.hpp"

#include <boost/json/serialize.hpp>

#include "protocols/common/calls/instance_calls.hpp"
#include "protocols/common/text/digest.hpp"
#include "protocols/common/text/words.hpp"
#include "protocols/nacos/codec/names.hpp"
#include "protocols/nacos/codec/resource_name.hpp"

namespace muster::nacos::ai {

namespace {

using access::action;

bool has_version(const entry& of, std::string_view version) {
  return find_version(array_in(of.index, "versionDetails"), version) != nullptr;
}

void require_server(const session& s, action what, const entry& server,
                    std::string_view id) {
  if (server.index.empty())
    reject(fault::no_server,
           "Mcp server [ID: " + std::string(id.empty() ? "null" : id)
               + "] not found in namespace [" + s.space + "]. Response: null");
  s.require(what, server.name());
}

/// Returns the entry that a release goes to, after checking it against `mode`.
awaitable<entry> target_of(const session& s, const object& spec,
                           put_mode mode) {
  const auto name = text_in(spec, "name");
  const auto id = text_in(spec, "id");
  const auto known_id = mode == put_mode::update ? id : std::string();
  auto server = co_await find_server(s, known_id, name);
  if (mode == put_mode::update) {
    require_server(s, action::write, server, id);
    if (server.name() != name)
      reject(fault::invalid, "the name of an MCP server cannot be changed");
    co_return server;
  }
  if (server.index.empty()) {
    const auto new_id = id.empty() ? mcp::id_of(s.space, name) : id;
    server = co_await open_entry(s, mcp::stored_as, new_id);
  }
  if (server.index.empty())
    co_return server;
  if (server.name() != name)
    reject(fault::invalid, "parameter `serverSpecification.id` is already used "
                           "by another MCP server");
  if (mode == put_mode::create)
    reject(fault::conflict,
           "mcp server " + ticked(name)
               + " has existed, please update it rather than create.");
  if (const auto version = mcp::version_of(spec); has_version(server, version))
    reject(fault::conflict, "Mcp Server " + name + " and target version "
                                + version
                                + " already exist, do not do release");
  co_return server;
}

/// A service cannot have both persistent and ephemeral instances.
void check_direct(const session& s, const change& next) {
  for (const auto& service : next.services) {
    const auto view = common::view_of(
        s.by.node, {s.space, mcp::stored_as.service_group, service.key()});
    if (view && view->kind_fixed && view->definition.ephemeral)
      reject(fault::conflict, "clients have registered instances of service "
                                  + ticked(service.key())
                                  + ", so it cannot have a DIRECT address");
  }
}

/// Checks the permission whether or not the entry exists.
awaitable<entry> open_named(const session& s, action what, const layout& kind,
                            std::string stem, std::string_view name) {
  s.require(what, name);
  auto found = co_await open_entry(s, kind, std::move(stem));
  if (found.name() != name)
    found.index.clear();
  co_return found;
}

awaitable<entry> find_agent(const session& s, action what,
                            std::string_view name) {
  return open_named(s, what, agent::stored_as, agent::stem_of(name), name);
}

[[noreturn]] void reject_agent(std::string_view name) {
  reject(fault::no_agent, "Agent not found: " + std::string(name));
}

/// Version `b-1` of `a` and version `1` of `a-b` map to the same config.
awaitable<void> check_card_is_free(const session& s, const entry& of,
                                   const std::string& name,
                                   const std::string& version) {
  const auto part = agent::card_part(name, version);
  const auto there = co_await read_part(s, of, part);
  if (!there.empty() && text_in(there, "name") != name)
    reject(fault::conflict,
           "config " + ticked(part) + " belongs to another agent");
}

awaitable<entry> find_asset(const session& s, action what, const layout& kind,
                            std::string_view name, if_absent mode) {
  auto found = co_await open_named(s, what, kind, std::string(name), name);
  const auto* bundle = asset::is_spec(kind) ? "AgentSpec " : "Skill ";
  if (found.index.empty() && mode == if_absent::reject)
    reject(fault::not_found, (asset::is_prompt(kind) ? "Prompt " : bundle)
                                 + ticked(name) + " not found");
  if (!is_visible(s, found))
    reject(fault::denied, ticked(name) + " is private");
  co_await complete_asset(s, found);
  co_return found;
}

} // namespace

awaitable<entry> find_server(const session& s, std::string_view id,
                             std::string_view name) {
  const auto stem = id.empty() ? mcp::id_of(s.space, name) : std::string(id);
  auto found = co_await open_entry(s, mcp::stored_as, stem);
  if (!id.empty() || found.name() == name)
    co_return found;
  // The id may have been generated by Nacos or chosen by a client.
  const auto named = co_await servers_named(s, name);
  if (!named.empty())
    found = co_await open_entry(s, mcp::stored_as, named.front().stem);
  if (found.name() != name)
    found.index.clear();
  co_return found;
}

awaitable<object> server_spec(const session& s, const entry& server,
                              std::string_view version) {
  const auto chosen = mcp::choose_version(server.index, version);
  return read_part(s, server, mcp::spec_part(server.stem, chosen));
}

host_source hosts_at(const api::node& node, bool healthy_only) {
  return [&node, healthy_only](const service_key& key) {
    std::vector<naming::instance_ptr> out;
    const auto view = common::view_of(node, key.view());
    if (!view)
      return out;
    const auto enabled = naming::select(*view, {});
    for (const auto& host : enabled.hosts)
      if (host->shown->healthy || !healthy_only)
        out.push_back(host->shown);
    return out;
  };
}

awaitable<object> server_detail(const session& s, std::string_view id,
                                std::string_view name, std::string_view version,
                                bool healthy_only) {
  for (attempts tries;; tries.next()) {
    const auto server = co_await find_server(s, id, name);
    require_server(s, action::read, server, id);
    auto spec = co_await server_spec(s, server, version);
    const auto tools_id = text_in(spec, "toolsDescriptionRef");
    object tools;
    if (tools_id.starts_with(server.stem))
      tools = co_await read_part(s, server, tools_id);
    const bool is_whole = co_await is_current(s, server);
    if (!is_whole)
      continue;
    if (spec.empty())
      mcp::reject_version(server.index, version);
    if (!tools.empty())
      spec["toolSpec"] = std::move(tools);
    co_return mcp::detail(server.index, std::move(spec), s.space,
                          hosts_at(s.by.node, healthy_only));
  }
}

void require_service(const session& s, action what, const service_key& key,
                     std::string_view server) {
  if (!mcp::is_own_service(key, s.space, server)
      && !s.who.may(what, resource_name(naming_type, key.view())))
    reject(fault::denied,
           "authorization failed for service " + grouped_name(key));
}

awaitable<std::string> put_server(const session& s, mcp::release given,
                                  put_mode mode) {
  mcp::prepare(given, s.space);
  const auto name = text_in(given.spec, "name");
  s.require(action::write, name);
  for (const auto& key : mcp::services_of(given.spec, s.space))
    require_service(s, action::read, key, name);
  for (attempts tries;; tries.next()) {
    const auto server = co_await target_of(s, given.spec, mode);
    auto next = mcp::put(server.index, server.stem, given, s.now_ms());
    check_direct(s, next);
    const bool done = co_await commit(s, server, std::move(next));
    if (done)
      co_return server.stem;
  }
}

awaitable<void> remove_server(const session& s, std::string_view id,
                              std::string_view name, std::string_view version) {
  for (attempts tries;; tries.next()) {
    const auto server = co_await find_server(s, id, name);
    require_server(s, action::write, server, id);
    auto next = mcp::erase(server.index, server.stem, version);
    if (!next.index.empty()) {
      const auto latest = text_in(next.index, "latestPublishedVersion");
      const auto its =
          co_await read_part(s, server, mcp::spec_part(server.stem, latest));
      if (!its.empty())
        mcp::describe(next.index, its);
    }
    const bool done = co_await commit(s, server, std::move(next));
    if (done)
      co_return;
  }
}

awaitable<entry> open_agent(const session& s, std::string_view name) {
  auto found = co_await find_agent(s, action::read, name);
  if (found.index.empty())
    reject_agent(name);
  co_return found;
}

awaitable<object> agent_detail(const session& s, std::string_view name,
                               std::string_view version,
                               std::string_view registration) {
  // As in Nacos, any other value than SERVICE means URL. The Python SDK sends
  // the version here.
  std::string type(common::trim(registration));
  for (attempts tries;; tries.next()) {
    const auto found = co_await open_agent(s, name);
    const auto chosen = version.empty()
                            ? text_in(found.index, "latestPublishedVersion")
                            : std::string(version);
    auto card = co_await read_part(s, found, agent::card_part(name, chosen));
    if (!has_version(found, chosen) || text_in(card, "name") != name) {
      const bool is_so = co_await is_current(s, found);
      if (!is_so)
        continue;
      reject(fault::no_agent_version,
             "Agent " + found.name() + " version " + chosen + " not found.");
    }
    if (type.empty())
      type = text_in(card, "registrationType");
    std::vector<naming::instance_ptr> hosts;
    if (same_letters(type, "SERVICE"))
      hosts =
          hosts_at(s.by.node, true)(agent::service_of(s.space, name, chosen));
    // Hashing the caller's address spreads the load and keeps each caller's
    // response stable.
    const auto choice = std::hash<std::string_view>{}(s.who.from);
    co_return agent::detail(found.index, std::move(card), hosts, choice);
  }
}

awaitable<void> put_agent(const session& s, agent::release given,
                          put_mode mode) {
  agent::prepare(given.card);
  const auto name = text_in(given.card, "name");
  const auto version = text_in(given.card, "version");
  for (attempts tries;; tries.next()) {
    const auto found = co_await find_agent(s, action::write, name);
    if (mode == put_mode::create && !found.index.empty())
      reject(fault::conflict, "agent " + ticked(name) + " already exists");
    if (mode == put_mode::update && found.index.empty())
      reject_agent(name);
    if (mode == put_mode::release && has_version(found, version))
      co_return; // every instance of an agent releases its card at startup
    co_await check_card_is_free(s, found, name, version);
    auto next = agent::put(found.index, given, s.now_ms());
    const bool done = co_await commit(s, found, std::move(next));
    if (done)
      co_return;
  }
}

awaitable<void> remove_agent(const session& s, std::string_view name,
                             std::string_view version) {
  for (attempts tries;; tries.next()) {
    const auto found = co_await find_agent(s, action::write, name);
    if (found.index.empty()
        || !(version.empty() || has_version(found, version)))
      co_return;
    auto next = agent::erase(found.index, version);
    if (!next.index.empty()) {
      const auto latest = text_in(next.index, "latestPublishedVersion");
      const auto its =
          co_await read_part(s, found, agent::card_part(name, latest));
      if (!its.empty())
        agent::describe(next.index, its);
    }
    const bool done = co_await commit(s, found, std::move(next));
    if (done)
      co_return;
  }
}

bool is_visible(const session& s, const entry& one) {
  return !flag_in(one.index, "private") || access::may_everything(s.who)
         || (!s.user().empty() && s.user() == text_in(one.index, "owner"));
}

awaitable<void> complete_asset(const session& s, entry& one) {
  if (!asset::is_foreign(one.index))
    co_return;
  const auto descriptor =
      co_await read_part(s, one, asset::descriptor_part(one.stem));
  asset::adopt(one.index, descriptor);
}

awaitable<entry> open_asset(const session& s, const layout& kind,
                            std::string_view name) {
  return find_asset(s, action::read, kind, name, if_absent::reject);
}

awaitable<object> asset_detail(const session& s, const layout& kind,
                               const asset_choice& wanted) {
  for (attempts tries;; tries.next()) {
    const auto found = co_await open_asset(s, kind, wanted.name);
    auto out = asset::choose(kind, found.index, wanted.version, wanted.label);
    const auto version = text_in(out, "version");
    const auto what =
        "version " + ticked(version) + " of " + ticked(wanted.name);
    if (wanted.only_served && !asset::is_served(found.index, out))
      reject(fault::not_found, what + " is not online");
    if (has(out, "md5") && text_in(out, "md5") == wanted.known_md5)
      co_return out;
    auto content = co_await read_part(
        s, found, asset::content_part(kind, wanted.name, version));
    const bool is_whole = co_await is_current(s, found);
    if (!is_whole)
      continue;
    if (content.empty())
      reject(fault::not_found,
             what + " has no content, because its config was deleted");
    if (!has(out, "md5"))
      out["md5"] = common::md5_hex(serialize(content));
    for (auto& member : content)
      out.emplace(member.key(), std::move(member.value()));
    out[kind.name_member] = wanted.name;
    out["namespaceId"] = s.space;
    if (asset::is_spec(kind))
      out["bizTags"] = serialize(array_in(found.index, "bizTags"));
    co_return out;
  }
}

awaitable<void> edit_asset(const session& s, const layout& kind,
                           std::string_view name, const asset_edit& edit,
                           if_absent mode) {
  for (attempts tries;; tries.next()) {
    const auto found = co_await find_asset(s, action::write, kind, name, mode);
    asset::editor editor(kind, std::string(name), found.index, s.user(),
                         s.now_ms());
    edit(editor);
    auto next = std::move(editor).finish();
    if (found.index.empty() && next.index.empty())
      co_return;
    const bool done = co_await commit(s, found, std::move(next));
    if (done)
      co_return;
  }
}

} // namespace muster::nacos::ai
