#include "protocols/apis/conflux/operations/views.hpp"

#include "actors/core/base/base64.hpp"
#include "actors/core/base/utc_text.hpp"
#include "actors/core/base/utf8.hpp"
#include "actors/core/model/conflux/domain.hpp"

namespace muster::conflux {

namespace {

json::value text_or_null(std::string_view text) {
  return text.empty() ? json::value() : json::value(text);
}

json::object
labels_view(const google::protobuf::RepeatedPtrField<pb::Label>& all) {
  json::object out;
  for (const auto& label : all)
    out[label.name()] = label.value();
  return out;
}

json::object namespace_view(const pb::Name& of) {
  return {{"tenant", of.tenant()}, {"app", of.app()}, {"env", of.env()}};
}

json::object plan_view(const pb::Plan& plan) {
  json::object out;
  if (plan.has_publish()) {
    out["type"] = "publish";
    out["version_id"] = plan.publish().version();
    out["canary_labels"] = labels_view(plan.publish().canary_labels());
    out["make_default_after_mins"] = plan.publish().make_default_after_mins();
  } else if (plan.has_rollback()) {
    out["type"] = "rollback";
    out["version_id"] = plan.rollback().version();
    out["mode"] = plan.rollback().is_emergency() ? "emergency" : "stable_only";
  } else {
    out["type"] = "releases";
    out["releases"] = rules_view(plan.rules().rules());
  }
  out["comment"] = plan.comment();
  return out;
}

} // namespace

std::string path_text(const pb::Name& name) {
  return name.tenant() + "/" + name.app() + "/" + name.env() + "/"
         + name.name();
}

std::string proposal_text(std::uint64_t id) {
  return "prop-" + std::to_string(id);
}

json::object view_of(const pb::Rule& rule) {
  json::object out;
  out["labels"] = labels_view(rule.labels());
  out["version_id"] = rule.version();
  out["priority"] = rule.priority();
  return out;
}

json::array
rules_view(const google::protobuf::RepeatedPtrField<pb::Rule>& all) {
  json::array out;
  for (const auto& rule : all)
    out.emplace_back(view_of(rule));
  return out;
}

json::value view_of(const pb::Retention& policy) {
  if (policy.rules().empty())
    return nullptr;
  json::array rules;
  for (const auto& rule : policy.rules())
    rules.emplace_back(json::object{{"type", rule.is_days() ? "days" : "count"},
                                    {"keep", rule.amount()}});
  json::object out;
  out["strategy"] = policy.needs_all() ? "AND" : "OR";
  out["rules"] = std::move(rules);
  return out;
}

json::object view_of(const pb::Config& config) {
  json::object out;
  out["id"] = config.id();
  out["namespace"] = namespace_view(config.name());
  out["name"] = config.name().name();
  out["format"] = config.format();
  out["latest_version_id"] = config.latest_version();
  out["version_count"] = config.versions();
  out["releases"] = rules_view(config.rules());
  out["revision"] = config.release_revision();
  out["etag"] = model::releases_domain::etag_of(config);
  out["schema"] = text_or_null(config.schema());
  out["retention_policy"] = view_of(config.retention());
  auto& approval = out["approval_settings"].emplace_object();
  approval["required"] = config.approval().is_required();
  approval["webhook_id"] = nullptr;
  if (config.approval().webhook() != 0)
    approval["webhook_id"] = config.approval().webhook();
  out["is_encrypted"] = config.is_encrypted();
  out["next_default"] = nullptr;
  if (config.promoted_version() != 0)
    out["next_default"] =
        json::object{{"version_id", config.promoted_version()},
                     {"at", rfc3339_millis(config.promote_at_ms())}};
  out["mirror_note"] = text_or_null(config.mirror_note());
  out["created_at"] = rfc3339_millis(config.created_ms());
  out["updated_at"] = rfc3339_millis(config.updated_ms());
  return out;
}

json::object view_of(const pb::Version& version, std::uint64_t config) {
  json::object out;
  out["id"] = version.id();
  out["config_id"] = config;
  out["format"] = version.format();
  out["content_hash"] = text_or_null(version.hash());
  out["size"] = version.size();
  out["creator"] = version.creator();
  out["description"] = version.description();
  out["is_encrypted"] = version.has_envelope();
  out["kek_id"] = text_or_null(version.envelope().kek());
  out["created_at"] = rfc3339_millis(version.created_ms());
  return out;
}

void add_content(json::object& to, std::string_view content) {
  const bool is_text = is_utf8(content);
  if (is_text)
    to["content"] = content;
  else
    to["content"] = encode(base64::plain, content);
  to["content_encoding"] = is_text ? "text" : "base64";
}

json::object view_of(const pb::Proposal& proposal) {
  json::object out;
  out["id"] = proposal_text(proposal.id());
  out["status"] = pb::Proposal::Status_Name(proposal.status());
  out["config_id"] = proposal.config();
  out["namespace"] = namespace_view(proposal.name());
  out["name"] = proposal.name().name();
  out["proposer"] = proposal.proposer();
  out["created_at"] = rfc3339_millis(proposal.created_ms());
  out["base_revision"] = proposal.base_revision();
  out["proposed_changes"] = plan_view(proposal.plan());
  if (proposal.is_by_policy()) {
    out["required_by_policy"] = true;
    out["rolled_back"] = proposal.is_rolled_back();
  }
  auto& history = out["history"].emplace_array();
  for (const auto& step : proposal.history())
    history.emplace_back(
        json::object{{"event", step.status() == pb::Proposal::PENDING
                                   ? "CREATED"
                                   : pb::Proposal::Status_Name(step.status())},
                     {"actor", step.actor()},
                     {"comment", step.comment()},
                     {"timestamp", rfc3339_millis(step.time_ms())}});
  return out;
}

} // namespace muster::conflux
