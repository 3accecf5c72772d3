#include <algorithm>
#include <utility>

#include "actors/core/model/conflux/rules.hpp"
#include "protocols/apis/conflux/operations/steps.hpp"
#include "protocols/base/text/words.hpp"
#include "protocols/frontend/module/change_source.hpp"

/// Operations on release rules and proposals.
namespace muster::conflux {

using namespace steps;

namespace {

using status = pb::Proposal::Status;

/// The differences between the three ways to change rules.
struct way {
  std::string_view kind;
  std::string_view words;
  result<pb::Change::Act> (*read_plan)(const json::object&);
};

constexpr way by_rules{"rules", "releases rules description if_revision",
                       &extract::rules};
constexpr way by_rollback{
    "rollback", "version_id target_version_id mode description if_revision",
    &extract::rollback};
constexpr way by_publish{
    "publish",
    "content content_encoding encoding format description encryption "
    "validate_only version_id strategy label. make_default_after_mins "
    "if_revision",
    &extract::publish};

/// Whether it releases the version of a canary to everyone.
bool promotes_canary(const pb::Plan::Publish& publish,
                     const pb::Config& config) {
  return publish.has_version() && publish.canary_labels().empty()
         && std::ranges::any_of(config.rules(), [&](const pb::Rule& rule) {
              return !rule.labels().empty()
                     && rule.version() == publish.version();
            });
}

awaitable<result<api_response>> change_rules(const call& by, const way& how,
                                             json::object asked) {
  MUSTER_CO_TRY(extract::check_change_fields(asked, how.words));
  auto plan = how.read_plan(asked);
  MUSTER_CO_TRY(plan);
  const auto found = co_await locate(by, asked, act::publish);
  MUSTER_CO_TRY(found);
  const auto& config = found->configs(0);
  if (extract::has_content(asked)) {
    if (!may(by.caller, act::write, config.name()))
      co_return std::unexpected(
          admit(by, act::write, config.name(), nullptr).error());
    auto content = extract::content_of(asked);
    MUSTER_CO_TRY(content);
    const bool is_only_checked = content->is_only_checked;
    auto fresh =
        co_await prepare(by, config, tenant_in(*found), std::move(*content));
    MUSTER_CO_TRY(fresh);
    if (is_only_checked)
      co_return valid();
    *plan->mutable_plan()->mutable_publish()->mutable_fresh() =
        std::move(*fresh);
  }
  if (promotes_canary(plan->plan().publish(), config)
      && frontend::is_upgrade_complete(
          by.node, model::releases_domain::canary_end_command_set))
    plan->mutable_plan()->mutable_publish()->set_ends_canaries(true);
  auto what = change_by(by, how.kind, asked);
  plan->set_config(config.id());
  *what.mutable_act() = std::move(*plan);
  const auto done =
      co_await change(by, act::publish, config.name(), std::move(what));
  MUSTER_CO_TRY(done);
  co_return released(*done);
}

/// Which proposals a list shows.
struct wanted_proposals {
  std::string tenant;
  std::string status; ///< empty matches any
  std::uint64_t config = 0;
};

result<wanted_proposals> wanted_of(const json::object& asked) {
  const auto below = extract::name_parts(asked);
  MUSTER_TRY(below);
  const auto word = extract::text(asked, "status");
  MUSTER_TRY(word);
  const auto config = extract::number(asked, "config_id");
  MUSTER_TRY(config);
  wanted_proposals out{below->tenant(), {}, *config};
  for (int one = 0; one < pb::Proposal::Status_ARRAYSIZE; ++one)
    if (common::same_letters(*word, pb::Proposal::Status_Name(one)))
      out.status = pb::Proposal::Status_Name(one);
  if (out.status.empty() && !word->empty())
    return fail(errc::invalid_argument,
                "\"status\" must be PENDING, APPROVED, REJECTED, CANCELED, "
                "EXECUTED or FAILED");
  return out;
}

bool sift_proposals(const access::caller& who, const wanted_proposals& wanted,
                    pb::Found& page) {
  const auto is_left_out = [&](const pb::Proposal& one) {
    return !may(who, act::list, one.name())
           || (wanted.config != 0 && one.config() != wanted.config)
           || (!wanted.status.empty()
               && wanted.status != pb::Proposal::Status_Name(one.status()));
  };
  auto& all = *page.mutable_proposals();
  all.erase(std::remove_if(all.begin(), all.end(), is_left_out), all.end());
  return !all.empty();
}

awaitable<result<pb::Proposal>>
find_proposal(const call& by, const json::object& asked, act wants) {
  const auto id = extract::proposal_id(asked);
  MUSTER_CO_TRY(id);
  pb::Read what;
  what.set_proposal(*id);
  auto found = co_await read(by.node, by.meta, std::move(what),
                             consistency::linearizable);
  MUSTER_CO_TRY(found);
  if (found->proposals().empty())
    co_return fail(errc::not_found,
                   "there is no proposal " + proposal_text(*id));
  auto& it = *found->mutable_proposals(0);
  MUSTER_CO_TRY(admit(by, wants, it.name(), tenant_in(*found)));
  co_return std::move(it);
}

awaitable<result<api_response>> decide(const call& by, json::object asked,
                                       status to) {
  const auto comment = extract::text(asked, "comment");
  MUSTER_CO_TRY(comment);
  const auto approver = extract::text(asked, "approver");
  MUSTER_CO_TRY(approver);
  const auto it = co_await find_proposal(by, asked, act::publish);
  MUSTER_CO_TRY(it);
  auto what = change_by(by, pb::Proposal::Status_Name(to), asked);
  if (const auto& role = it->approvers().role();
      it->has_approvers() && frontend::has_role(by.node, what.actor(), role))
    what.mutable_decide()->set_role(role);
  // Callers can name themselves only while authentication is disabled.
  if (what.actor().empty() && to != pb::Proposal::CANCELED)
    what.set_actor(*approver);
  what.mutable_decide()->set_proposal(it->id());
  what.mutable_decide()->set_to(to);
  what.mutable_decide()->set_comment(*comment);
  const auto done =
      co_await change(by, act::publish, it->name(), std::move(what));
  MUSTER_CO_TRY(done);
  co_return api_response{200, view_of(done->proposal())};
}

} // namespace

awaitable<result<api_response>> get_releases(const call& by,
                                             json::object asked) {
  const auto found = co_await locate(by, asked, act::read);
  MUSTER_CO_TRY(found);
  const auto& config = found->configs(0);
  json::object out;
  out["config_id"] = config.id();
  out["revision"] = config.release_revision();
  out["releases"] = rules_view(config.rules());
  co_return api_response{200, std::move(out)};
}

awaitable<result<api_response>> put_releases(const call& by,
                                             json::object asked) {
  return change_rules(by, by_rules, std::move(asked));
}

awaitable<result<api_response>> publish(const call& by, json::object asked) {
  return change_rules(by, by_publish, std::move(asked));
}

awaitable<result<api_response>> rollback(const call& by, json::object asked) {
  return change_rules(by, by_rollback, std::move(asked));
}

awaitable<result<api_response>> resolve(const call& by, json::object asked) {
  if (const auto known = extract::check_known_fields(asked, "labels label.");
      !known)
    co_return fail(errc::invalid_argument,
                   known.error().message
                       + "; pass labels as label.<name>=<value>");
  const auto labels = extract::labels(asked);
  MUSTER_CO_TRY(labels);
  const auto found = co_await locate(by, asked, act::read);
  MUSTER_CO_TRY(found);
  const auto& config = found->configs(0);
  const model::releases::label_list shown(labels->begin(), labels->end());
  const auto* rule = model::releases::match(config.rules(), shown);
  if (rule == nullptr)
    co_return fail(errc::not_found, "no release rule of "
                                        + path_text(config.name())
                                        + " matches these labels");
  json::object out;
  out["config_id"] = config.id();
  out["version_id"] = rule->version();
  out["rule"] = view_of(*rule);
  auto& echo = out["labels"].emplace_object();
  for (const auto& label : shown)
    echo[label.name()] = label.value();
  co_return api_response{200, std::move(out)};
}

awaitable<result<api_response>> list_proposals(const call& by,
                                               json::object asked) {
  const auto wanted = wanted_of(asked);
  MUSTER_CO_TRY(wanted);
  pb::Read what;
  what.set_proposals_of(wanted->tenant);
  MUSTER_CO_TRY(extract::page(asked, what));
  std::function<bool(pb::Found&)> filter_page = [&by,
                                                 &wanted](pb::Found& page) {
    return sift_proposals(by.caller, *wanted, page);
  };
  const auto found =
      co_await filtered_page(by, std::move(what), std::move(filter_page));
  MUSTER_CO_TRY(found);
  std::vector<const pb::Name*> names;
  for (const auto& one : found->proposals())
    names.push_back(&one.name());
  const auto closed = co_await suspended_tenants(by, *found, std::move(names));
  MUSTER_CO_TRY(closed);
  json::array items;
  for (const auto& one : found->proposals())
    if (!closed->contains(one.name().tenant()))
      items.emplace_back(view_of(one));
  co_return page_of("proposals", std::move(items), found->next());
}

awaitable<result<api_response>> get_proposal(const call& by,
                                             json::object asked) {
  const auto it = co_await find_proposal(by, asked, act::read);
  MUSTER_CO_TRY(it);
  co_return api_response{200, view_of(*it)};
}

awaitable<result<api_response>> approve(const call& by, json::object asked) {
  return decide(by, std::move(asked), pb::Proposal::APPROVED);
}

awaitable<result<api_response>> reject(const call& by, json::object asked) {
  return decide(by, std::move(asked), pb::Proposal::REJECTED);
}

awaitable<result<api_response>> cancel(const call& by, json::object asked) {
  return decide(by, std::move(asked), pb::Proposal::CANCELED);
}

} // namespace muster::conflux
