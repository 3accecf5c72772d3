#include <doctest/doctest.h>

#include "actors/core/base/clock.hpp"
#include "actors/core/base/utf8.hpp"
#include "actors/support/trace/commands.hpp"
#include "actors/support/trace/propagation.hpp"
#include "actors/support/trace/sink.hpp"
#include "muster/command.pb.h"

using namespace muster;
using namespace muster::trace;

namespace {

struct recording final : sink {
  explicit recording(const rules& by = {}) { install(this, by); }
  ~recording() override { install(nullptr); }
  void take(std::unique_ptr<span_record> finished) noexcept override {
    all.push_back(std::move(*finished));
  }
  std::vector<span_record> all;
};

/// `place` of 256: where it stands among all traces, for a ratio.
trace_context caller(bool sampled, std::uint8_t place = 0) {
  trace_context out{{1}, {2}, sampled};
  out.trace[9] = place;
  return out;
}

bool is_traced(trace_context context) {
  const bool out = static_cast<bool>(span::enter(context));
  CHECK(context.is_sampled() == out);
  return out;
}

} // namespace

TEST_CASE("traceparent: the standard's examples and its refusals") {
  constexpr std::string_view good =
      "00-4bf92f3577b34da6a3ce929d0e0e4736-00f067aa0ba902b7-01";
  const auto t = parse_traceparent(good);
  REQUIRE(t);
  CHECK(t->flags == 1);
  CHECK(trace_id(*t) == good.substr(3, 32));
  CHECK(format_traceparent(*t) == good);
  const auto later = std::string("01") + std::string(good.substr(2)) + "-more";
  CHECK(parse_traceparent(later));
  for (const auto* bad : {
           "",
           "00",
           "ff-4bf92f3577b34da6a3ce929d0e0e4736-00f067aa0ba902b7-01",
           "00-4BF92F3577B34DA6A3CE929D0E0E4736-00f067aa0ba902b7-01",
           "00-00000000000000000000000000000000-00f067aa0ba902b7-01",
           "00-4bf92f3577b34da6a3ce929d0e0e4736-0000000000000000-01",
           "00-4bf92f3577b34da6a3ce929d0e0e4736-00f067aa0ba902b7-01-x",
           "00-4bf92f3577b34da6a3ce929d0e0e4736-00f067aa0ba902b7-0",
           "00_4bf92f3577b34da6a3ce929d0e0e4736-00f067aa0ba902b7-01",
           "00-4bf92f3577b34da6a3ce929d0e0e473g-00f067aa0ba902b7-01",
       })
    CHECK_MESSAGE(!parse_traceparent(bad), bad);
}

TEST_CASE("the parent's sampling decision overrides the ratio if configured") {
  {
    const recording on({.ratio = 0.25});
    CHECK(is_traced(caller(true, 255)));
    CHECK_FALSE(is_traced(caller(false, 0)));
  }
  const recording on({.ratio = 0.25, .follows_parent = false});
  CHECK(is_traced(caller(false, 63)));
  CHECK_FALSE(is_traced(caller(true, 64)));
}

TEST_CASE("new traces are sampled at the configured ratio") {
  for (const double ratio : {0.0, 0.01, 1.0}) {
    const recording on({.ratio = ratio});
    for (int n = 0; n < 100'000; ++n) {
      trace_context none;
      span::enter(none);
    }
    // Nine standard deviations at 1 %.
    CHECK(static_cast<double>(on.all.size())
          == doctest::Approx(ratio * 100'000).epsilon(0.3));
  }
}

TEST_CASE("without a propagator each request begins a trace") {
  const recording on({.reads_parent = false});
  CHECK(is_traced(caller(false)));
  CHECK(on.all.at(0).own.trace != caller(false).trace);
  CHECK(on.all.at(0).parent == trace_context{}.parent);
}

TEST_CASE("clients' texts are short UTF-8, and their faults are not ours") {
  const recording on;
  span(caller(true), "a")
      .set("text", std::string(255, 'x') + "中" + std::string(9'000, 'y'))
      .set_sensitive("name", "key")
      .fail(errc::not_found);
  span(caller(true), "b").fail(errc::unavailable);
  REQUIRE(on.all.at(0).attributes.size() == 1);
  const auto& text = std::get<std::string>(on.all[0].attributes[0].second);
  CHECK((is_utf8(text) && text.size() < 300));
  CHECK_FALSE(on.all[0].failed);
  CHECK(on.all.at(1).failed);
}

TEST_CASE("a command carries a sampled context, and only while traces are on") {
  auto plain = std::make_shared<pb::Command>();
  plain->set_time_ms(to_unix_ms(system_clock().wall()));
  plain->set_sequence(7);
  plain->mutable_config_publish()->set_content("x");
  CHECK(with_context(plain, caller(true)) == plain);
  const recording on;
  CHECK(with_context(plain, caller(false)) == plain);
  CHECK_FALSE(context_of_entry(plain->SerializeAsString()).is_sampled());
  const auto bytes = with_context(plain, caller(true))->SerializeAsString();
  CHECK(context_of_entry(bytes) == caller(true));
  CHECK_FALSE(context_of_entry(bytes.substr(0, 30)).is_sampled());
  plain->set_time_ms(1);
  CHECK_FALSE(context_of(*with_context(plain, caller(true))).is_sampled());
}
