#include "actors/api/burst.hpp"

#include <utility>
#include <vector>

namespace muster::api {

namespace {

thread_local unsigned open_count = 0;
thread_local std::vector<std::shared_ptr<sleeper>> held;

} // namespace

burst::burst() {
  ++open_count;
}

burst::~burst() {
  if (--open_count != 0)
    return;
  for (const auto& each : held)
    each->wake();
  held.clear();
}

bool burst::hold(std::shared_ptr<sleeper> who) {
  if (open_count == 0)
    return false;
  held.push_back(std::move(who));
  return true;
}

} // namespace muster::api
