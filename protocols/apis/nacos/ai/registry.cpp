#include "protocols/apis/nacos/ai/registry.hpp"

#include <boost/json/serialize.hpp>

#include "protocols/apis/nacos/ai/drafts.hpp"
#include "protocols/apis/nacos/codec/names.hpp"
#include "protocols/apis/nacos/codec/resource_name.hpp"
#include "protocols/base/text/digest.hpp"
#include "protocols/base/text/words.hpp"
#include "protocols/frontend/store/instance_calls.hpp"

namespace muster::nacos::ai {

namespace {

using access::action;
using model::ai::decide;
using model::ai::agent::reject_agent;

void require_server(const session& s, action what, const entry& server,
                    std::string_view id) {
  if (server.index.empty())
    model::ai::mcp::reject_server(s.space, id);
  s.require(what, server.name());
}

/// Returns the entry that a release goes to.
awaitable<entry> target_of(const session& s, const object& spec,
                           put_mode mode) {
  const auto name = text_in(spec, "name");
  const auto id = text_in(spec, "id");
  const auto known_id = mode == pb::AiPut::UPDATE ? id : std::string();
  auto server = co_await find_server(s, known_id, name);
  if (mode == pb::AiPut::UPDATE) {
    require_server(s, action::write, server, id);
  } else if (server.index.empty()) {
    const auto new_id = id.empty() ? mcp::id_of(s.space, name) : id;
    server = co_await open_entry(s, mcp::stored_as, new_id);
  }
  co_return server;
}

/// A service cannot have both persistent and ephemeral instances.
void check_direct(const session& s, const change& next) {
  for (const auto& service : next.services) {
    const auto view = common::view_of(
        s.by.node, {s.space, mcp::stored_as.service_group, service.key()});
    if (view && view->kind_fixed && view->definition.ephemeral)
      reject(fault::conflict, "clients have registered instances of service "
                                  + in_backticks(service.key())
                                  + ", so it cannot have a DIRECT address");
  }
}

void prepare_and_authorize(const session& s, mcp::release& input) {
  mcp::prepare(input, s.space);
  const auto name = text_in(input.spec, "name");
  s.require(action::write, name);
  for (const auto& key : mcp::services_of(input.spec, s.space))
    require_service(s, action::read, key, name);
}

/// Reads the part that a member of the specification names.
awaitable<object> referenced_part(const session& s, const entry& server,
                                  const object& spec, std::string_view member) {
  const auto part = text_in(spec, member);
  if (!part.starts_with(server.stem))
    co_return object();
  co_return co_await read_part(s, server, part);
}

awaitable<pb::AiChange> put_request(const session& s, const entry& server,
                                    const mcp::release& input, put_mode mode) {
  auto request = request_for(s, server, text_in(input.spec, "name"));
  auto& put = *request.mutable_put();
  put.set_mode(mode);
  put.set_document(serialize(input.spec));
  put.set_tools(serialize(input.tools));
  put.set_endpoint(serialize(input.endpoint));
  put.set_as_latest(input.as_latest);
  put.set_replaces_endpoints(input.replaces_endpoints);
  object before;
  const auto version = mcp::version_of(input.spec);
  if (mode == pb::AiPut::UPDATE && has_version(server.index, version)) {
    const auto spec = co_await server_spec(s, server, version);
    before =
        co_await referenced_part(s, server, spec, "resourceDescriptionRef");
  }
  // Without this field, the change also works during a rolling upgrade.
  const auto& resources = input.resources ? *input.resources : before;
  if (!resources.empty() || !before.empty())
    put.set_resources(serialize(resources));
  co_return request;
}

/// A blank version means all versions.
awaitable<bool> has_resources(const session& s, const entry& server,
                              std::string_view version) {
  for (const auto& row : array_in(server.index, "versionDetails")) {
    const auto each = text_in(object_of(row), "version");
    if (!version.empty() && version != each)
      continue;
    const auto part = mcp::resources_part(server.stem, each);
    const auto resources = co_await read_part(s, server, part);
    if (!resources.empty())
      co_return true;
  }
  co_return false;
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

/// Removes a version of an MCP server or an agent. Returns false if the entry
/// has to be read again.
awaitable<bool> remove_version(const session& s, const entry& of,
                               std::string_view version) {
  auto request = request_for(s, of, of.name());
  auto& remove = *request.mutable_remove();
  remove.set_version(std::string(version));
  remove.set_read_after(of.change_id);
  if (of.kind == &mcp::stored_as) {
    const bool with_resources = co_await has_resources(s, of, version);
    remove.set_with_resources(with_resources);
  }
  if (has_version(of.index, version)) {
    const auto latest = model::ai::latest_without(of.index, version);
    const auto part = of.kind == &mcp::stored_as
                          ? mcp::spec_part(of.stem, latest)
                          : agent::card_part(of.name(), latest);
    const auto document = co_await read_part(s, of, part);
    remove.set_latest(serialize(document));
  }
  auto planned = decide(of, request, s.now_ms());
  const auto done = co_await commit(s, of, request, std::move(planned));
  co_return done.has_value();
}

/// Version `b-1` of `a` and version `1` of `a-b` map to the same config. Unlike
/// the check in `apply`, this one also works during an upgrade.
awaitable<void> check_card_is_free(const session& s, const entry& of,
                                   const std::string& name,
                                   const std::string& version) {
  const auto part = agent::card_part(name, version);
  const auto there = co_await read_part(s, of, part);
  if (!there.empty() && text_in(there, "name") != name)
    reject(fault::conflict,
           "config " + in_backticks(part) + " belongs to another agent");
}

awaitable<entry> find_asset(const session& s, action what, const layout& kind,
                            std::string_view name, if_absent mode) {
  auto found = co_await open_named(s, what, kind, std::string(name), name);
  model::ai::asset::check_access(kind, found.index, name, s.user(),
                                 access::may_everything(s.who),
                                 mode == if_absent::reject);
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
  const auto named = co_await entries_named(s, mcp::stored_as, name);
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
    auto tools =
        co_await referenced_part(s, server, spec, "toolsDescriptionRef");
    auto resources =
        co_await referenced_part(s, server, spec, "resourceDescriptionRef");
    const bool is_whole = co_await is_current(s, server);
    if (!is_whole)
      continue;
    if (spec.empty())
      mcp::reject_version(server.index, version);
    if (!tools.empty())
      spec["toolSpec"] = std::move(tools);
    if (!resources.empty())
      spec["resourceSpec"] = std::move(resources);
    co_return mcp::detail(server.index, std::move(spec), s.space,
                          hosts_at(s.by.node, healthy_only));
  }
}

void require_service(const session& s, action action, const service_key& key,
                     std::string_view server) {
  if (!mcp::is_own_service(key, s.space, server)
      && !s.who.may(action, resource_name(naming_type, key.view())))
    reject(fault::denied,
           "authorization failed for service " + grouped_name(key));
}

service_key endpoint_service(const session& s, const entry& server,
                             const object& spec) {
  auto key = mcp::joined_service(spec, s.space);
  if (!key)
    reject(fault::not_found, "this MCP server has no service for endpoints");
  require_service(s, action::write, *key, server.name());
  return std::move(*key);
}

awaitable<std::vector<service_key>>
endpoint_services(const session& s, const entry& server,
                  std::string_view version) {
  std::vector<service_key> out;
  for (const auto& row : array_in(server.index, "versionDetails")) {
    const auto each = text_in(object_of(row), "version");
    if (!version.empty() && version != each)
      continue;
    const auto spec = co_await server_spec(s, server, each);
    if (auto key = mcp::joined_service(spec, s.space))
      out.push_back(std::move(*key));
  }
  co_return out;
}

awaitable<std::string> check_release(const session& s, mcp::release input) {
  constexpr auto mode = pb::AiPut::RELEASE;
  prepare_and_authorize(s, input);
  const auto server = co_await target_of(s, input.spec, mode);
  const auto request = co_await put_request(s, server, input, mode);
  auto planned = decide(server, request, s.now_ms());
  check_direct(s, *planned.next);
  model::ai::journal_of(server, std::move(*planned.next), request);
  co_return server.stem;
}

awaitable<std::string> put_server(const session& s, mcp::release input,
                                  put_mode mode) {
  prepare_and_authorize(s, input);
  for (attempts tries;; tries.next()) {
    const auto server = co_await target_of(s, input.spec, mode);
    const auto request = co_await put_request(s, server, input, mode);
    auto planned = decide(server, request, s.now_ms());
    check_direct(s, *planned.next);
    const auto done = co_await commit(s, server, request, std::move(planned));
    if (done)
      co_return server.stem;
  }
}

awaitable<void> remove_server(const session& s, std::string_view id,
                              std::string_view name, std::string_view version) {
  for (attempts tries;; tries.next()) {
    const auto server = co_await find_server(s, id, name);
    const auto drafted = id.empty() ? std::string(name) : server.name();
    if (version.empty() && !drafted.empty()) {
      const bool had_draft = co_await remove_draft(s, drafted, version);
      if (had_draft && server.index.empty())
        co_return;
    }
    require_server(s, action::write, server, id);
    const bool done = co_await remove_version(s, server, version);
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
    if (!has_version(found.index, chosen) || text_in(card, "name") != name) {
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

awaitable<void> put_agent(const session& s, agent::release input,
                          put_mode mode) {
  agent::prepare(input.card);
  const auto name = text_in(input.card, "name");
  const auto version = text_in(input.card, "version");
  for (attempts tries;; tries.next()) {
    const auto found = co_await find_agent(s, action::write, name);
    auto request = request_for(s, found, name);
    auto& put = *request.mutable_put();
    put.set_mode(mode);
    put.set_document(serialize(input.card));
    put.set_registration(input.registration);
    put.set_as_latest(input.as_latest);
    auto planned = decide(found, request, s.now_ms());
    if (planned.next)
      co_await check_card_is_free(s, found, name, version);
    const auto done = co_await commit(s, found, request, std::move(planned));
    if (done)
      co_return;
  }
}

awaitable<void> remove_agent(const session& s, std::string_view name,
                             std::string_view version) {
  for (attempts tries;; tries.next()) {
    const auto found = co_await find_agent(s, action::write, name);
    const bool done = co_await remove_version(s, found, version);
    if (done)
      co_return;
  }
}

bool is_visible(const session& s, const entry& item) {
  return model::ai::asset::is_visible(item.index, s.user(),
                                      access::may_everything(s.who));
}

awaitable<void> complete_asset(const session& s, entry& item) {
  if (!asset::is_foreign(item.index))
    co_return;
  const auto descriptor =
      co_await read_part(s, item, asset::descriptor_part(item.stem));
  asset::adopt(item.index, descriptor);
}

awaitable<entry> open_asset(const session& s, const layout& kind,
                            std::string_view name) {
  return find_asset(s, action::read, kind, name, if_absent::reject);
}

awaitable<object> asset_detail(const session& s, const layout& kind,
                               const asset_choice& requested) {
  for (attempts tries;; tries.next()) {
    const auto found = co_await open_asset(s, kind, requested.name);
    auto out =
        asset::choose(kind, found.index, requested.version, requested.label);
    const auto version = text_in(out, "version");
    const auto what = "version " + in_backticks(version) + " of "
                      + in_backticks(requested.name);
    if (requested.only_served && !asset::is_served(found.index, out))
      reject(fault::not_found, what + " is not online");
    if (has(out, "md5") && text_in(out, "md5") == requested.known_md5)
      co_return out;
    auto content = co_await read_part(
        s, found, asset::content_part(kind, requested.name, version));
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
    out[kind.name_member] = requested.name;
    out["namespaceId"] = s.space;
    if (asset::is_spec(kind))
      out["bizTags"] = serialize(array_in(found.index, "bizTags"));
    co_return out;
  }
}

awaitable<std::string> edit_asset(const session& s, const layout& kind,
                                  std::string_view name, const asset_edit& edit,
                                  if_absent mode) {
  for (attempts tries;; tries.next()) {
    const auto found = co_await find_asset(s, action::write, kind, name, mode);
    auto request = request_for(s, found, name);
    request.mutable_edit()->set_requires_entry(mode == if_absent::reject);
    edit(*request.mutable_edit());
    auto planned = decide(found, request, s.now_ms());
    auto version = co_await commit(s, found, request, std::move(planned));
    if (version)
      co_return std::move(*version);
  }
}

} // namespace muster::nacos::ai
