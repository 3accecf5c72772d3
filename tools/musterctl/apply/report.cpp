#include "tools/musterctl/apply/report.hpp"

#include <cstdio>

#include "tools/musterctl/conflux/client.hpp"
#include "tools/musterctl/io/contents.hpp"

namespace muster::ctl::gitops {

using namespace conflux;

namespace {

/// The stream remembers a write error, which is checked at the end.
void print_now(const std::string& text) {
  std::fwrite(text.data(), 1, text.size(), stdout);
  std::fflush(stdout);
}

} // namespace

void stop_for(const std::vector<std::string>& faults) {
  for (const auto& fault : faults)
    say(fault);
  if (!faults.empty())
    refuse(std::to_string(faults.size())
           + (faults.size() == 1 ? " error" : " errors")
           + "; nothing was changed");
}

std::size_t report::count(const std::string& action) const {
  return counts_.contains(action) ? counts_.at(action) : 0;
}

std::size_t report::changes() const {
  return count("create") + count("update") + count("delete") + count("propose");
}

void report::add(const std::string& path, const std::string& action,
                 const std::string& proposal, const std::string& diff) {
  static const std::map<std::string, std::string> done{
      {"create", "created"}, {"update", "updated"}, {"delete", "deleted"}};
  ++counts_[action];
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
  else
    line += action == "wait" ? "proposed before" : "rejected";
  if (!proposal.empty())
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
  auto summary = changes() == 0 ? std::string("Nothing to change")
                                : std::to_string(changes())
                                      + (is_dry_ ? " to change" : " changed");
  if (count("wait") > 0)
    summary += ", " + std::to_string(count("wait")) + " waiting for approval";
  say(summary + ", " + std::to_string(count("none")) + " unchanged");
  if (std::ferror(stdout) != 0)
    refuse("standard output cannot be written");
  if (count("rejected") > 0)
    refuse("a proposal was rejected; change the files or --message to propose "
           "it again");
  if (fails_on_drift_ && count("none") < rows_.size())
    refuse("the server differs from the folder");
}

void report::abort(const std::string& path, const error& why) const {
  print_rows();
  refuse(path + ": " + why.message + ". " + std::to_string(changes())
             + " changed before this error; run the command again to continue",
         why.code);
}

} // namespace muster::ctl::gitops
