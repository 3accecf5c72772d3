#include <boost/json/serialize.hpp>

#include "protocols/apis/nacos/ai/http/call.hpp"
#include "protocols/apis/nacos/codec/names.hpp"
#include "protocols/base/async/offload.hpp"
#include "protocols/base/http/multipart.hpp"

/// Prompts, skills and agent specs over HTTP.
namespace muster::nacos::ai {

namespace {

using http::method;
using pb::AiEdit;
using pb::AiStep;
using response = awaitable<http::response>;

bool is_prompt(const common::route& row) {
  return row.pattern.contains("/ai/prompt");
}

bool is_spec(const common::route& row) {
  return row.pattern.contains("/ai/agentspecs");
}

bool is_of_clients(const common::route& row) {
  return row.needs.where == common::scope::open;
}

std::string_view name_parameter(const common::route& row) {
  if (is_prompt(row))
    return "promptKey";
  if (is_of_clients(row))
    return "name";
  if (row.pattern.contains("/ai/pipelines"))
    return "resourceName";
  return is_spec(row) ? "agentSpecName" : "skillName";
}

std::string_view content_parameter(const common::route& row) {
  if (is_prompt(row))
    return "template";
  return is_spec(row) ? "agentSpecCard" : "skillCard";
}

const layout& kind_of(const call& in) {
  if (is_spec(*in.c.row))
    return asset::specs;
  return is_prompt(*in.c.row) ? asset::prompts : asset::skills;
}

std::string name_of(const call& in) {
  auto name = asset_named(*in.c.row, in.c.request.params());
  if (name.empty())
    reject(fault::missing, &kind_of(in) != &asset::skills
                               ? missing_form(name_parameter(*in.c.row)).text
                               : "Skill name is required");
  return name;
}

std::string version_of(const call& in) {
  return std::string(in.required("version"));
}

// -- reading ------------------------------------------------------------------

bool has_any_tag(const object& index, const array& wanted) {
  const auto& its = array_in(index, "bizTags");
  return wanted.empty() || std::ranges::find_first_of(its, wanted) != its.end();
}

response list_assets(const call& in) {
  const auto& kind = kind_of(in);
  const auto tags = asset::read_tags(in.get("bizTags"));
  auto found = co_await search_entries(in, kind, name_parameter(*in.c.row));
  array rows;
  for (auto& one : found) {
    co_await complete_asset(in.s, one);
    if (has_any_tag(one.index, tags))
      rows.push_back(asset::summary(kind, one.index, in.s.space));
  }
  co_return page_reply(in, std::move(rows));
}

response get_overview(const call& in) {
  const auto& kind = kind_of(in);
  const auto name = name_of(in);
  const auto found = co_await open_asset(in.s, kind, name);
  auto versions = asset::versions_of(kind, found.index);
  if (in.c.row->pattern.ends_with("/versions"))
    co_return page_reply(in, std::move(versions));
  auto out = asset::summary(kind, found.index, in.s.space);
  copy_members(out, found.index, {"versions"});
  out[asset::is_prompt(kind) ? "versionDetails" : "versions"] =
      std::move(versions);
  co_return data_reply(std::move(out));
}

awaitable<object> chosen_version(const call& in) {
  const auto name = name_of(in);
  const asset_choice wanted{name, in.get("version"), in.get("label"),
                            is_of_clients(*in.c.row), in.get("md5")};
  co_return co_await asset_detail(in.s, kind_of(in), wanted);
}

response get_version(const call& in) {
  auto shown = co_await chosen_version(in);
  if (text_in(shown, "md5") == in.get("md5"))
    co_return http::reply(304, "", "");
  co_return data_reply(std::move(shown));
}

/// SDKs poll this route, and notify their listeners when the MD5 changes.
response poll_spec(const call& in) {
  auto shown = co_await chosen_version(in);
  const auto md5 = text_in(shown, "md5");
  const auto version = text_in(shown, "version");
  auto out = md5 == in.get("md5") ? http::reply(304, "", "")
                                  : data_reply(std::move(shown));
  out.headers.emplace_back("ETag", '"' + md5 + '"');
  out.headers.emplace_back("X-Nacos-AgentSpec-Md5", md5);
  out.headers.emplace_back("X-Nacos-AgentSpec-Resolved-Version", version);
  co_return out;
}

response download_skill(const call& in) {
  const auto shown = co_await chosen_version(in);
  const auto md5 = text_in(shown, "md5");
  auto out = http::reply(304, "", "");
  if (md5 != in.get("md5")) {
    const auto files = asset::files_of_skill(shown);
    std::function<result<std::string>()> pack = [&files] {
      return common::write_zip(files);
    };
    auto bytes = co_await common::run_on_worker(std::move(pack));
    out = http::reply(200, "application/zip", answered(std::move(bytes)));
    out.headers.emplace_back("Content-Disposition",
                             "attachment;filename=" + name_of(in) + ".zip");
    out.headers.emplace_back("X-Nacos-Skill-Resolved-Version",
                             text_in(shown, "version"));
  }
  out.headers.emplace_back("ETag", '"' + md5 + '"');
  out.headers.emplace_back("X-Nacos-Skill-Md5", md5);
  co_return out;
}

/// `submit` starts no review, so the list of pipeline runs is always empty.
response list_pipelines(const call& in) {
  in.required("resourceType");
  co_return page_reply(in, array());
}

response get_pipeline(const call& /*in*/) {
  reject(fault::not_found,
         "pipeline not found: this server does not support review pipelines");
}

// -- changes: each step returns the data of its response ----------------------

/// A result of null stands for the version that the change has chosen.
using step = value (*)(const call&, AiEdit&);

response run_step(const call& in, step what, if_absent mode) {
  const auto name = name_of(in);
  value data;
  const asset_edit edit = [&](AiEdit& one) { data = what(in, one); };
  const auto version = co_await edit_asset(in.s, kind_of(in), name, edit, mode);
  co_return data_reply(data.is_null() ? value(version.c_str()) : data);
}

AiStep& add_step(AiEdit& to, AiStep::Kind kind, std::string_view version = {},
                 std::string_view text = {}) {
  auto& out = *to.add_steps();
  out.set_kind(kind);
  out.set_version(std::string(version));
  out.set_text(std::string(text));
  return out;
}

void add_tags(AiEdit& to, std::string_view tags) {
  add_step(to, AiStep::SET_TAGS, {}, serialize(asset::read_tags(tags)));
}

/// Tags in the content apply to all versions.
AiStep& add_content(AiEdit& to, AiStep::Kind kind, std::string_view version,
                    const object& content) {
  auto& out = add_step(to, kind, version, serialize(content));
  if (const auto tags = text_in(content, "bizTags"); !tags.empty())
    add_tags(to, tags);
  return out;
}

template <step What, if_absent Mode = if_absent::reject>
response edited(context& c) {
  return serve(c, [](const call& in) { return run_step(in, What, Mode); });
}

object with_commit_message(const call& in, object content) {
  if (const auto message = in.get("commitMsg"); !message.empty())
    content["commitMsg"] = message;
  return content;
}

object content_of_card(const call& in, const object& card) {
  return with_commit_message(in, is_spec(*in.c.row)
                                     ? asset::spec_content(card)
                                     : asset::skill_content(card));
}

object content_sent(const call& in) {
  if (is_prompt(*in.c.row))
    return asset::prompt_content(in.c.request.params().get("template"),
                                 in.get("variables"), in.get("commitMsg"));
  const auto parameter = content_parameter(*in.c.row);
  auto card = parse_object(in.required(parameter), parameter);
  card["name"] = name_of(in);
  return content_of_card(in, card);
}

value set_metadata(const call& in, AiEdit& one) {
  if (const auto sent = in.c.request.params().find("description"))
    add_step(one, AiStep::SET_DESCRIPTION, {}, *sent);
  if (const auto sent = in.c.request.params().find("bizTags"))
    add_tags(one, *sent);
  return true;
}

value set_description(const call& in, AiEdit& one) {
  add_step(one, AiStep::SET_DESCRIPTION, {}, in.get("description"));
  return "ok";
}

value set_tags(const call& in, AiEdit& one) {
  add_tags(one, in.get("bizTags"));
  return "ok";
}

value set_scope(const call& in, AiEdit& one) {
  const bool is_private = same_letters(in.required("scope"), "PRIVATE");
  if (!is_private && !same_letters(in.get("scope"), "PUBLIC"))
    reject(fault::invalid, "`scope` must be `PUBLIC` or `PRIVATE`");
  add_step(one, AiStep::SET_PRIVATE).set_flag(is_private);
  return "ok";
}

value set_labels(const call& in, AiEdit& one) {
  add_step(one, AiStep::SET_LABELS, {}, in.required("labels"));
  return "ok";
}

value bind_label(const call& in, AiEdit& one) {
  add_step(one, AiStep::BIND_LABEL, version_of(in), in.get("label"));
  return true;
}

value unbind_label(const call& in, AiEdit& one) {
  add_step(one, AiStep::UNBIND_LABEL, {}, in.get("label"));
  return true;
}

value publish_at_once(const call& in, AiEdit& one) {
  const auto version = version_of(in);
  add_content(one, AiStep::ADD_PUBLISHED, version, content_sent(in));
  return set_metadata(in, one);
}

value replace_draft(const call& in, AiEdit& one) {
  add_content(one, AiStep::REPLACE_DRAFT, {}, content_sent(in));
  return "ok";
}

value drop_draft(const call& /*in*/, AiEdit& one) {
  add_step(one, AiStep::DROP_DRAFT);
  return "ok";
}

value submit(const call& in, AiEdit& one) {
  add_step(one, AiStep::SUBMIT, in.get("version"));
  return nullptr;
}

value publish(const call& in, AiEdit& one) {
  const bool is_forced = in.c.row->pattern.ends_with("/force-publish");
  add_step(one, is_forced ? AiStep::FORCE_PUBLISH : AiStep::PUBLISH,
           version_of(in))
      .set_flag(in.flag("updateLatestLabel", true));
  return "ok";
}

value set_online(const call& in, AiEdit& one) {
  const bool online = in.c.row->pattern.ends_with("/online");
  const bool is_of_all =
      same_letters(in.get("scope"), is_spec(*in.c.row) ? "agentspec" : "skill")
      || in.get("version").empty();
  if (is_of_all && !is_prompt(*in.c.row))
    add_step(one, AiStep::SET_ENABLED).set_flag(online);
  else
    add_step(one, AiStep::SET_ONLINE, version_of(in)).set_flag(online);
  return "ok";
}

value erase_asset(const call& in, AiEdit& one) {
  add_step(one, AiStep::ERASE);
  return is_prompt(*in.c.row) ? value(true) : value("ok");
}

/// Returns an agent spec's latest version, or else its newest one, or "".
awaitable<std::string> usual_base(const call& in, const std::string& name) {
  const auto found = co_await open_entry(in.s, asset::specs, name);
  const auto& rows = array_in(found.index, "versionDetails");
  if (rows.empty() || has(found.index, "latestVersion"))
    co_return text_in(found.index, "latestVersion");
  co_return text_in(object_of(rows.back()), "version");
}

object empty_spec(const std::string& name) {
  object card;
  card["name"] = name;
  card["content"] = serialize(card);
  return asset::spec_content(card);
}

/// Returns the content in the request, or else a copy of the base version.
awaitable<object> draft_content(const call& in, const std::string& name) {
  std::string base(in.get("basedOnVersion"));
  if (!in.get(content_parameter(*in.c.row)).empty()
      || (base.empty() && !is_spec(*in.c.row)))
    co_return content_sent(in);
  if (base.empty())
    base = co_await usual_base(in, name);
  if (base.empty())
    co_return with_commit_message(in, empty_spec(name));
  const asset_choice wanted{
      .name = name, .version = base, .only_served = false};
  auto from = co_await asset_detail(in.s, kind_of(in), wanted);
  from.erase("bizTags"); // tags apply to all versions
  if (!is_prompt(*in.c.row))
    co_return content_of_card(in, from);
  auto out = asset::prompt_content(text_in(from, "template"),
                                   in.get("variables"), in.get("commitMsg"));
  if (in.get("variables").empty())
    out["variables"] = array_in(from, "variables");
  co_return out;
}

response add_draft(const call& in) {
  const auto name = name_of(in);
  const auto content = co_await draft_content(in, name);
  const asset_edit edit = [&](AiEdit& one) {
    add_content(one, AiStep::ADD_DRAFT, in.get("targetVersion"), content);
    set_metadata(in, one);
  };
  const auto version =
      co_await edit_asset(in.s, kind_of(in), name, edit, if_absent::create);
  co_return data_reply(version.c_str());
}

result<object> unpack_asset(const layout& kind, std::string_view bytes) {
  try {
    const auto files = answered(common::read_zip(bytes, asset::skill_limits));
    return asset::is_spec(kind) ? asset::spec_of_files(files)
                                : asset::skill_of_files(files);
  } catch (const rejection& why) {
    return std::unexpected(why.cause);
  }
}

response upload_asset(const call& in) {
  const auto& request = in.c.request;
  const auto bytes =
      common::find_part(request.header("Content-Type"), request.body, "file");
  if (!bytes)
    reject(fault::missing, missing_form("file", "MultipartFile").text);
  std::function<result<object>()> unpack = [&] {
    return unpack_asset(kind_of(in), *bytes);
  };
  auto got = co_await common::run_on_worker(std::move(unpack));
  const auto content = with_commit_message(in, answered(std::move(got)));
  const auto name = text_in(content, "name");
  in.c.request.changed_resources.add(
      resource_of(request.params().get("namespaceId"), name));
  std::string version(in.get("targetVersion"));
  if (version.empty())
    version = text_in(content, "version");
  const asset_edit edit = [&](AiEdit& one) {
    add_content(one, AiStep::UPLOAD, version, content)
        .set_flag(in.flag("overwrite", false));
  };
  co_await edit_asset(in.s, kind_of(in), name, edit, if_absent::create);
  co_return data_reply(name.c_str());
}

} // namespace

std::string asset_named(const common::route& row,
                        const common::params& params) {
  if (!is_prompt(row) && row.pattern.ends_with("/draft")
      && row.verb != method::del)
    return name_within(params, content_parameter(row), name_parameter(row));
  if (row.pattern.ends_with("/upload"))
    return {};
  return std::string(trim(params.get(name_parameter(row))));
}

void add_asset_routes(route_table& to) {
  for (const auto* each : {"/prompt", "/skills", "/agentspecs"}) {
    const std::string root = each;
    to.add(method::get, root + "/list", served<list_assets>);
    to.add(method::get, root + "/version", served<get_version>);
    to.add(method::del, root, edited<erase_asset, if_absent::create>);
    to.add(method::post, root + "/draft", served<add_draft>);
    to.add(method::put, root + "/draft", edited<replace_draft>);
    to.add(method::del, root + "/draft", edited<drop_draft>);
    to.add(method::post, root + "/submit", edited<submit>);
    to.add(method::post, root + "/publish", edited<publish>);
    to.add(method::post, root + "/force-publish", edited<publish>,
           "console/ai");
    to.add(method::post, root + "/online", edited<set_online>);
    to.add(method::post, root + "/offline", edited<set_online>);
    to.add(method::put, root + "/labels", edited<set_labels>);
    to.add(method::put, root + "/biz-tags", edited<set_tags>);
  }
  for (const auto* path : {"/prompt/versions", "/prompt/governance",
                           "/prompt/metadata", "/skills", "/agentspecs"})
    to.add(method::get, path, served<get_overview>);
  to.add(method::post, "/prompt", edited<publish_at_once, if_absent::create>);
  to.add(method::get, "/prompt/detail", served<get_version>);
  to.add(method::put, "/prompt/description", edited<set_description>);
  to.add(method::put, "/prompt/metadata", edited<set_metadata>);
  to.add(method::put, "/prompt/label", edited<bind_label>);
  to.add(method::del, "/prompt/label", edited<unbind_label>);
  to.add(method::get, "/skills/version/download", served<download_skill>);
  to.add(method::put, "/skills/scope", edited<set_scope>);
  to.add(method::post, "/skills/upload", served<upload_asset>);
  to.add(method::put, "/agentspecs/scope", edited<set_scope>);
  to.add(method::post, "/agentspecs/upload", served<upload_asset>);
  to.add(method::get, "/pipelines", served<list_pipelines>);
  to.add(method::get, "/pipelines/{pipelineId}", served<get_pipeline>);
  to.add_open("/v3/client/ai/agentspecs", served<poll_spec>);
  to.add_open("/v3/client/ai/prompt", served<get_version>);
  to.add_open("/v3/client/ai/skills", served<download_skill>);
}

} // namespace muster::nacos::ai
