#include <fstream>
#include <string>

#include <boost/asio/co_spawn.hpp>
#include <boost/asio/io_context.hpp>
#include <boost/asio/use_future.hpp>
#include <doctest/doctest.h>

#include "actors/core/base/base64.hpp"
#include "protocols/apis/conflux/guards/sealer.hpp"
#include "protocols/apis/conflux/webhooks/messages.hpp"
#include "tests/harness/support/temporary_directory.hpp"

using namespace muster::conflux;
using muster::errc;

namespace {

/// A key file, and a sealer that reads it.
struct vault {
  muster::test::temporary_directory folder;
  std::string file = folder.path() / "keys";
  boost::asio::io_context io;
  std::shared_ptr<sealer> seals;
  pb::Name name;

  vault() {
    name.set_tenant("acme");
    name.set_name("db.toml");
    write("a");
    start_again();
  }

  /// A key for each letter.
  void write(std::string_view names) const {
    std::ofstream out(file);
    out << "\xEF\xBB\xBF";
    for (const char each : names)
      out << each << ": "
          << encode(muster::base64::plain, std::string(32, each)) << "\r\n";
  }

  muster::result<std::shared_ptr<sealer>> make(const std::string& kms,
                                               const std::string& kek) const {
    return make_sealer({file, kms, {}, {}, kek});
  }

  void start_again() { seals = make({}, {}).value(); }

  template <class T>
  T await(awaitable<T> work) {
    auto done =
        boost::asio::co_spawn(io, std::move(work), boost::asio::use_future);
    io.restart();
    io.run();
    return done.get();
  }

  muster::result<pb::Version> sealed(const std::string& kek = {}) {
    pb::Version clear;
    clear.set_content("abc");
    clear.set_hash("of abc");
    return await(seal(*seals, name, clear, kek));
  }

  muster::result<pb::Version> opened(const pb::Version& stored) {
    return await(unseal(*seals, name, stored));
  }
};

template <class T>
errc code_of(const muster::result<T>& outcome) {
  return outcome ? errc::ok : outcome.error().code;
}

} // namespace

TEST_CASE_FIXTURE(vault, "a version opens only whole, and under its name") {
  const auto one = sealed().value();
  CHECK(one.envelope().kek() == "file:a");
  CHECK(one.hash().empty());
  CHECK(one.size() == 3);
  CHECK(opened(one).value().content() == "abc");
  CHECK(opened(one).value().hash().starts_with("ba7816bf8f01cfea"));

  auto other = sealed().value();
  other.set_content(one.content());
  CHECK(code_of(opened(other)) == errc::data_loss);
  other = one;
  other.mutable_content()->back() ^= 1;
  CHECK(code_of(opened(other)) == errc::data_loss);
  name.set_tenant("other");
  CHECK(code_of(opened(one)) == errc::data_loss);
}

TEST_CASE_FIXTURE(vault, "only what was rewrapped outlives its key") {
  const auto before = sealed().value();
  write("ba");
  CHECK(sealed().value().envelope().kek() == "file:b");
  auto after = before;
  *after.mutable_envelope() = await(rewrap(*seals, before.envelope(), {}))
                                  .value()
                                  .value_or(pb::Envelope{});
  CHECK_FALSE(await(rewrap(*seals, after.envelope(), {})).value());
  write("b");
  start_again();
  CHECK(opened(after).value().content() == "abc");
  CHECK(code_of(opened(before)) == errc::unavailable);
  std::ofstream(file) << "half a line";
  CHECK(sealed().value().envelope().kek() == "file:b");
}

TEST_CASE_FIXTURE(vault, "keys that are not there are refused") {
  for (const auto* kek : {"b", "kms:a", "file:", "../a"})
    CHECK(code_of(sealed(kek)) == errc::invalid_argument);
  CHECK_FALSE(make({}, "b"));
  CHECK_FALSE(make("127.0.0.1:1", {}));
  stop_sealer(*seals);
  CHECK(code_of(sealed()) == errc::unavailable);
  seals = make_sealer({}).value();
  CHECK(code_of(sealed()) == errc::invalid_argument);
}

TEST_CASE("a signature is HMAC-SHA256, as RFC 4231 has it") {
  constexpr auto body = "what do ya want for nothing?";
  const std::string sum =
      "5bdcc146bf60754e6a042426089575c75a003f089d2739839dec58b964ec3843";
  CHECK(webhooks::signature_of("Jefe", body) == "sha256=" + sum);
  CHECK(webhooks::is_signed("Jefe", body, sum));
  CHECK_FALSE(webhooks::is_signed("Jefe", body, sum.substr(0, 62)));
  CHECK_FALSE(webhooks::is_signed("Jeff", body, sum));
}

TEST_CASE("the pause between tries doubles up to an hour") {
  pb::Webhook hook;
  hook.set_tries_max(100);
  hook.set_first_delay_ms(1'000);
  CHECK(webhooks::pause_ms(hook, 0) == 1'000);
  CHECK(webhooks::pause_ms(hook, 3) == 8'000);
  CHECK(webhooks::pause_ms(hook, 98) == 3'600'000);
  CHECK_FALSE(webhooks::pause_ms(hook, 99));
}
