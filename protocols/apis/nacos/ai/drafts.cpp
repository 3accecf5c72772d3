#include "protocols/apis/nacos/ai/drafts.hpp"

#include <algorithm>
#include <utility>

namespace muster::nacos::ai {

namespace {

constexpr std::string_view draft_group = "mcp-server-drafts";

/// The stem depends only on the name, because the server may not exist yet, and
/// the config can be copied to another namespace.
constexpr layout draft_layout{
    .index_group = draft_group,
    .index_suffix = "-mcp-draft.json",
    .name_member = "name",
    .part_group = [](std::string_view) { return draft_group; }};

object draft_of(const session& s, mcp::release input) {
  object out;
  out["name"] = text_in(input.spec, "name");
  out["version"] = mcp::version_of(input.spec);
  out["author"] = s.user();
  out["createTime"] = s.now_ms();
  out["updateTime"] = s.now_ms();
  out["serverSpecification"] = std::move(input.spec);
  if (!input.tools.empty())
    out["toolSpecification"] = std::move(input.tools);
  if (input.resources)
    out["resourceSpecification"] = std::move(*input.resources);
  if (!input.endpoint.empty())
    out["endpointSpecification"] = std::move(input.endpoint);
  // Each specification is within the limits, but together they may not be.
  const auto text = model::ai::stored_json(out);
  if (text.size() > std::min(change_bytes_max, s.rules.content_length_max)
      || !parse_value(text).is_object())
    reject(fault::invalid, "the draft is too large or too deeply nested");
  return out;
}

} // namespace

awaitable<entry> find_draft(const session& s, access::action action,
                            std::string_view name) {
  s.require(action, name);
  const auto stem = mcp::id_of("", name);
  auto found = co_await open_entry(s, draft_layout, stem);
  if (found.name() != name)
    found.index.clear();
  co_return found;
}

awaitable<std::vector<entry>> list_drafts(const session& s) {
  auto all = co_await list_entries(s, draft_layout);
  std::erase_if(all,
                [&s](const entry& one) { return !s.may_read(one.name()); });
  co_return all;
}

awaitable<std::string> put_draft(const session& s, mcp::release input,
                                 put_mode mode) {
  auto id = co_await check_release(s, input);
  auto next = draft_of(s, std::move(input));
  const auto name = text_in(next, "name");
  const auto version = text_in(next, "version");
  for (attempts tries;; tries.next()) {
    const auto draft = co_await find_draft(s, access::action::write, name);
    const auto drafted = text_in(draft.index, "version");
    if (mode == pb::AiPut::UPDATE) {
      if (drafted != version)
        reject_draft(name, version);
      copy_members(next, draft.index, {"createTime"});
    } else if (!draft.index.empty()) {
      reject(fault::conflict,
             "MCP server " + in_backticks(name) + " already has the draft "
                 + in_backticks(drafted) + "; submit or delete it first");
    }
    const bool done = co_await replace_entry(s, draft, next);
    if (done)
      co_return id;
  }
}

awaitable<std::string> release_server(const session& s, mcp::release input,
                                      bool as_draft) {
  if (as_draft)
    return put_draft(s, std::move(input), pb::AiPut::CREATE);
  return put_server(s, std::move(input), pb::AiPut::RELEASE);
}

awaitable<void> publish_draft(const session& s, std::string_view name,
                              std::string_view version) {
  const auto draft = co_await find_draft(s, access::action::write, name);
  auto input = mcp::release_of(draft.index);
  if (text_in(input.spec, "name") != name
      || mcp::version_of(input.spec) != version)
    reject_draft(name, version);
  input.as_latest = true;
  co_await put_server(s, std::move(input), pb::AiPut::RELEASE);
  // A draft that was edited meanwhile stays, so that the edit is not lost.
  const object none;
  co_await replace_entry(s, draft, none);
}

awaitable<bool> remove_draft(const session& s, std::string_view name,
                             std::string_view version) {
  const object none;
  for (attempts tries;; tries.next()) {
    const auto draft = co_await find_draft(s, access::action::write, name);
    if (draft.index.empty()
        || (!version.empty() && text_in(draft.index, "version") != version))
      co_return false;
    const bool done = co_await replace_entry(s, draft, none);
    if (done)
      co_return true;
  }
}

void reject_draft(std::string_view name, std::string_view version) {
  reject(fault::no_server_version, "MCP server " + in_backticks(name)
                                       + " has no draft "
                                       + in_backticks(version));
}

} // namespace muster::nacos::ai
