// Implements `apply`, which reads and validates everything before it changes
// anything.
#include <cstdio>
#include <map>
#include <set>

#include "tools/musterctl/conflux/plan.hpp"
#include "tools/musterctl/io/contents.hpp"

namespace muster::ctl::conflux {

namespace {

void stop_for(const std::vector<std::string>& faults) {
  for (const auto& fault : faults)
    say(fault);
  if (!faults.empty())
    refuse(std::to_string(faults.size())
           + (faults.size() == 1 ? " error" : " errors")
           + "; nothing was changed");
}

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
      const auto& [code, why] = refusal.why;
      if (code == errc::unauthenticated || code == errc::unavailable)
        refuse(why.substr(0, why.find(outcome_unknown))
                   + "; nothing was changed",
               code);
      faults.push_back(config.path() + ": " + why);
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

/// The outcome for each config. It is printed even if the run fails.
class report {
public:
  explicit report(const wishes& wanted)
      : output_(wanted.output),
        is_dry_(wanted.is_dry || wanted.fails_on_drift) {}

  bool is_dry() const noexcept { return is_dry_; }
  std::size_t count(const std::string& action) const {
    return counts_.contains(action) ? counts_.at(action) : 0;
  }

  /// `action`: none, create, update, delete, propose, wait or rejected.
  void add(const std::string& path, const std::string& action,
           const std::string& proposal, const std::string& diff) {
    static const std::map<std::string, std::string> done{
        {"create", "created"}, {"update", "updated"}, {"delete", "deleted"}};
    ++counts_[action];
    rows_.push_back(
        json::object{{"config", path},
                     {"action", action},
                     {"proposal_id", proposal.empty() ? json::value()
                                                      : json::string(proposal)},
                     {"diff", diff}});
    if (action == "none" || output_ != "table")
      return;
    auto line = path + ": ";
    if (done.contains(action))
      line += (is_dry_ ? "would be " : "") + done.at(action);
    else if (action == "propose")
      line += is_dry_ ? "would be proposed" : "proposed";
    else
      line += action == "wait" ? "proposed before" : "rejected";
    if (!proposal.empty())
      line += " (" + proposal
              + (action == "rejected" ? ")" : " waits for approval)");
    print(for_output(line + '\n' + diff));
  }

  void end() const {
    if (output_ != "table")
      print(shown_as(output_, rows_, {}));
  }

  std::size_t changes() const {
    return count("create") + count("update") + count("delete")
           + count("propose");
  }

  std::string summary() const {
    auto out = changes() == 0 ? std::string("Nothing to change")
                              : std::to_string(changes())
                                    + (is_dry_ ? " to change" : " changed");
    if (count("wait") > 0)
      out += ", " + std::to_string(count("wait")) + " waiting for approval";
    return out + ", " + std::to_string(count("none")) + " unchanged";
  }

private:
  /// The stream remembers a write error, which is checked at the end.
  static void print(const std::string& text) {
    std::fwrite(text.data(), 1, text.size(), stdout);
    std::fflush(stdout);
  }

  std::string output_;
  bool is_dry_;
  json::array rows_;
  std::map<std::string, std::size_t> counts_;
};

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
    to.end();
    refuse(
        at + ": " + refusal.why.message + ". " + std::to_string(to.changes())
            + " changed before this error; run the command again to continue",
        refusal.why.code);
  }
  to.end();
}

} // namespace

std::string apply_folder(const wishes& wanted) {
  const auto folder = read_folder(wanted.file);
  stop_for(folder.faults);
  for (const auto& file : folder.unused)
    say(file
        + " is ignored: its path is not TENANT/APP/ENV/NAME, and no side file "
          "refers to it");
  // A path that is one level off must not be taken as "delete everything".
  if (folder.configs.empty())
    refuse(wanted.file + " has no config; the layout is TENANT/APP/ENV/NAME");
  auto api_client = client::of_user(wanted);
  api_client.be_patient();
  report done(wanted);
  auto plans = plans_for(api_client, folder, wanted.description, done.is_dry());
  std::map<std::string, json::value> strays;
  if (wanted.prunes)
    strays = strays_of(api_client, folder);
  carry_all(api_client, plans, strays, done);
  say(done.summary());
  if (std::ferror(stdout) != 0)
    refuse("standard output cannot be written");
  if (done.count("rejected") > 0)
    refuse("a proposal was rejected; change the files or --message to propose "
           "it again");
  if (wanted.fails_on_drift
      && done.count("none") < plans.size() + strays.size())
    refuse("the server differs from the folder");
  return {};
}

} // namespace muster::ctl::conflux
