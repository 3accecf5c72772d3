#pragma once

#include <map>
#include <string>
#include <vector>

#include <boost/json/value.hpp>

#include "tools/musterctl/conflux/wishes.hpp"

namespace muster::ctl::gitops {

/// Prints the errors and throws `conflux::stop`, unless there are none.
void stop_for(const std::vector<std::string>& faults);

/// The outcome for each config. It is printed even if the run fails.
class report {
public:
  explicit report(const conflux::wishes& wanted)
      : output_(wanted.output), is_dry_(wanted.is_dry || wanted.fails_on_drift),
        fails_on_drift_(wanted.fails_on_drift) {}

  bool is_dry() const noexcept { return is_dry_; }

  /// `action`: none, create, update, delete, propose, wait or rejected.
  void add(const std::string& path, const std::string& action,
           const std::string& proposal, const std::string& diff);
  /// Throws `conflux::stop` if the exit code must be 1.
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
};

} // namespace muster::ctl::gitops
