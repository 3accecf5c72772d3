// Probes against listeners of the test's own. No name server is asked.
#include <doctest/doctest.h>

#include <atomic>
#include <latch>
#include <vector>

#include "protocols/consul/checks/dialogue.hpp"
#include "protocols/consul/checks/prober.hpp"
#include "protocols/consul/checks/runner.hpp"
#include "protocols/probing/name_cache.hpp"
#include "tests/support/poll.hpp"
#include "tests/support/stepped_clock.hpp"
#include "tests/support/test_authority.hpp"
#include "tests/unit/consul_checks/books.hpp"
#include "tests/unit/consul_checks/target.hpp"

using namespace muster;
using namespace muster::consul::checks;
using namespace std::literals;
using probing::name_cache;
using test::check_of;
using test::target;

namespace {

constexpr auto fine = "HTTP/1.1 200 OK\r\nContent-Length: 2\r\n\r\nup";

std::string shown(const finding& what) {
  return pb::CheckRecord::Status_Name(what.status) + ' ' + what.output;
}

result<ip_addresses> own_names(const std::string& name) {
  if (name == "host.test")
    return ip_addresses{"127.0.0.1"};
  return fail(errc::not_found, name);
}

std::string run_on(prober& by, const pb::CheckRecord& check,
                   const std::string& host = "127.0.0.1") {
  std::string out;
  by.begin(check, host,
           [&](std::optional<finding> what) { out = shown(what.value()); });
  while (out.empty())
    by.run_for(2ms);
  return out;
}

std::string run(const pb::CheckRecord& check, const std::string& ca = {}) {
  return run_on(*prober::make({.ca_file = ca, .names = own_names}), check);
}

pb::CheckRecord hasty(pb::CheckRecord check) {
  check.mutable_probe()->set_timeout_ms(400 * test::slowness);
  return check;
}

void add_header(pb::CheckRecord& to, const char* name, const char* value) {
  auto& one = *to.mutable_probe()->add_headers();
  one.set_name(name);
  one.set_value(value);
}

/// Of HTTP/2.
std::string frame(char type, char flags, char stream, const std::string& body) {
  return std::string{
             0, 0, static_cast<char>(body.size()), type, flags, 0, 0, 0, stream}
         + body;
}

std::string grpc_answer(const std::string& message, char code) {
  return frame(4, 0, 0, "") + frame(1, 4, 1, "\x88") + frame(0, 0, 1, message)
         + frame(1, 5, 1, "\0\13grpc-status\1"s + code);
}

} // namespace

TEST_CASE("TCP passes if somebody listens, in a network that is allowed") {
  target app;
  const auto check = check_of("tcp", app.at());
  CHECK(run(check)
        == "CRITICAL dial tcp " + app.at() + ": connect: connection refused");
  app.serve("");
  CHECK(run(check) == "PASSING TCP connect " + app.at() + ": Success");
  CHECK(run_on(*prober::make({.allowed = *networks::parse("127.0.0.2")}), check)
            .ends_with("not in a network that may be checked"));
}

TEST_CASE("UDP passes unless it is refused") {
  target app(SOCK_DGRAM);
  CHECK(run(hasty(check_of("udp", app.at()))).starts_with("PASSING"));
  app.refuse_datagrams();
  CHECK(run(check_of("udp", app.at())).ends_with("connection refused"));
}

TEST_CASE("loopback and unknown names mean the check's host") {
  target app;
  app.serve("");
  const auto by = prober::make({.names = own_names});
  for (const auto* name : {"LocalHost", "127.0.0.9", "[::1]", "", "no.test"}) {
    const auto check = check_of("tcp", app.at(name));
    CHECK(run_on(*by, check, "host.test").starts_with("PASSING"));
    CHECK(run_on(*by, check, "no.test")
          == "CRITICAL lookup no.test: no such host");
  }
}

TEST_CASE("the unspecified address means the check's host in every type") {
  const target tcp;
  target udp(SOCK_DGRAM);
  udp.refuse_datagrams();
  const auto by = prober::make(
      {.allowed = *networks::parse("127.0.0.1"), .names = own_names});
  for (const auto* name : {"0.0.0.0", "[::]", "[::ffff:0.0.0.0]", ""})
    for (const auto& check :
         {check_of("http", "http://" + tcp.at(name)),
          check_of("tcp", tcp.at(name)), check_of("grpc", tcp.at(name)),
          check_of("h2ping", tcp.at(name)), check_of("udp", udp.at(name))}) {
      CAPTURE(check.probe().target());
      const auto found = run_on(*by, check);
      CHECK(found.contains("127.0.0.1:"));
      CHECK(found.ends_with("connection refused"));
      CHECK(run_on(*by, check, "127.0.0.2")
                .ends_with("not in a network that may be checked"));
    }
}

TEST_CASE("a slow name holds up neither others nor the end") {
  target app;
  app.serve("");
  const auto gate = std::make_shared<std::latch>(1);
  auto by = prober::make({.names = [gate](const std::string& name) {
    if (name == "slow.test")
      gate->wait();
    return own_names(name);
  }});
  const auto slow = check_of("tcp", app.at("slow.test"));
  bool was_told = false;
  by->begin(slow, "127.0.0.1", [&](const auto&) { was_told = true; });
  CHECK(run_on(*by, check_of("tcp", app.at("host.test"))).starts_with("PASS"));
  CHECK(run_on(*by, hasty(slow)).starts_with("PASS"));
  by.reset();
  CHECK_FALSE(was_told);
  gate->count_down();
}

TEST_CASE("addresses outlast a name server's outage, but not their name") {
  std::atomic fault = errc::ok;
  name_cache names([&](const std::string& name) {
    return fault == errc::ok ? own_names(name) : fail(fault, name);
  });
  steady_time now{};
  for (const auto each : {errc::ok, errc::unavailable, errc::not_found}) {
    fault = each;
    now += 10s;
    REQUIRE(test::poll_until(
        [&] { return names.find("host.test", now += 5ms).is_final; }, 10s));
    CHECK(names.find("host.test", now).addresses.empty()
          == (each == errc::not_found));
  }
}

TEST_CASE("HTTP: the status decides, however the answer is cut") {
  const struct {
    std::string answer, status, text;
  } table[] = {
      {fine, "PASSING", "200 OK Output: up"},
      {"HTTP/1.1 100 Continue\r\n\r\n"s + fine, "PASSING", "200 OK Output: up"},
      {"HTTP/1.1 204 None\r\n\r\n", "PASSING", "204 None Output: "},
      {"HTTP/1.0 200 OK\r\n\r\n123456789", "PASSING", "200 OK Output: 12345"},
      {"HTTP/1.1 200 OK\r\nContent-Length: 99999999999\r\n\r\n123456",
       "PASSING", "200 OK Output: 12345"},
      {"HTTP/1.1 429 Slow\r\nTransfer-Encoding: "
       "chunked\r\n\r\n1\r\na\r\n1\r\nb\r\n0\r\n\r\n",
       "WARNING", "429 Slow Output: ab"},
      {"HTTP/1.1 302 Found\r\nLocation: /b\r\nContent-Length: 0\r\n\r\n",
       "CRITICAL", "302 Found Output: "},
  };
  for (const auto& row : table) {
    target app;
    app.serve(row.answer);
    auto check = check_of("http", "http://" + app.at());
    check.mutable_probe()->set_output_bytes_max(5);
    const auto expected =
        row.status + " HTTP GET http://" + app.at() + ": " + row.text;
    CHECK(run(check) == expected);
    const auto talk = std::move(plan_of(check)->talk);
    std::optional<finding> found;
    for (std::size_t n = 0; !found && n < row.answer.size(); ++n)
      found = talk->hear(row.answer.substr(n, 1));
    CHECK(shown(found.value()) == expected);
  }
}

TEST_CASE("HTTP: what is sent, and what never is") {
  target app;
  app.serve(fine);
  auto check = check_of("http", "http://a:%62@" + app.at() + "/x y?z#f");
  check.mutable_probe()->set_method("POST");
  check.mutable_probe()->set_body("{}");
  add_header(check, "host", "web");
  add_header(check, "Content-Length", "0");
  std::vector bad(4, check);
  bad[0].mutable_probe()->set_method("GET /\r\n");
  bad[1].mutable_probe()->mutable_target()->append("\r\nA: b");
  add_header(bad[2], "A\r\nB", "c");
  add_header(bad[3], "A", "b\nC: d");
  bad.push_back(check_of("http", "ftp://" + app.at()));
  bad.push_back(check_of("script", app.at()));
  for (const auto& one : bad)
    CHECK(run(one).starts_with("CRITICAL"));
  CHECK(run(check).starts_with("PASSING HTTP POST http://127"));
  CHECK(app.heard()
        == "POST /x%20y?z HTTP/1.1\r\nX-Muster-Outbound: check\r\n"
           "User-Agent: Consul Health Check\r\n"
           "Accept: text/plain, text/*, */*\r\nAuthorization: Basic YTpi\r\n"
           "host: web\r\nContent-Length: 2\r\nConnection: close\r\n\r\n{}");
}

TEST_CASE("silence and nonsense are critical") {
  for (const std::string answer : {"", "this is no protocol at all\r\n\r\n"}) {
    target app;
    app.serve(answer);
    for (const auto& check :
         {check_of("http", "http://" + app.at()), check_of("grpc", app.at()),
          check_of("h2ping", app.at())})
      CHECK(run(hasty(check)).starts_with("CRITICAL"));
  }
}

TEST_CASE("TLS verifies the CA and the name, unless it is told not to") {
  const test::test_authority ca;
  const test::test_authority other;
  const auto papers = ca.signs({"web", {"web.test"}});
  target app;
  app.serve(fine, &papers);
  const auto by_name = check_of("http", "https://" + app.at("web.test"));
  auto by_ip = check_of("http", "https://" + app.at());
  CHECK(run(by_name, ca.own_file()).starts_with("PASSING"));
  CHECK(run(by_name, other.own_file()).contains("failed to verify"));
  CHECK(run(by_ip, ca.own_file()).contains("failed to verify"));
  by_ip.mutable_probe()->set_tls_server_name("web.test");
  CHECK(run(by_ip, ca.own_file()).starts_with("PASSING"));
  by_ip.mutable_probe()->set_tls_server_name("wrong.test");
  CHECK(run(by_ip, ca.own_file()).contains("failed to verify"));
  by_ip.mutable_probe()->set_tls_skip_verify(true);
  CHECK(run(by_ip, other.own_file()).starts_with("PASSING"));
  CHECK(app.heard().ends_with("\r\n\r\nwrong.test"));
}

TEST_CASE("gRPC passes if the service is serving") {
  const std::pair<std::string, std::string> table[] = {
      {grpc_answer("\0\0\0\0\2\10\1"s, '0'), "/web: success"},
      {grpc_answer("\0\0\0\0\2\10\2"s, '0'), "serving status: NOT_SERVING"},
      {grpc_answer("\0\0\0\0\3\10\1"s, '0'), "no valid answer"},
      {grpc_answer("", '5'), "rpc error: code = NotFound desc = "},
  };
  for (const auto& [answer, text] : table) {
    target app;
    app.serve(answer);
    const auto got = run(check_of("grpc", app.at() + "/web"));
    CHECK(got.ends_with(text));
    CHECK(got.starts_with("PASSING") == text.ends_with("success"));
    CHECK(app.heard().contains("\0\0\0\0\5\12\3web"s));
  }
}

TEST_CASE("an HTTP/2 ping passes if it comes back") {
  target app;
  app.serve(frame(4, 0, 0, "") + frame(6, 1, 0, std::string(8, '\0')));
  CHECK(run(check_of("h2ping", app.at()))
        == "PASSING HTTP2 ping was successful");
  CHECK(app.heard().contains(frame(6, 0, 0, std::string(8, '\0'))));
}

TEST_CASE("the runner proposes what its probes find") {
  target app;
  app.serve(fine);
  test::books rows;
  rows.put_host("H");
  rows.put(check_of("http", "http://" + app.at("localhost")));
  std::atomic status = critical;
  runner_parts parts{system_clock(), [&] { return rows.book(); },
                     [] { return cluster::alone({.id = node_id{1}}); },
                     [&](const std::vector<pb::CatalogChange>& all) {
                       status = all.back().check_update().status();
                     },
                     "nonsense"};
  CHECK_FALSE(runner::start(parts));
  parts.networks = "127.0.0.1";
  const auto running = runner::start(parts);
  CHECK(test::poll_until([&] { return status == passing; }, 10s));
}

TEST_CASE("a TTL does not count a pause, and restarts after a long one") {
  auto check = check_of("ttl");
  check.mutable_probe()->set_ttl_ms(1'000);
  for (const auto pause : {2'000ms, 60'000ms}) {
    test::books rows;
    rows.put(check);
    test::stepped_clock time;
    // Time passes only between steps: 200 ms, but the pause before the third.
    int steps = 0;
    std::atomic expired_in = 0;
    const auto next_book = [&] {
      time.pass(++steps == 3 ? pause : 200ms);
      return rows.book();
    };
    const auto running = runner::start(
        {time, next_book, [] { return cluster::alone({.id = node_id{1}}); },
         [&](const std::vector<pb::CatalogChange>&) {
           if (expired_in == 0)
             expired_in = steps;
         },
         ""});
    REQUIRE(test::poll_until([&] { return expired_in != 0; }, 60s));
    CHECK(expired_in == (pause == 2'000ms ? 6 : 9));
  }
}
