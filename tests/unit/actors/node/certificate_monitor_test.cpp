#include "actors/node/security/certificate_monitor.hpp"

#include <doctest/doctest.h>
#include <openssl/ssl.h>

#include "actors/support/tls/pem.hpp"
#include "protocols/base/metrics/metric_list.hpp"
#include "tests/harness/support/test_authority.hpp"

using namespace muster;
using std::chrono::days;

namespace {

struct settable_clock final : muster::clock {
  wall_time wall() const override { return now; }
  steady_time steady() const override { return {}; }
  wall_time now = muster::system_clock().wall();
};

/// The test CA is valid from 30 days ago until in 30 days.
struct monitored_node {
  void load(const std::string& use, int last_day) {
    const auto own =
        ca.signs({"node"}, test::test_authority::from_to(-1, last_day));
    const std::unique_ptr<SSL_CTX, tls::freed_by<SSL_CTX_free>> context(
        SSL_CTX_new(TLS_method()));
    const tls::pem_files files{
        ca.own_file(), ca.certificate_file(own), ca.key_file(own), {}};
    REQUIRE(tls::read_files(context.get(), files, {}));
    monitor.track(use, *context, use + ".crt", "ca.crt");
  }
  std::string codes() const {
    std::string out;
    for (const auto& each : monitor.warnings())
      out += each.code + ' ';
    return out;
  }

  test::test_authority ca;
  settable_clock time;
  certificate_monitor monitor{"10.0.0.1:8848", time};
};

} // namespace

TEST_CASE("certificates: the notice is a quarter of the lifetime, from 1 to 30 "
          "days") {
  for (const auto& [lifetime, notice] :
       {std::pair{825, 30}, {40, 10}, {2, 1}}) {
    const tls::validity period{{}, wall_time{days{lifetime}}};
    const wall_time first = period.until - days{notice};
    using enum tls::expiry_state;
    CHECK(tls::expiry_state_of(period, first - milliseconds{1}) == valid);
    CHECK(tls::expiry_state_of(period, first) == expiring);
    CHECK(tls::expiry_state_of(period, period.until) == expired);
  }
}

TEST_CASE("certificates: warnings follow the clock and a reload") {
  monitored_node node;
  node.load("cluster", 7);
  CHECK(node.codes() == "");
  node.time.now += days{6};
  REQUIRE(node.codes() == "certificate_expiring ");
  CHECK(node.monitor.warnings()[0].message.starts_with(
      "a certificate in cluster.crt on 10.0.0.1:8848 expires at 2"));
  node.time.now += days{2};
  CHECK(node.codes() == "certificate_expired ");
  node.load("cluster", 200);
  CHECK(node.codes() == "");
  // Two ports share the CA's file, which gets one warning.
  node.load("http", 200);
  node.time.now += days{10};
  REQUIRE(node.codes() == "certificate_expiring ");
  CHECK(node.monitor.warnings()[0].message.contains(" ca.crt "));
}

TEST_CASE("certificates: a certificate and its CA each have a metric") {
  monitored_node node;
  node.load("sdk", 7);
  const common::metric_list all(node.monitor.Collect());
  const auto days_left = [&](const char* label) {
    const auto seconds = all.sum("muster_certificate_expiry_timestamp_seconds",
                                 {{"certificate", label}});
    return (seconds - static_cast<double>(to_unix_ms(node.time.now)) / 1000)
           / 86'400;
  };
  CHECK(days_left("sdk") == doctest::Approx(7).epsilon(0.01));
  CHECK(days_left("sdk_ca") == doctest::Approx(30).epsilon(0.01));
}
