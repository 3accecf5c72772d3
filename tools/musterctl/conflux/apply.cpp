// Implements `apply`, which reads and validates everything before it changes
// anything.
#include <algorithm>
#include <functional>
#include <map>
#include <optional>
#include <set>

#include "tools/musterctl/apply/file_tree.hpp"
#include "tools/musterctl/apply/report.hpp"
#include "tools/musterctl/conflux/plan.hpp"
#include "tools/musterctl/conflux/preconditions.hpp"
#include "tools/musterctl/io/diagnostics.hpp"

namespace muster::ctl::conflux {

namespace {

using gitops::can_be_folder;
using gitops::fault_list;
using gitops::report;
using gitops::stop_for;

using configs_by_path = std::map<std::string, json::value>;
/// Empty without `--policy-node`.
using policy_node = std::optional<gitops::policy_source>;

/// `path` starts with the tenant.
std::optional<gitops::protected_config> policy_of(policy_node& policies,
                                                  const std::string& path) {
  if (!policies)
    return std::nullopt;
  const auto slash = path.find('/');
  return gitops::protected_config(*policies, "conflux", path.substr(0, slash),
                                  path.substr(slash + 1));
}

/// In a dry run, a user with read-only access still sees the differences.
void check(const std::string& path, report& outcome,
           const std::function<void()>& validation) {
  try {
    validation();
  } catch (const stop& refusal) {
    if (!outcome.is_dry() || refusal.why.code != errc::permission_denied)
      throw;
    print_notice(path + " was not validated: " + refusal.why.message);
    outcome.add_denied(path);
  }
}

/// Collects the errors of all configs, but reports an unavailable node at once.
void collect_fault(fault_list& faults, const std::string& path,
                   const std::function<void()>& step) {
  try {
    step();
  } catch (const stop& refusal) {
    faults.add(path, refusal.why);
  }
}

/// Returns the configs in the folder's applications that have no file.
configs_by_path strays_of(const client& api_client,
                          const desired_folder& folder,
                          const std::string& tenant) {
  std::set<std::string> known;
  for (const auto& config : folder.configs)
    known.insert(config.path());
  configs_by_path strays;
  std::set<std::string> unmanaged;
  for (const auto& config : api_client.all(
           "/api/v1/mgt/configs?" + encoded({{"tenant", tenant}}), "configs")) {
    const auto& place = value_at(config, "namespace");
    std::string path;
    for (const auto* part : {"tenant", "app", "env"})
      path += stringify(place, part) + '/';
    const auto app = stringify(place, "app");
    const auto name = stringify(config, "name");
    if (std::ranges::count(folder.applications, std::pair{tenant, app}) == 0)
      unmanaged.insert(app);
    else if (!known.contains(path + name) && can_be_config(name)
             && can_be_folder(stringify(place, "env")))
      strays[path + name] = config;
  }
  // Git removes a directory together with its last file.
  for (const auto& app : unmanaged)
    print_notice(
        (tenant + '/')
            .append(app)
            .append(" has configs but no directory, so --prune skips it; to "
                    "delete them, add the directory with a .gitkeep file"));
  return strays;
}

void validate_deletion(const client& api_client, const json::value& config) {
  if (value_at(config, {"approval_settings", "required"}) == true)
    refuse("cannot be pruned while it requires approval");
  // A node without entity tags cannot validate a deletion either.
  if (!value_at(config, "etag").is_null())
    api_client.send("DELETE", path_by_id(config) + "?validate_only=true",
                    nullptr);
}

configs_by_path deletions_for(const client& api_client,
                              const desired_folder& folder, bool prunes,
                              report& outcome, fault_list& faults) {
  std::set<std::string> tenants;
  if (prunes || outcome.is_dry())
    for (const auto& application : folder.applications)
      tenants.insert(application.first);
  configs_by_path strays;
  for (const auto& tenant : tenants)
    collect_fault(faults, tenant,
                  [&] { strays.merge(strays_of(api_client, folder, tenant)); });
  for (const auto& stray : strays) {
    const auto& path = stray.first;
    const auto validation = [&] {
      validate_deletion(api_client, stray.second);
    };
    if (prunes)
      collect_fault(faults, path, [&] { check(path, outcome, validation); });
    else
      print_notice(path + " has no file; --prune would delete it");
  }
  return prunes ? strays : configs_by_path{};
}

std::vector<plan> plans_for(const client& api_client, policy_node& policies,
                            const desired_folder& folder,
                            const std::string& message, report& outcome,
                            fault_list& faults) {
  std::vector<plan> plans;
  for (const auto& config : folder.configs)
    collect_fault(faults, config.path(), [&] {
      plans.push_back(make_plan(api_client, config, message,
                                policy_of(policies, config.path())));
      // It refuses what cannot be requested.
      first_request(plans.back());
      if (plans.back().changes())
        check(config.path(), outcome,
              [&] { validate(api_client, plans.back()); });
    });
  return plans;
}

/// Names the effects that the action alone would hide.
void explain(const plan& change, const std::string& action) {
  const auto path = change.wanted->path();
  if (action == "create" && change.needs_approval()
      && change.versions.size() > 1)
    print_notice(
        path
        + ": the default release needs no approval, but the other rules become "
          "a proposal");
  if ((action == "propose" || action == "rejected") && !change.settings.empty())
    print_notice(path + ": the settings change without approval");
}

std::string action_of(const plan& what) {
  if (what.there.is_null())
    return "create";
  if (const auto status = stringify(what.proposal, "status");
      status == "REJECTED" || status == "FAILED")
    return "rejected";
  if (!what.changes())
    return what.rules_differ ? "wait" : "none";
  return what.changes_rules() && what.needs_approval() ? "propose" : "update";
}

/// Empty for a proposal that only waits for approval, or is rejected.
std::string state_of(const plan& what) {
  if (value_at(what.proposal, "rolled_back") == true)
    return "ROLLED_BACK";
  const bool is_staged = value_at(what.proposal, "required_by_policy") == true
                         || !what.needs_approval();
  return is_staged && stringify(what.proposal, "status") == "APPROVED"
             ? "RUNNING"
             : "";
}

void carry_one(const client& api_client, policy_node& policies, plan& one,
               report& to) {
  const auto path = one.wanted->path();
  const auto diff = one.diff;
  auto action = action_of(one);
  if (const auto& tenant = one.wanted->tenant; policies && action == "none")
    if (const auto other = policies->rollout_of("conflux", tenant,
                                                path.substr(tenant.size() + 1)))
      return to.add(path, "conflict", other->id, "", other->state);
  // Without approvers, a request completes at once.
  for (const auto* part : {"PUBLISH", "SET_SCHEMA"}) {
    const auto wanted = first_request(one);
    if (!wanted || !one.policy || wanted->action != part)
      continue;
    const auto made = one.policy->propose(*wanted, to.is_dry());
    if (made.state != "COMPLETED" && wanted->action == "SET_SCHEMA"
        && one.rules_differ)
      warn(path + ": the change has only the schema; apply again after it");
    if (made.state != "COMPLETED")
      return to.add(path, made.action, made.change, diff, made.state);
    one = make_plan(api_client, *one.wanted, one.comment, one.policy);
  }
  const bool was_proposed = !one.proposal.is_null();
  explain(one, action);
  if (one.changes() && !to.is_dry())
    follow(api_client, one);
  // A policy can require a proposal that the config's settings do not.
  const bool is_proposed =
      to.is_dry()
          ? one.changes_rules() && one.policy && one.policy->needs_request()
          : !was_proposed && !one.proposal.is_null();
  if (action == "update" && is_proposed)
    action = "propose";
  to.add(path, action, stringify(one.proposal, "id"), diff, state_of(one));
}

void prune_one(const client& api_client, policy_node& policies,
               const configs_by_path::value_type& stray,
               const std::string& message, report& to) {
  const auto& [path, config] = stray;
  if (const auto policy = policy_of(policies, path);
      policy && policy->needs_request()) {
    const auto made =
        policy->propose({.action = "DELETE", .message = message}, to.is_dry());
    if (made.state != "COMPLETED")
      return to.add(path, made.action, made.change, gitops::deletion_text,
                    made.state);
  } else if (!to.is_dry()) {
    send_if_unchanged(api_client, config, "DELETE", "", {});
  }
  to.add(path, "delete", "", "");
}

void carry_all(const client& api_client, policy_node& policies,
               std::vector<plan>& plans, const configs_by_path& strays,
               const std::string& message, report& to) {
  std::string at;
  try {
    for (auto& one : plans) {
      at = one.wanted->path();
      carry_one(api_client, policies, one, to);
    }
    for (const auto& stray : strays) {
      at = stray.first;
      prune_one(api_client, policies, stray, message, to);
    }
  } catch (const stop& refusal) {
    to.abort(at, refusal.why);
  }
}

} // namespace

std::string apply_folder(const command_options& wanted) {
  const auto folder = read_folder(wanted.file);
  auto api_client = client::of_user(wanted);
  api_client.enable_quota_wait();
  policy_node policies;
  if (!wanted.main_port.empty()) {
    auto node = must(node_client::of_user({wanted.main_port, wanted.ca}));
    // A login is saved for one port, but its token is valid on both.
    if (!api_client.token().empty())
      node.set_token(api_client.token());
    policies.emplace(std::move(node), false);
  }
  report done(wanted);
  fault_list faults;
  // These are listed first, so that a config created during the run is kept.
  const auto strays =
      deletions_for(api_client, folder, wanted.prunes, done, faults);
  auto plans =
      plans_for(api_client, policies, folder, wanted.description, done, faults);
  faults.stop_if_any();
  stop_for(exceeded_quotas(api_client, plans), errc::resource_exhausted);
  carry_all(api_client, policies, plans, strays, wanted.description, done);
  if (policies)
    policies->warn_of_other_changes("conflux", folder.applications, done);
  done.finish();
  return {};
}

} // namespace muster::ctl::conflux
