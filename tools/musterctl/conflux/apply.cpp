// Implements `apply`, which reads and validates everything before it changes
// anything.
#include <map>
#include <set>

#include "tools/musterctl/apply/file_tree.hpp"
#include "tools/musterctl/apply/report.hpp"
#include "tools/musterctl/conflux/plan.hpp"

namespace muster::ctl::conflux {

namespace {

using gitops::can_be_folder;
using gitops::report;
using gitops::stop_for;

/// In a dry run, a user with read-only access still sees the differences.
void check(const client& api_client, const plan& what, bool is_dry) {
  try {
    validate(api_client, what);
  } catch (const stop& refusal) {
    if (!is_dry || refusal.why.code != errc::permission_denied)
      throw;
    say(what.wanted->path() + " was not validated: " + refusal.why.message);
  }
}

/// Reports the errors of all files together, but an unavailable node only once.
std::vector<plan> plans_for(const client& api_client,
                            const wanted_folder& folder,
                            const std::string& message, bool is_dry) {
  std::vector<plan> plans;
  std::vector<std::string> faults;
  for (const auto& config : folder.configs)
    try {
      plans.push_back(make_plan(api_client, config, message));
      if (plans.back().changes())
        check(api_client, plans.back(), is_dry);
    } catch (const stop& refusal) {
      const auto& why = refusal.why;
      if (why.code == errc::unauthenticated || why.code == errc::unavailable)
        refuse(without_unknown_outcome(why).message + "; nothing was changed",
               why.code);
      faults.push_back(config.path() + ": " + why.message);
    }
  stop_for(faults);
  return plans;
}

/// Returns, by path, the configs in the folder's applications that have no
/// file.
std::map<std::string, json::value> strays_of(const client& api_client,
                                             const wanted_folder& folder) {
  std::set<std::string> known;
  for (const auto& config : folder.configs)
    known.insert(config.path());
  std::map<std::string, json::value> out;
  for (const auto& [tenant, app] : folder.applications)
    for (const auto& config :
         api_client.all("/api/v1/mgt/configs?"
                            + encoded({{"tenant", tenant}, {"app", app}}),
                        "configs")) {
      std::string path;
      for (const auto* part : {"tenant", "app", "env"})
        path += text_at(member(config, "namespace"), part) + '/';
      const auto name = text_at(config, "name");
      if (!known.contains(path + name) && can_be_config(name)
          && can_be_folder(text_at(member(config, "namespace"), "env")))
        out[path + name] = config;
    }
  std::vector<std::string> faults;
  for (const auto& [path, config] : out)
    if (member(member(config, "approval_settings"), "required") == true)
      faults.push_back(path + ": cannot be pruned while it requires approval");
  stop_for(faults);
  return out;
}

std::string action_of(const plan& what) {
  if (what.there.is_null())
    return "create";
  if (text_at(what.proposal, "status") == "REJECTED")
    return "rejected";
  if (!what.changes())
    return what.rules_differ ? "wait" : "none";
  return what.changes_rules() && what.needs_approval() ? "propose" : "update";
}

void carry_all(const client& api_client, std::vector<plan>& plans,
               const std::map<std::string, json::value>& strays, report& to) {
  std::string at;
  try {
    for (auto& one : plans) {
      at = one.wanted->path();
      const auto action = action_of(one);
      if (one.changes() && !to.is_dry())
        follow(api_client, one);
      to.add(at, action, text_at(one.proposal, "id"), one.diff);
    }
    for (const auto& [path, config] : strays) {
      at = path;
      if (!to.is_dry())
        api_client.send("DELETE", path_by_id(config), nullptr);
      to.add(path, "delete", "", "");
    }
  } catch (const stop& refusal) {
    to.abort(at, refusal.why);
  }
}

} // namespace

std::string apply_folder(const wishes& wanted) {
  const auto folder = read_folder(wanted.file);
  auto api_client = client::of_user(wanted);
  api_client.be_patient();
  report done(wanted);
  auto plans = plans_for(api_client, folder, wanted.description, done.is_dry());
  std::map<std::string, json::value> strays;
  if (wanted.prunes)
    strays = strays_of(api_client, folder);
  carry_all(api_client, plans, strays, done);
  done.finish();
  return {};
}

} // namespace muster::ctl::conflux
