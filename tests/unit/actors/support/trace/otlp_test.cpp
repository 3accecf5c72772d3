#include <doctest/doctest.h>

#include "muster/otlp.pb.h"
#include "protocols/outbound/otlp/exporter.hpp"
#include "tests/harness/support/poll.hpp"

using namespace muster;
using namespace muster::otlp;
using namespace std::chrono_literals;

namespace {

const std::string of_all = "otel.exporter.otlp.";
const std::string endpoint = of_all + "endpoint";

/// Where traces go, and a `!` for each warning.
std::string place_of(const texts& given) {
  std::vector<std::string> warnings;
  const auto how = configure(given, warnings);
  const std::string marks(warnings.size(), '!');
  if (!how)
    return "off" + marks;
  return (how->to.uses_tls ? "tls " : "") + how->to.authority()
         + (how->to.is_grpc ? " grpc" : how->to.target) + marks;
}

struct answering final : transport {
  explicit answering(std::function<delivery(int spans)> with)
      : answer(std::move(with)) {}
  delivery send(const std::string& bytes, milliseconds,
                const std::stop_token&) override {
    pb::otlp::ExportRequest request;
    request.ParseFromString(bytes);
    return answer(request.resource_spans().scope_spans().spans_size());
  }
  std::function<delivery(int)> answer;
};

} // namespace

TEST_CASE("endpoints as people write them") {
  const std::pair<texts, std::string> rows[] = {
      {{}, "off"},
      {{{"otel.enabled", "True"}}, "localhost:4317 grpc"},
      {{{"otel.traces.exporter", "otlp"},
        {of_all + "protocol", "http/protobuf"}},
       "localhost:4318/v1/traces"},
      {{{endpoint, " HTTP://c:4317/ "}}, "c:4317 grpc"},
      {{{endpoint, "http://[::1]:4318"}}, "[::1]:4318/v1/traces"},
      {{{endpoint, "https://c/otlp?a=b"}}, "tls c:443/otlp/v1/traces?a=b"},
      {{{endpoint, "http://c:4318/v1/traces"}}, "c:4318/v1/traces"},
      {{{endpoint, "http://a"}, {of_all + "traces.endpoint", "http://b/in"}},
       "b:80/in"},
      {{{endpoint, "c:4317"}}, "tls c:4317 grpc"},
      {{{endpoint, "c:4317"}, {of_all + "insecure", "true"}}, "c:4317 grpc"},
      {{{endpoint, "http://c"}, {"otel.enabled", "false"}}, "off"},
      {{{endpoint, "http://c"}, {"otel.sdk.disabled", "true"}}, "off"},
      {{{endpoint, "http://c"}, {"otel.traces.exporter", "none"}}, "off"},
      {{{"otel.traces.exporter", "zipkin"}}, "off!"},
      {{{endpoint, "ftp://c"}}, "off!"},
      {{{endpoint, "http://u:p@c"}}, "off!"},
      {{{endpoint, "http://c:99999"}}, "off!"},
      {{{endpoint, "http://c"}, {of_all + "headers", "a=x%0d%0ay,b,,c=100%"}},
       "c:80 grpc!!"},
      {{{endpoint, "http://c"},
        {"otel.traces.sampler.arg", "0,1"},
        {"otel.bsp.max.queue.size", "0"},
        {of_all + "timeout", "10s"}},
       "c:80 grpc!!!"},
  };
  for (const auto& row : rows)
    CHECK(place_of(row.first) == row.second);
}

TEST_CASE("full batches go at once, and the rest at the end") {
  std::vector<int> sizes;
  {
    exporter out(std::make_unique<answering>([&](int spans) {
                   sizes.push_back(spans);
                   return delivery{};
                 }),
                 {.batch_max = 4, .delay = 1h, .stop_timeout = 1min}, {});
    for (int n = 0; n < 10; ++n)
      out.take(std::make_unique<trace::span_record>());
    CHECK(test::poll_until([&] { return out.figures().exported == 8; }, 1min));
  }
  CHECK(sizes == std::vector{4, 4, 2});
}

TEST_CASE("a batch is given up, however long the receiver wants to wait") {
  exporter out(std::make_unique<answering>([](int) {
                 return delivery{delivery::verdict::try_again, "away", 24h};
               }),
               {.batch_max = 1, .batch_timeout = 20ms}, {});
  out.take(std::make_unique<trace::span_record>());
  CHECK(test::poll_until([&] { return out.figures().undelivered == 1; }, 1min));
}
