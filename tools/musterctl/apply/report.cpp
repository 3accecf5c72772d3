#include "tools/musterctl/apply/report.hpp"

#include <algorithm>
#include <cstdio>
#include <string_view>

#include "tools/musterctl/conflux/client.hpp"
#include "tools/musterctl/io/contents.hpp"
#include "tools/musterctl/io/diagnostics.hpp"

namespace muster::ctl::gitops {

using namespace conflux;

namespace {

/// The stream remembers a write error, which is checked at the end.
void print_now(const std::string& text) {
  std::fwrite(text.data(), 1, text.size(), stdout);
  std::fflush(stdout);
}

bool is_node_unavailable(const error& why) {
  return why.code == errc::unavailable || why.code == errc::deadline_exceeded;
}

std::string first_paths(const std::vector<std::string>& paths) {
  constexpr std::size_t shown_max = 20;
  std::string out;
  for (std::size_t i = 0; i < std::min(paths.size(), shown_max); ++i)
    out.append(i == 0 ? "" : ", ").append(paths[i]);
  if (paths.size() > shown_max)
    out += " and " + std::to_string(paths.size() - shown_max) + " more";
  return out;
}

} // namespace

int detailed_exit_code(const error& why) {
  constexpr int other_failure = 1;
  constexpr int drift = 3;
  constexpr int invalid_input = 4;
  constexpr int node_unavailable = 5;
  if (why.code == drift_code)
    return drift;
  if (why.code == errc::invalid_argument)
    return invalid_input;
  return is_node_unavailable(why) ? node_unavailable : other_failure;
}

void fault_list::add(const std::string& path, const error& why) {
  if (why.code == errc::unauthenticated || is_node_unavailable(why))
    refuse(without_unknown_outcome(why).message + "; nothing was changed",
           why.code);
  // The server's rejection of a content is a failed precondition.
  if (why.code != errc::invalid_argument
      && why.code != errc::failed_precondition)
    code_ = why.code;
  messages_.push_back(path + ": " + why.message);
}

void warn_of_configs_without_file(const std::vector<std::string>& paths) {
  if (!paths.empty())
    warn("these configs have no file: " + first_paths(paths)
         + ". Add --prune to see what a run with that flag deletes");
}

void warn_of_groups_without_directory(const std::vector<std::string>& paths) {
  if (!paths.empty())
    warn("these groups have configs but no directory, so they are neither "
         "compared nor pruned: "
         + first_paths(paths)
         + ". To prune one, keep its directory with a .gitkeep file");
}

void stop_for(const std::vector<std::string>& faults, errc code) {
  for (const auto& fault : faults)
    print_notice(fault);
  if (!faults.empty())
    refuse(std::to_string(faults.size())
               + (faults.size() == 1 ? " error" : " errors")
               + "; nothing was changed",
           code);
}

std::size_t report::count(const std::string& action) const {
  return counts_.contains(action) ? counts_.at(action) : 0;
}

std::size_t report::changes() const {
  return count("create") + count("update") + count("delete") + count("propose");
}

void report::add(const std::string& path, const std::string& action,
                 const std::string& proposal, const std::string& diff,
                 const std::string& state) {
  static const std::map<std::string, std::string> done{
      {"create", "created"}, {"update", "updated"}, {"delete", "deleted"}};
  if (action == "propose" && !state.empty())
    ++counts_["request"];
  else if (action == "wait" && !state.empty() && state != "PENDING")
    ++counts_["rollout"];
  else
    ++counts_[action];
  // Conflux's proposal `prop-7` is the change `0-7`.
  constexpr std::string_view prefix = "prop-";
  proposals_.insert(proposal.starts_with(prefix)
                        ? "0-" + proposal.substr(prefix.size())
                        : proposal);
  if (action == "rejected")
    rejected_.push_back(path);
  rows_.push_back(
      json::object{{"config", path},
                   {"action", action},
                   {"proposal_id",
                    proposal.empty() ? json::value() : json::string(proposal)},
                   {"diff", diff}});
  if (action == "none" || output_ != "table")
    return;
  auto line = path + ": ";
  if (done.contains(action))
    line += (is_dry_ ? "would be " : "") + done.at(action);
  else if (action == "propose")
    line += is_dry_ ? "would be proposed" : "proposed";
  else if (action == "conflict")
    line += "some clients have another content";
  else
    line += action == "wait" ? "proposed before" : "rejected";
  if (!state.empty() && state != "PENDING")
    line += " (" + proposal + " is " + state + ')';
  else if (!proposal.empty())
    line +=
        " (" + proposal + (action == "rejected" ? ")" : " waits for approval)");
  print_now(for_output(line + '\n' + diff));
}

void report::print_rows() const {
  if (output_ != "table")
    print_now(shown_as(output_, rows_, {}));
}

void report::finish() const {
  print_rows();
  auto summary =
      changes() + count("request") == 0
          ? std::string("Nothing to change")
          : std::to_string(changes()) + (is_dry_ ? " to change" : " changed");
  for (const auto& [kind, text] : {std::pair{"request", " requested"},
                                   {"wait", " waiting for approval"},
                                   {"rollout", " in a rollout"}})
    if (count(kind) > 0)
      summary += ", " + std::to_string(count(kind)) + text;
  print_notice(summary + ", " + std::to_string(count("none")) + " unchanged");
  if (!denied_.empty())
    warn("a real run would be denied, because this user lacks the permission "
         "for the changes to "
         + first_paths(denied_));
  if (std::ferror(stdout) != 0)
    refuse("standard output cannot be written", errc::internal);
  if (!rejected_.empty())
    refuse("a proposal was rejected for " + first_paths(rejected_)
               + "; change the files or --message to propose it again",
           fails_on_drift_ ? drift_code : errc::failed_precondition);
  if (count("conflict") > 0 && (fails_on_drift_ || !is_dry_))
    refuse(
        "a rollout gives clients a content that is not in the folder; stop it "
        "with `musterctl change abort ID`",
        fails_on_drift_ ? drift_code : errc::failed_precondition);
  if (fails_on_drift_ && count("none") < rows_.size())
    refuse("the server differs from the folder", drift_code);
}

void report::abort(const std::string& path, const error& why) const {
  print_rows();
  refuse(path + ": " + why.message + ". " + std::to_string(changes())
             + " changed before this error; once its cause is fixed, run the "
               "command again to continue",
         why.code);
}

} // namespace muster::ctl::gitops
