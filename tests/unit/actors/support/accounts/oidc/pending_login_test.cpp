// What the browser keeps of a login.
#include <doctest/doctest.h>

#include <chrono>
#include <string>
#include <vector>

#include "actors/support/accounts/oidc/pending_login.hpp"

using namespace muster;
using namespace muster::oidc;
using namespace std::chrono_literals;

namespace {

const wall_time now{std::chrono::hours{500'000}};
const std::vector<std::string> keys{std::string(32, 'k'), std::string(32, 'o')};

} // namespace

TEST_CASE("pending login: generated values are long and unique") {
  const auto one = pending_login::begin(now);
  const auto other = pending_login::begin(now);
  CHECK(one.begun == now);
  for (const auto& text : {one.state, one.nonce, one.verifier})
    CHECK(text.size() == 43);
  CHECK(one.state != one.nonce);
  CHECK(one.nonce != one.verifier);
  CHECK(one.state != other.state);
}

TEST_CASE("pending login: sealed and opened by any of the keys") {
  const auto what = pending_login::begin(now);
  for (const auto& key : keys) {
    const auto sealed = seal(what, key, "corp");
    CHECK_FALSE(sealed.contains(what.state));
    CHECK(unseal(sealed, keys, "corp", now + 10min).value() == what);
    CHECK(sealed != seal(what, key, "corp"));
  }
}

TEST_CASE("pending login: foreign, expired and modified ones are rejected") {
  const auto what = pending_login::begin(now);
  const auto sealed = seal(what, keys[0], "corp");
  const auto opens = [&](const std::string& text) {
    return unseal(text, keys, "corp", now).has_value();
  };
  REQUIRE(opens(sealed));
  CHECK_FALSE(unseal(sealed, keys, "corp", now + 10min + 1s));
  CHECK_FALSE(unseal(sealed, keys, "other", now));
  CHECK_FALSE(unseal(sealed, std::vector{std::string(32, 'x')}, "corp", now));
  CHECK_FALSE(unseal(sealed, {}, "corp", now));
  for (std::size_t i = 0; i < sealed.size(); ++i) {
    auto changed = sealed;
    changed[i] = changed[i] == 'A' ? 'Q' : 'A';
    CHECK_MESSAGE(!opens(changed), i);
  }
  for (const auto& text : {std::string{}, sealed + 'A', sealed.substr(1),
                           std::string(sealed.size(), '=')})
    CHECK_FALSE(opens(text));
}
