#include <ranges>
#include <utility>

#include "protocols/apis/nacos/ai/drafts.hpp"
#include "protocols/apis/nacos/ai/http/call.hpp"

/// The routes that review, edit and publish the drafts of MCP servers.
namespace muster::nacos::ai {

namespace {

using http::method;
using response = awaitable<http::response>;

object draft_summary(const entry& draft) {
  object out{{"mcpName", draft.name()}, {"status", "draft"}, {"latest", false}};
  copy_members(out, draft.index,
               {"version", "author", "createTime", "updateTime"});
  copy_members(out, object_in(draft.index, "serverSpecification"),
               {"description"});
  return out;
}

object online_summary(std::string_view name, std::string_view version,
                      bool is_latest) {
  return {{"mcpName", name},
          {"status", "online"},
          {"latest", is_latest},
          {"version", version}};
}

object draft_detail(const entry& draft) {
  auto out = draft_summary(draft);
  copy_members(out, draft.index,
               {"serverSpecification", "toolSpecification",
                "resourceSpecification", "endpointSpecification"});
  return out;
}

object online_detail(object server) {
  auto out =
      online_summary(text_in(server, "name"), mcp::version_of(server),
                     flag_in(object_in(server, "versionDetail"), "is_latest"));
  for (const auto& [from, to] : {std::pair{"toolSpec", "toolSpecification"},
                                 {"resourceSpec", "resourceSpecification"}}) {
    if (has(server, from))
      out[to] = std::move(server.at(from));
    server.erase(from);
  }
  out["serverSpecification"] = std::move(server);
  return out;
}

response get_mcp_version(const call& in) {
  const auto name = in.required("mcpName");
  const auto version = in.required("version");
  const auto draft = co_await find_draft(in.s, access::action::read, name);
  object out;
  if (text_in(draft.index, "version") == version) {
    out = draft_detail(draft);
  } else {
    auto server = co_await server_detail(in.s, "", name, version);
    out = online_detail(std::move(server));
  }
  out["namespaceId"] = in.s.space;
  co_return data_reply(std::move(out));
}

response list_mcp_versions(const call& in) {
  const auto name = in.required("mcpName");
  const auto status = in.get("status");
  const auto draft = co_await find_draft(in.s, access::action::read, name);
  const auto server = co_await find_server(in.s, "", name);
  if (draft.index.empty() && server.index.empty())
    reject(fault::no_server, "MCP server " + in_backticks(name) + " not found");
  array rows;
  if (!draft.index.empty() && (status.empty() || status == "draft"))
    rows.push_back(draft_summary(draft));
  const auto latest = text_in(server.index, "latestPublishedVersion");
  if (status.empty() || status == "online")
    for (const auto& row :
         std::views::reverse(array_in(server.index, "versionDetails"))) {
      const auto version = text_in(object_of(row), "version");
      rows.push_back(online_summary(name, version, version == latest));
    }
  co_return page_reply(in, std::move(rows));
}

response list_mcp_drafts(const call& in) {
  const auto all = co_await list_drafts(in.s);
  array rows;
  for (const auto& one : all)
    if (matches_name_pattern(one.name(), in.get("mcpName")))
      rows.push_back(draft_summary(one));
  co_return page_reply(in, std::move(rows));
}

response write_mcp_draft(const call& in) {
  const auto mode =
      in.c.request.verb == method::post ? pb::AiPut::CREATE : pb::AiPut::UPDATE;
  auto given = release_in_form(in);
  const auto version = in.get("version");
  if (mcp::version_of(given.spec).empty())
    given.spec["version"] = version;
  if (!version.empty() && version != mcp::version_of(given.spec))
    reject(fault::invalid,
           "`version` differs from the one in `serverSpecification`");
  const auto name = text_in(given.spec, "name");
  co_await put_draft(in.s, std::move(given), mode);
  const auto draft = co_await find_draft(in.s, access::action::write, name);
  co_return data_reply(draft_detail(draft));
}

response delete_mcp_draft(const call& in) {
  const auto name = in.required("mcpName");
  const auto version = in.required("version");
  const bool existed = co_await remove_draft(in.s, name, version);
  if (!existed)
    reject_draft(name, version);
  co_return data_reply(nullptr);
}

/// As in the other registries, there is no review step.
response publish_mcp_draft(const call& in) {
  const auto name = in.required("mcpName");
  const auto version = in.required("version");
  co_await publish_draft(in.s, name, version);
  co_return data_reply(online_summary(name, version, true));
}

} // namespace

void add_mcp_draft_routes(route_table& to) {
  to.add(method::get, "/mcp/version", served<get_mcp_version>);
  to.add(method::get, "/mcp/versions", served<list_mcp_versions>);
  to.add(method::get, "/mcp/draft/list", served<list_mcp_drafts>);
  to.add(method::post, "/mcp/draft", served<write_mcp_draft>);
  to.add(method::put, "/mcp/draft", served<write_mcp_draft>);
  to.add(method::del, "/mcp/draft", served<delete_mcp_draft>);
  to.add(method::post, "/mcp/submit", served<publish_mcp_draft>);
  to.add(method::post, "/mcp/publish", served<publish_mcp_draft>);
  to.add(method::post, "/mcp/force-publish", served<publish_mcp_draft>,
         "console/ai");
}

} // namespace muster::nacos::ai
