#include "protocols/base/limits/send_budget.hpp"

#include <cstddef>
#include <string>

#include <doctest/doctest.h>

namespace {

using muster::common::send_budget;
using muster::common::unsent_memory;

constexpr std::size_t budget_unit = std::size_t{1} << 20U;

struct budget_client {
  explicit budget_client(send_budget& of)
      : claim(&of, [this] { ++evictions; }) {}

  void hold(std::size_t bytes) {
    claim.update(bytes, [bytes](unsent_memory& memory) { memory.add(bytes); });
  }
  void share(const std::string& buffer) {
    claim.update(buffer.size(), [&buffer](unsent_memory& memory) {
      memory.add_shared(buffer);
    });
  }

  int evictions = 0;
  send_budget::claim claim;
};

} // namespace

TEST_CASE("send budget: the client without progress is evicted first") {
  send_budget budget(2 * budget_unit);
  budget_client reading(budget), trickling(budget), next(budget), small(budget);
  reading.hold(budget_unit);
  trickling.hold(budget_unit);
  small.hold(send_budget::small_bytes_max);
  CHECK(budget.evictions() == 0);
  reading.claim.sent(send_budget::progress_bytes);
  trickling.claim.sent(send_budget::progress_bytes - 1);
  next.hold(budget_unit);
  CHECK(trickling.evictions == 1);
  // Until its connection is closed, it must not displace anybody.
  trickling.hold(2 * budget_unit);
  CHECK(budget.evictions() == 1);
  CHECK(budget.in_use() == 2 * budget_unit);
  reading.hold(0);
  next.claim.release();
  CHECK(budget.in_use() == 0);
}

TEST_CASE("send budget: a shared buffer counts until its last client ends") {
  send_budget budget(4 * budget_unit);
  const std::string buffer(budget_unit, 'x');
  budget_client first(budget);
  first.share(buffer);
  {
    budget_client second(budget);
    second.share(buffer);
    CHECK(budget.in_use() == buffer.capacity());
    first.claim.release();
    CHECK(budget.in_use() == buffer.capacity());
  }
  CHECK(budget.in_use() == 0);
}

TEST_CASE("send budget: a response above the budget leaves room for others") {
  send_budget budget(4 * budget_unit);
  budget_client huge(budget), other(budget);
  other.hold(budget_unit);
  huge.hold(100 * budget_unit);
  CHECK(budget.evictions() == 0);
  CHECK(budget.in_use() == 3 * budget_unit);
}
