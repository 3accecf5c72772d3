#include <doctest/doctest.h>

#include "protocols/transport/dns/domain.hpp"
#include "protocols/transport/dns/questions.hpp"
#include "protocols/transport/dns/server/framing.hpp"
#include "tests/unit/protocols/transport/dns/asking.hpp"

using namespace dns_test;
using namespace muster;
using texts = std::vector<std::string>;

namespace {

/// Everything below `test` is 10.0.0.1; `out.test` is an alias.
class one_address final : public dns::zone {
public:
  std::string_view product() const noexcept override { return "test"; }
  bool covers(const dns::name& asked) const override {
    return asked.is_in(*dns::name::parse("test"));
  }
  std::optional<dns::reply> answer(const dns::question& what) const override {
    if (what.asked == *dns::name::parse("out.test"))
      return dns::alias(what, 5, *dns::name::parse("a.example"));
    dns::reply out;
    out.answers.push_back(
        dns::record::address(what.asked, 0, *ip_address::parse("10.0.0.1")));
    return out;
  }
  dns::reply none(const dns::question&) const override { return {}; }
};

dns::responder make(bool recursion = false) {
  return {{std::make_shared<one_address>()}, recursion, 1};
}

} // namespace

TEST_CASE(
    "the question comes back byte for byte, and so does the answer's name") {
  auto dns = make();
  const auto got = ask(dns, "A.b.TeSt");
  CHECK(got.asked == "A.b.TeSt.");
  CHECK(got.answers == texts{"A.b.TeSt. 0 IN A 10.0.0.1"});
  CHECK(got.flags == "qr aa rd");
}

TEST_CASE("what is not answered") {
  auto dns = make();
  const struct {
    std::string name, type;
    how by;
    std::string code;
  } rows[] = {
      {"example.org", "A", {}, "REFUSED"},
      {"example.org", "SOA", {}, "REFUSED"},
      {"a.test", "A", {.kind = 3}, "REFUSED"},
      {"a.test", "A", {.opcode = 2}, "NOTIMPL"},
      {"test", "AXFR", by_tcp, "NOTIMPL"},
      {"test", "IXFR", by_tcp, "NOTIMPL"},
  };
  for (const auto& row : rows) {
    CAPTURE(row.name);
    CAPTURE(row.type);
    const auto got = ask(dns, row.name, row.type, row.by);
    CHECK(got.code == row.code);
    CHECK(got.answers.empty());
  }
  CHECK(ask(dns, "example.org", "A", {.edns = 1232}).edns == 1232);
}

TEST_CASE("EDNS: size and client subnet come back") {
  auto dns = make();
  CHECK(ask(dns, "a.test").edns == 0);
  CHECK(ask(dns, "a.test", "A", {.edns = 1400}).edns == 1400);
  const std::string sent("\0\1\x18\x18\xc6\x33\x64", 7);
  const auto got = ask(dns, "a.test", "A", {.edns = 4096, .subnet = sent});
  CHECK(got.subnet == std::string("\0\1\x18\0\xc6\x33\x64", 7));
}

TEST_CASE("a version of EDNS that does not exist yet") {
  auto sent = message("a.test", "A", {.edns = 1400});
  sent[sent.size() - 5] = 1; // the second byte of the OPT record's TTL
  auto dns = make();
  CHECK(read(dns.respond(sent, dns::transport::datagram, now).bytes).code
        == "BADVERS");
}

TEST_CASE("malformed messages") {
  auto dns = make();
  const auto good = message("a.test", "A");
  const auto answer_to = [&](std::string_view sent) {
    return read(dns.respond(sent, dns::transport::datagram, now).bytes);
  };
  CHECK(answer_to("").code.empty());
  CHECK(answer_to(good.substr(0, 11)).code.empty());
  CHECK(answer_to(good.substr(0, good.size() - 1)).code == "FORMERR");
  auto answer = good;
  answer[2] = static_cast<char>(answer[2] | 0x80);
  CHECK(answer_to(answer).code.empty());
  auto two = good;
  two[5] = 2;
  CHECK(answer_to(two).code == "FORMERR");
  // A name that points to itself.
  auto loop = good.substr(0, 12) + "\xc0\x0c" + std::string("\0\1\0\1", 4);
  CHECK(answer_to(loop).code == "FORMERR");
}

TEST_CASE("a node that does not serve yet says so") {
  auto dns = make();
  CHECK(read(dns.respond(message("a.test", "A"), dns::transport::datagram, now,
                         true)
                 .bytes)
            .code
        == "SERVFAIL");
}

TEST_CASE("with recursors, external names and aliases are forwarded") {
  auto dns = make(true);
  const auto by = dns::transport::datagram;
  auto foreign = dns.respond(message("a.example", "A"), by, now);
  REQUIRE(foreign.open);
  CHECK(!foreign.open->begun);
  const auto failed = read(dns.fail(*foreign.open));
  CHECK(failed.code == "SERVFAIL");
  CHECK(failed.flags == "qr rd ra");

  auto alias = dns.respond(message("out.test", "A"), by, now);
  REQUIRE(alias.open);
  std::vector<dns::record> found;
  found.push_back(dns::record::address(*dns::name::parse("a.example"), 5,
                                       *ip_address::parse("10.0.0.2")));
  CHECK(read(dns.finish(std::move(*alias.open), std::move(found))).answers
        == texts{"out.test. 5 IN CNAME a.example.",
                 "a.example. 5 IN A 10.0.0.2"});
}

TEST_CASE("which messages are accepted as replies to a forwarded query") {
  using dns::judge, dns::verdict;
  auto dns = make();
  const auto sent = dns::numbered(
      dns::question_of(*dns::name::parse("a.test"), dns::record_type::a), 99);
  CHECK(dns::number_of(sent) == 99);
  const auto by = dns::transport::datagram;
  const std::string good(dns.respond(sent, by, now).bytes);
  CHECK(judge(good, sent) == verdict::settled);
  CHECK(judge(dns::numbered(good, 98), sent) == verdict::foreign);
  CHECK(judge(sent, sent) == verdict::foreign);
  CHECK(judge("", sent) == verdict::foreign);
  CHECK(judge(dns.respond(message("b.test", "A"), by, now).bytes, sent)
        == verdict::foreign);
  const std::string elsewhere =
      dns::question_of(*dns::name::parse("a.example"), dns::record_type::a);
  CHECK(judge(dns.respond(elsewhere, by, now).bytes, elsewhere)
        == verdict::useless);
  CHECK(dns::records_in(good, 5, 77).size() == 1);
  CHECK(dns::records_in(good, 0, 77).empty());
}

TEST_CASE("lengths over TCP") {
  const auto framed = dns::with_length(std::string(300, 'x'));
  CHECK(framed.size() == 302);
  CHECK(dns::read_length({static_cast<unsigned char>(framed[0]),
                          static_cast<unsigned char>(framed[1])})
        == 300);
}

TEST_CASE("names: what fits, and what is below what") {
  using dns::name;
  CHECK(!name::parse("a..b"));
  CHECK(!name::parse(".a"));
  CHECK(!name::parse("a.."));
  CHECK(!name::parse(std::string(64, 'a')));
  CHECK(name::parse(std::string(63, 'a')));
  std::string longest;
  for (int i = 0; i < 127; ++i)
    longest += "a.";
  CHECK(name::parse(longest)->wire().size() == name::bytes_max);
  CHECK(!name::parse(longest + "a"));
  const auto domain = *name::parse("b.C");
  CHECK(name::parse("a.B.c.")->is_in(domain));
  CHECK(name::parse("b.c")->is_in(domain));
  CHECK(!name::parse("ab.c")->is_in(domain));
  CHECK(!name::parse("c")->is_in(domain));
  CHECK(name::parse("a.B.c")->spelled(domain).text() == "B.c.");
}
