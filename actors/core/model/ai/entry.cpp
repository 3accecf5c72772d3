#include "actors/core/model/ai/entry.hpp"

#include <cstddef>
#include <utility>

#include "actors/core/model/ai/agent.hpp"
#include "actors/core/model/ai/asset.hpp"
#include "actors/core/model/ai/mcp.hpp"

namespace muster::model::ai {

namespace {

constexpr std::size_t data_id_length_max = 255;

/// Nacos counts the length of a data ID in UTF-16 units.
std::size_t utf16_length(std::string_view utf8) {
  std::size_t units = 0;
  for (const unsigned char byte : utf8)
    if ((byte & 0xC0U) != 0x80U)
      units += byte >= 0xF0U ? 2 : 1;
  return units;
}

decision put_server(const entry& server, const pb::AiChange& request,
                    std::uint64_t now_ms) {
  const auto& put = request.put();
  const auto& name = request.name();
  mcp::release given{parse_object(put.document(), "serverSpecification"),
                     parse_object(put.tools(), "toolSpecification"),
                     parse_object(put.endpoint(), "endpointSpecification"),
                     put.as_latest(), put.replaces_endpoints()};
  if (!put.resources().empty())
    given.resources = parse_object(put.resources(), "resourceSpecification");
  if (put.mode() == pb::AiPut::UPDATE) {
    if (server.index.empty())
      mcp::reject_server(request.key().namespace_id(), server.stem);
    if (server.name() != name)
      reject(fault::invalid, "the name of an MCP server cannot be changed");
  } else if (!server.index.empty()) {
    if (server.name() != name)
      reject(fault::invalid, "parameter `serverSpecification.id` is already "
                             "used by another MCP server");
    if (put.mode() == pb::AiPut::CREATE)
      reject(fault::conflict,
             "mcp server " + in_backticks(name)
                 + " has existed, please update it rather than create.");
    const auto version = mcp::version_of(given.spec);
    if (has_version(server.index, version))
      reject(fault::conflict, "Mcp Server " + name + " and target version "
                                  + version
                                  + " already exist, do not do release");
  }
  return {mcp::put(server.index, server.stem, std::move(given), now_ms)};
}

decision put_agent(const object& index, const pb::AiChange& request,
                   std::uint64_t now_ms) {
  const auto& put = request.put();
  agent::release given{parse_object(put.document(), "agentCard"),
                       put.registration(), put.as_latest()};
  if (put.mode() == pb::AiPut::CREATE && !index.empty())
    reject(fault::conflict,
           "agent " + in_backticks(request.name()) + " already exists");
  if (put.mode() == pb::AiPut::UPDATE && index.empty())
    agent::reject_agent(request.name());
  // Every instance of an agent releases its card at startup.
  if (put.mode() == pb::AiPut::RELEASE
      && has_version(index, text_in(given.card, "version")))
    return {};
  return {agent::put(index, std::move(given), now_ms)};
}

decision remove_version(const entry& current, const object& index,
                        const pb::AiChange& request) {
  const auto& wanted = request.remove();
  const auto& version = wanted.version();
  const bool is_server = current.kind == &mcp::stored_as;
  if (is_server && index.empty())
    mcp::reject_server(request.key().namespace_id(), current.stem);
  if (!is_server
      && (index.empty() || !(version.empty() || has_version(index, version))))
    return {};
  auto next = is_server ? mcp::erase(index, current.stem, version,
                                     wanted.with_resources())
                        : agent::erase(index, version);
  if (next.index.empty())
    return {std::move(next)};
  if (wanted.read_after() == current.change_id) {
    const auto latest = parse_value(wanted.latest());
    if (!object_of(latest).empty())
      (is_server ? mcp::describe : agent::describe)(next.index,
                                                    object_of(latest));
  } else if (text_in(index, "latestPublishedVersion") == version) {
    reject(fault::conflict, "entry " + in_backticks(request.name())
                                + " has changed since it was read");
  }
  return {std::move(next)};
}

/// Returns the version of the draft that the step has added or submitted.
std::string run_step(asset::editor& on, const pb::AiStep& step) {
  const auto& version = step.version();
  const auto& text = step.text();
  switch (step.kind()) {
  case pb::AiStep::ADD_DRAFT:
    return on.add_draft(version, parse_object(text, "content"));
  case pb::AiStep::UPLOAD: {
    const auto before = on.draft();
    if (!before.empty() && step.flag())
      on.drop_draft();
    return on.add_draft(version.empty() ? before : version,
                        parse_object(text, "content"));
  }
  case pb::AiStep::SUBMIT:
    return on.submit(version);
  case pb::AiStep::REPLACE_DRAFT:
    on.replace_draft(parse_object(text, "content"));
    break;
  case pb::AiStep::ADD_PUBLISHED:
    on.add_published(version, parse_object(text, "content"));
    break;
  case pb::AiStep::DROP_DRAFT:
    on.drop_draft();
    break;
  case pb::AiStep::PUBLISH:
  case pb::AiStep::FORCE_PUBLISH:
    on.publish(version, step.flag(), step.kind() == pb::AiStep::FORCE_PUBLISH);
    break;
  case pb::AiStep::SET_ONLINE:
    on.set_online(version, step.flag());
    break;
  case pb::AiStep::BIND_LABEL:
    on.bind(text, version);
    break;
  case pb::AiStep::UNBIND_LABEL:
    on.unbind(text);
    break;
  case pb::AiStep::SET_LABELS:
    on.replace_labels(parse_object(text, "labels"));
    break;
  case pb::AiStep::SET_DESCRIPTION:
    on.describe(text);
    break;
  case pb::AiStep::SET_TAGS: {
    const auto tags = parse_value(text);
    on.tag(tags.is_array() ? tags.get_array() : array());
    break;
  }
  case pb::AiStep::SET_ENABLED:
    on.enable(step.flag());
    break;
  case pb::AiStep::SET_PRIVATE:
    on.set_private(step.flag());
    break;
  case pb::AiStep::ERASE:
    on.erase();
    break;
  default:
    reject(fault::invalid, "unknown kind of change to an asset");
  }
  return {};
}

decision edit_asset(const layout& kind, const object& index,
                    const pb::AiChange& request, std::uint64_t now_ms) {
  asset::check_access(kind, index, request.name(), request.user(),
                      request.is_admin(), request.edit().requires_entry());
  asset::editor editor(kind, request.name(), index, request.user(), now_ms);
  decision out;
  for (const auto& step : request.edit().steps())
    if (auto version = run_step(editor, step); !version.empty())
      out.version = std::move(version);
  auto next = std::move(editor).finish();
  if (!index.empty() || !next.index.empty())
    out.next = std::move(next);
  return out;
}

/// Puts the `earlier` writes before `writes`. Returns false if they disagree: a
/// slow node may still carry out an earlier write, so that must stay correct.
bool prepend_writes(object earlier, object& writes) {
  for (auto& each : writes) {
    const auto* known = earlier.if_contains(each.key());
    if (known && *known != each.value())
      return false;
    earlier[each.key()] = std::move(each.value());
  }
  writes = std::move(earlier);
  return true;
}

} // namespace

constinit const std::array<const layout*, 5> registries{
    &agent::stored_as, &mcp::stored_as, &asset::specs, &asset::prompts,
    &asset::skills};

const layout* layout_of(std::string_view group, std::string_view data_id) {
  for (const auto* kind : registries)
    if (group == kind->index_group && data_id.ends_with(kind->index_suffix))
      return kind;
  return nullptr;
}

std::string stem_in(const layout& kind, std::string_view data_id) {
  data_id.remove_suffix(kind.index_suffix.size());
  return std::string(data_id);
}

entry to_entry(const layout& kind, std::string stem, std::string_view content,
               std::uint64_t revision) {
  entry out;
  out.kind = &kind;
  out.stem = std::move(stem);
  out.revision = revision;
  if (auto parsed = parse_value(content); parsed.is_object())
    out.index = std::move(parsed.get_object());
  out.change_id = text_in(out.index, change_member);
  out.pending = std::move(object_at(out.index, pending_member));
  out.index.stable_erase(change_member);
  out.index.stable_erase(pending_member);
  if (out.name().empty())
    out.index.clear();
  return out;
}

decision decide(const entry& current, const pb::AiChange& request,
                std::uint64_t now_ms) {
  const bool is_server = current.kind == &mcp::stored_as;
  const bool is_asset = !is_server && current.kind != &agent::stored_as;
  const object none;
  const auto& index = current.name() == request.name() ? current.index : none;
  if (is_asset && request.has_edit())
    return edit_asset(*current.kind, index, request, now_ms);
  if (!is_asset && request.has_remove())
    return remove_version(current, index, request);
  if (is_asset || !request.has_put())
    reject(fault::invalid, "this registry does not support the change");
  return is_server ? put_server(current, request, now_ms)
                   : put_agent(index, request, now_ms);
}

std::optional<std::string> journal_of(const entry& current, change next,
                                      const pb::AiChange& request) {
  const bool has_earlier = !current.pending.empty();
  if (current.revision != 0 && current.name() != request.name()) {
    if (has_earlier)
      return std::nullopt; // it may be a deletion
    reject(fault::conflict,
           "config " + in_backticks(current.data_id()) + " of group "
               + in_backticks(current.kind->index_group)
               + " exists but is not an entry of the AI registry");
  }
  for (const auto& part : next.parts)
    if (utf16_length(part.key()) > data_id_length_max)
      reject(fault::invalid, "name and version are too long for a config");
  if (!prepend_writes(object_in(current.pending, "parts"), next.parts)
      || !prepend_writes(object_in(current.pending, "services"), next.services))
    return std::nullopt;
  const bool is_deletion = next.index.empty();
  next.index[change_member] = request.id();
  if (is_deletion || !next.parts.empty() || !next.services.empty()) {
    auto& pending = object_at(next.index, pending_member);
    pending["parts"] = std::move(next.parts);
    pending["services"] = std::move(next.services);
  }
  auto text = stored_json(next.index);
  if (text.size() <= request.bytes_max())
    return text;
  if (!has_earlier)
    reject(fault::invalid, "a change stores at most "
                               + std::to_string(request.bytes_max())
                               + " bytes");
  return std::nullopt;
}

} // namespace muster::model::ai
