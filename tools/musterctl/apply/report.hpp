#pragma once

#include <map>
#include <set>
#include <string>
#include <vector>

#include <boost/json/value.hpp>

#include "tools/musterctl/conflux/command_options.hpp"

/// Output and exit codes of `musterctl apply`, which publishes a config folder.
namespace muster::ctl::gitops {

/// The code with which `apply` fails because the server differs from the
/// folder. No response is mapped to it.
constexpr errc drift_code = errc::already_exists;

constexpr const char* detailed_exit_flag = "--detailed-exit-code";
/// The exit code of a failed `apply` with that flag.
int detailed_exit_code(const error& why);

/// Prints the errors and throws `conflux::stop`, unless there are none.
void stop_for(const std::vector<std::string>& faults,
              errc code = errc::invalid_argument);

/// Collects the errors of all configs, so that they are reported together.
class fault_list {
public:
  /// Throws `conflux::stop` at once if the other configs would fail alike.
  void add(const std::string& path, const error& why);
  void stop_if_any() const { stop_for(messages_, code_); }

private:
  std::vector<std::string> messages_;
  errc code_ = errc::invalid_argument;
};

/// For a preview without --prune, whose real run may have that flag.
void warn_of_configs_without_file(const std::vector<std::string>& paths);
/// Git drops a directory with its last file, which must not go unnoticed.
void warn_of_groups_without_directory(const std::vector<std::string>& paths);

/// The outcome for each config. It is printed even if the run fails.
class report {
public:
  explicit report(const conflux::command_options& options)
      : output_(options.output),
        is_dry_(options.is_dry || options.fails_on_drift),
        fails_on_drift_(options.fails_on_drift
                        || (options.is_dry && options.has_detailed_exit_code)) {
  }

  bool is_dry() const noexcept { return is_dry_; }

  /// `action`: none, create, update, delete, propose, wait, rejected, or
  /// conflict for a rollout of something else. `state` is that of the proposal,
  /// if it is a change request.
  void add(const std::string& path, const std::string& action,
           const std::string& proposal, const std::string& diff,
           const std::string& state = {});
  /// Records a change of a preview that this user is not allowed to make.
  void add_denied(const std::string& path) { denied_.push_back(path); }
  bool has_proposal(const std::string& id) const {
    return proposals_.contains(id);
  }
  /// Throws `conflux::stop` if the exit code must not be 0.
  void finish() const;
  [[noreturn]] void abort(const std::string& path, const error& why) const;

private:
  std::size_t count(const std::string& action) const;
  std::size_t changes() const;
  void print_rows() const;

  std::string output_;
  bool is_dry_;
  bool fails_on_drift_;
  boost::json::array rows_;
  std::map<std::string, std::size_t> counts_;
  std::vector<std::string> denied_;
  std::vector<std::string> rejected_;
  std::set<std::string> proposals_;
};

} // namespace muster::ctl::gitops
