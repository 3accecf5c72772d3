#include <doctest/doctest.h>

#include "actors/core/audit/repetitions.hpp"
#include "tests/unit/actors/support/audit/records.hpp"

using namespace muster;
using namespace muster::test;
using audit::repetitions;
using std::chrono::minutes;

namespace {

constexpr steady_time start{milliseconds{1'000}};

} // namespace

TEST_CASE("repetitions: the first refusal is kept, the others are summed up") {
  repetitions all;
  CHECK(all.is_new(refusal_of("eve"), start));
  for (int i = 0; i < 1'000; ++i)
    CHECK_FALSE(all.is_new(refusal_of("eve"), start));
  // Another user, address, route or code is another kind.
  CHECK(all.is_new(refusal_of("mal"), start));
  CHECK(all.is_new(refusal_of("eve", "10.0.0.2"), start));
  auto failed = refusal_of("eve");
  failed.set_code(500);
  CHECK(all.is_new(failed, start));
  CHECK(all.take(start + minutes(1) - milliseconds(1)).empty());
  const auto later = all.take(start + minutes(1));
  REQUIRE(later.size() == 1);
  CHECK(later.front().count() == 1'000);
  CHECK(later.front().user() == "eve");
  CHECK(later.front().address() == "10.0.0.1");
}

TEST_CASE("repetitions: a kind is forgotten after a quiet while") {
  repetitions all;
  CHECK(all.is_new(refusal_of("eve"), start));
  CHECK_FALSE(all.is_new(refusal_of("eve"), start));
  CHECK(all.take(start + minutes(1)).size() == 1);
  CHECK_FALSE(all.is_new(refusal_of("eve"), start + minutes(1)));
  CHECK(all.take(start + minutes(2)).size() == 1);
  CHECK(all.take(start + minutes(3)).empty());
  CHECK(all.empty());
  CHECK(all.is_new(refusal_of("eve"), start + minutes(3)));
}

TEST_CASE("repetitions: successful actions are never aggregated") {
  repetitions all;
  for (int i = 0; i < 3; ++i)
    CHECK(all.is_new(change_of("public:g:config/a"), start));
  CHECK(all.empty());
}

TEST_CASE("repetitions: a caller with many names cannot fill the disk") {
  repetitions all({.every = minutes(1), .kinds_max = 10});
  int kept = 0;
  for (int i = 0; i < 10'000; ++i)
    kept += all.is_new(refusal_of("user" + std::to_string(i)), start) ? 1 : 0;
  CHECK(kept == 11);
  const auto later = all.take_all();
  REQUIRE(later.size() == 1);
  CHECK(later.front().count() == 9'989);
  CHECK(later.front().user().empty());
  CHECK(later.front().outcome() == pb::AuditRecord::DENIED);
}
