#include "tests/unit/actors/core/rollout/world.hpp"

using namespace muster;
using namespace muster::rollout;
using namespace muster::rollout::simulation;

TEST_CASE("stages are read as people type them") {
  CHECK(
      stages_text(plan_of(" 10 % : 300s, Zone=a+network=fd00::/8:10M,100%:1h,"))
      == "10%:5m,zone=a+network=fd00::/8:10m,100%:1h");
  for (const auto* text :
       {"", "10%:5m", "10%,100%:1m", "10:5m,100%:1m", "0%:1m,100%:1m",
        "101%:1m", "100%:0s", "100%:5", "100%:-1m", "100%:169h",
        "100%:4294967295h", "50%:1m,50%:1m,100%:1m", "100%:1m,zone=a:1m",
        "zone=:1m,100%:1m", "zone=a b:1m,100%:1m", "rack=a:1m,100%:1m",
        "network=10.0.0.0/33:1m,100%:1m", ":", "+:1m,100%:1m"}) {
    CAPTURE(text);
    wire::Plan plan;
    CHECK_FALSE(parse_stages(text, plan));
  }
}

TEST_CASE("a change can only be more careful than its policy") {
  auto minimum = plan_of("10%:5m,zone=a:5m,100%:5m");
  minimum.add_checks()->set_query("errors");
  const auto accepts = [&minimum](const char* stages) {
    return combine(minimum, plan_of(stages), true).has_value();
  };
  CHECK(accepts("1%:1s,10%:6m,zone=a:5m,50%:1s,100%:1h"));
  for (const auto* stages :
       {"100%:1h", "10%:4m,zone=a:5m,100%:5m", "zone=a:5m,10%:5m,100%:5m",
        "network=0.0.0.0/0:1s,10%:5m,zone=a:5m,100%:5m",
        "10%:5m,99%:1s,zone=a:5m,100%:5m"})
    CHECK_FALSE_MESSAGE(accepts(stages), stages);
  wire::Plan looser;
  looser.add_checks()->set_query("errors");
  looser.mutable_checks(0)->set_max(1);
  CHECK(combine(minimum, looser, true).value().checks_size() == 2);
  looser.set_timed_only(true);
  CHECK(combine(minimum, looser, true));
  CHECK_FALSE(combine(minimum, looser, false));
  looser.add_services("public/G/other");
  CHECK_FALSE(combine(minimum, looser, true));
  looser.set_timed_only(false);
  CHECK(combine(minimum, looser, true));
}

TEST_CASE("a step of a former leader has no effect") {
  const auto plan = plan_of("100%:1s");
  auto progress = initial_progress();
  Step step;
  step.set_kind(Step::COMPLETE);
  CHECK_FALSE(take_step(plan, step, progress));
  step.set_kind(Step::CALL_ROLL);
  step.set_if_revision(progress.revision());
  CHECK(take_step(plan, step, progress));
  step.set_kind(Step::ENTER_STAGE);
  CHECK(take_step(plan, step, progress).error().code == errc::aborted);
}

TEST_CASE("the selection is the same in every version") {
  const auto chosen = selection::parse("7 1 0 a,b 10.0.0.0/8");
  CHECK(chosen.text() == "7 1 0 a,b 10.0.0.0/8");
  CHECK(chosen.rank_of("10.0.0.1") == 0x8dcb0b6edb0fe9d1U);
  CHECK(chosen.selects("::ffff:10.0.0.1", ""));
  CHECK(chosen.selects("host", "b"));
  CHECK_FALSE(chosen.selects("11.0.0.1", "ab"));
  CHECK_FALSE(selection::parse("").selects("10.0.0.1", ""));
}
