#pragma once

#include <functional>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "actors/core/distro/journal.hpp"

namespace muster::test {

/// Records that outlive a node of a test.
class memory_records final : public distro::record_file {
public:
  void read(const std::function<void(std::string_view)>& each) override {
    for (const auto& one : whole)
      each(one);
  }
  void add(std::string_view record) override { added_.emplace_back(record); }
  void start_over() override {
    fresh_ = true;
    broken_ = false;
    added_.clear();
  }
  result<void> flush() override {
    ++flushes;
    broken_ = broken_ || std::exchange(fail_next, false);
    if (broken_) {
      whole.clear();
      return fail(errc::resource_exhausted, "no space, says the test");
    }
    if (std::exchange(fresh_, false))
      whole.clear();
    for (auto& one : std::exchange(added_, {}))
      whole.push_back(std::move(one));
    return {};
  }

  std::vector<std::string> whole;
  std::size_t flushes = 0;
  bool fail_next = false;

private:
  std::vector<std::string> added_;
  bool fresh_ = false;
  bool broken_ = false;
};

} // namespace muster::test
