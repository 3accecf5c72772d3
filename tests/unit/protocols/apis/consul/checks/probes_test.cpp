// Probes against listeners of the test's own. No name server is asked.
#include <doctest/doctest.h>

#include <atomic>
#include <latch>
#include <vector>

#include "protocols/apis/consul/checks/probe.hpp"
#include "protocols/outbound/probing/name_cache.hpp"
#include "tests/harness/support/poll.hpp"
#include "tests/harness/support/run_probe.hpp"
#include "tests/harness/support/test_authority.hpp"
#include "tests/unit/protocols/apis/consul/checks/snapshots.hpp"
#include "tests/unit/protocols/apis/consul/checks/target.hpp"

using namespace muster;
using namespace muster::consul::checks;
using namespace std::literals;
using probing::name_cache;
using probing::networks;
using test::check_of;
using test::target;

namespace {

constexpr auto fine = "HTTP/1.1 200 OK\r\nContent-Length: 2\r\n\r\nup";

std::string shown(const finding& what) {
  return pb::CheckRecord::Status_Name(what.status) + ' ' + what.output;
}

result<ip_addresses> own_names(const std::string& name) {
  if (name == "host.test" || name == "web.test")
    return ip_addresses{"127.0.0.1"};
  return fail(errc::not_found, name);
}

/// What a node's checks share.
struct prober {
  networks allowed = {};
  name_cache names{own_names};
  std::string ca_file = {};

  result<outbound::probes::request> request(const pb::CheckRecord& check,
                                            const std::string& host) {
    auto out = request_of(check, host, allowed, names);
    if (out && !ca_file.empty())
      out->tls.trusted = outbound::trust_store::read("tls", ca_file).value();
    return out;
  }
  std::string run(const pb::CheckRecord& check,
                  const std::string& host = "127.0.0.1") {
    const auto what = request(check, host);
    return what ? shown(finding_of(check, test::run_probe(*what)).value())
                : shown({critical, what.error().message});
  }
};

std::string run(const pb::CheckRecord& check, const std::string& ca = {}) {
  return prober{.ca_file = ca}.run(check);
}

std::string redirect_to(const std::string& url) {
  return "HTTP/1.1 302 Found\r\nLocation: " + url
         + "\r\nContent-Length: 0\r\n\r\n";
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
  CHECK(prober{.allowed = *networks::parse("127.0.0.2")}.run(check).ends_with(
      "not in a network that may be checked"));
}

TEST_CASE("UDP passes unless it is refused") {
  target app(SOCK_DGRAM);
  CHECK(run(hasty(check_of("udp", app.at()))).starts_with("PASSING"));
  app.refuse_datagrams();
  CHECK(run(check_of("udp", app.at())).ends_with("connection refused"));
}

TEST_CASE("loopback and unknown short names mean the check's host") {
  target app;
  app.serve("");
  prober by;
  for (const auto* name : {"LocalHost", "127.0.0.9", "[::1]", "", "3f2a9c",
                           "localhost.", "app.localhost"}) {
    const auto check = check_of("tcp", app.at(name));
    CHECK(by.run(check, "host.test").starts_with("PASSING"));
    CHECK(by.run(check, "no.test") == "CRITICAL lookup no.test: no such host");
  }
}

TEST_CASE("an unknown qualified name fails, although the check's host is up") {
  target app;
  app.serve("");
  for (const std::string name : {"no.test", "retired."})
    CHECK(run(check_of("tcp", app.at(name)))
          == "CRITICAL lookup " + name + ": no such host");
}

TEST_CASE("the unspecified address means the check's host in every type") {
  const target tcp;
  target udp(SOCK_DGRAM);
  udp.refuse_datagrams();
  prober by{.allowed = *networks::parse("127.0.0.1")};
  for (const auto* name : {"0.0.0.0", "[::]", "[::ffff:0.0.0.0]", ""})
    for (const auto& check :
         {check_of("http", "http://" + tcp.at(name)),
          check_of("tcp", tcp.at(name)), check_of("grpc", tcp.at(name)),
          check_of("h2ping", tcp.at(name)), check_of("udp", udp.at(name))}) {
      CAPTURE(check.probe().target());
      const auto found = by.run(check);
      CHECK(found.contains("127.0.0.1:"));
      CHECK(found.ends_with("connection refused"));
      CHECK(by.run(check, "127.0.0.2")
                .ends_with("not in a network that may be checked"));
    }
}

TEST_CASE("a slow lookup delays neither other probes nor shutdown") {
  target app;
  app.serve("");
  const auto gate = std::make_shared<std::latch>(1);
  prober by{.names = name_cache([gate](const std::string& name) {
              if (name.starts_with("slow"))
                gate->wait();
              return own_names(name);
            })};
  const auto slow = check_of("tcp", app.at("slow.test"));
  outbound::probes::report stopped;
  std::stop_source stop;
  boost::asio::io_context io(1);
  auto patient = slow;
  patient.mutable_probe()->set_timeout_ms(3'600'000);
  test::start_probe(io, by.request(patient, "127.0.0.1").value(), stopped,
                    stop.get_token());
  io.poll();
  CHECK(by.run(check_of("tcp", app.at("host.test"))).starts_with("PASS"));
  CHECK(by.run(hasty(slow)).ends_with("the DNS lookup timed out"));
  CHECK(by.run(hasty(check_of("tcp", app.at("slow")))).starts_with("PASS"));
  stop.request_stop();
  io.run();
  CHECK_FALSE(finding_of(slow, stopped));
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

TEST_CASE("HTTP: the status decides") {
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
      {"HTTP/1.1 200 OK\nContent-Length: 2\n\nup", "PASSING",
       "200 OK Output: up"},
      {"HTTP/1.1 503\r\nContent-Length: 0\r\n\r\n", "CRITICAL",
       "503  Output: "},
  };
  for (const auto& row : table) {
    target app;
    app.serve(row.answer);
    auto check = check_of("http", "http://" + app.at());
    check.mutable_probe()->set_output_bytes_max(5);
    const auto expected =
        row.status + " HTTP GET http://" + app.at() + ": " + row.text;
    CHECK(run(check) == expected);
  }
}

TEST_CASE("HTTP: redirects are followed unless they are disabled") {
  target last;
  last.serve(fine);
  target first;
  first.serve(redirect_to("http://" + last.at() + "/b"));
  const auto url = "http://" + first.at();
  auto check = check_of("http", url);
  CHECK(run(check) == "PASSING HTTP GET " + url + ": 200 OK Output: up");
  CHECK(last.heard().starts_with(
      "GET /b HTTP/1.1\r\nX-Muster-Outbound: check\r\n"));
  check.mutable_probe()->set_disable_redirects(true);
  CHECK(run(check) == "CRITICAL HTTP GET " + url + ": 302 Found Output: ");

  target loop;
  loop.serve(redirect_to("/again"));
  CHECK(run(check_of("http", "http://" + loop.at()))
            .ends_with("stopped after 10 redirects"));
}

TEST_CASE("HTTP: a redirect cannot leave the allowed networks") {
  target first;
  first.serve(redirect_to("http://" + first.at("elsewhere.test")));
  const auto check = check_of("http", "http://" + first.at());
  prober by{.allowed = *networks::parse("127.0.0.1")};
  auto request = by.request(check, "127.0.0.1").value();
  // Consul's lookup would take any loopback address for the check's host.
  request.addresses.lookup = [](const std::string& name) {
    return result<ip_addresses>(
        ip_addresses(1, name == "elsewhere.test" ? "127.0.0.2" : name));
  };
  CHECK(finding_of(check, test::run_probe(request)).value().output
        == "Get \"http://" + first.at() + "\": dial tcp "
               + first.at("127.0.0.2")
               + ": not in a network that may be checked");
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
           "Host: web\r\nAuthorization: Basic YTpi\r\n"
           "User-Agent: Consul Health Check\r\n"
           "Accept: text/plain, text/*, */*\r\nContent-Length: "
           "2\r\nConnection: close\r\n\r\n{}");
}

TEST_CASE("missing and malformed responses are critical") {
  for (const std::string answer : {"", "this is no protocol at all\r\n\r\n"}) {
    target app;
    app.serve(answer);
    for (const auto& check :
         {check_of("http", "http://" + app.at()), check_of("grpc", app.at()),
          check_of("h2ping", app.at())})
      CHECK(run(hasty(check)).starts_with("CRITICAL"));
  }
}

TEST_CASE("TLS verifies the CA and the name, unless that is disabled") {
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
