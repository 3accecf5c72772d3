// Tokens: the same as other implementations make, and nothing else is taken.
#include <doctest/doctest.h>

#include <random>
#include <string>

#include "actors/core/base/base64.hpp"
#include "actors/support/accounts/tokens.hpp"

using namespace muster;
using namespace muster::accounts;
using namespace std::chrono_literals;

namespace {

/// The bytes 1, 2, 3 and so on.
signing_key key_of(std::size_t bytes, char first = 1) {
  std::string out;
  for (std::size_t i = 0; i < bytes; ++i)
    out += static_cast<char>(first + static_cast<char>(i));
  return signing_key::read("key", encode(base64::plain, out)).value();
}

constexpr wall_time start{1'700'000'000'000ms};
constexpr auto ttl = 18'000s;

const tokens& with_32_bytes() {
  static const tokens one(key_of(32), {}, ttl);
  return one;
}

/// The token's user, or Nacos' message for the failure.
std::string user_of(const tokens& by, std::string_view token,
                    wall_time now = start) {
  const auto says = by.read(token, now);
  if (says)
    return (*says)->user;
  CHECK(says.error().code == errc::unauthenticated);
  return says.error().message;
}

/// Signed with the usual key, whatever it says.
std::string signed_token(std::string_view json,
                         std::string_view head = R"({"alg":"HS256"})",
                         signature how = signature::hs256) {
  const auto front =
      encode(base64::url, head) + '.' + encode(base64::url, json);
  return front + '.' + key_of(32).sign(how, front);
}

} // namespace

// Made with PyJWT 2.15.1 and the bytes 1, 2, 3 and so on as key:
// encode({"sub": "nacos", "exp": 1700018000}, key, "HS256", {"typ": None})
constexpr std::string_view foreign =
    "eyJhbGciOiJIUzI1NiJ9."
    "eyJzdWIiOiJuYWNvcyIsImV4cCI6MTcwMDAxODAwMH0."
    "FitBrB-0XaX2B4m-mO7ZxOBFoSfTj2nEFz31t4tUogs";

TEST_CASE("tokens: they match those of other implementations") {
  // The same with "cred": 17 and keys of 32, 48 and 64 bytes.
  const std::pair<std::size_t, std::string_view> rows[] = {
      {32, "eyJhbGciOiJIUzI1NiJ9."
           "eyJzdWIiOiJuYWNvcyIsImV4cCI6MTcwMDAxODAwMCwiY3JlZCI6MTd9."
           "H0Nll1KMgPj4JVabhxbIM_5ZBJkjN366jcKa11gRNPA"},
      {48, "eyJhbGciOiJIUzM4NCJ9."
           "eyJzdWIiOiJuYWNvcyIsImV4cCI6MTcwMDAxODAwMCwiY3JlZCI6MTd9."
           "KLELOsiHQRs6knpuMhkNW67NirbyeVb2p5QsCQNnOozrZWFS3v5DjzH2EqxZ_3pc"},
      {64, "eyJhbGciOiJIUzUxMiJ9."
           "eyJzdWIiOiJuYWNvcyIsImV4cCI6MTcwMDAxODAwMCwiY3JlZCI6MTd9."
           "xOU4wYWCk09jE_Diok-4JbKPYcdnw1UwfdOlhh0ijNenL9BrVACwASI-yxNc7_"
           "KCWXxn6tycejPu8TSo_IRSmg"}};
  for (const auto& [bytes, token] : rows) {
    const tokens own(key_of(bytes), {}, ttl);
    CHECK(own.make("nacos", log_index{17}, start + 999ms) == token);
    const auto says = own.read(token, start);
    REQUIRE(says);
    CHECK(**says
          == claims{"nacos", std::chrono::sys_seconds{1'700'018'000s},
                    log_index{17}});
  }
}

TEST_CASE("tokens: Nacos tokens signed with the same key are valid") {
  const auto says = with_32_bytes().read(foreign, start);
  REQUIRE(says);
  CHECK((*says)->user == "nacos");
  CHECK_FALSE((*says)->credentials);
  // PyJWT escapes what is not ASCII; another claim does not matter.
  CHECK(
      user_of(with_32_bytes(),
              "eyJhbGciOiJIUzI1NiJ9."
              "eyJzdWIiOiJcdTViYzZcdTc4MDFcIngiLCJleHAiOjE3MDAwMTgwMDAsImlhd"
              "CI6MTcwMDAwMDAwMH0.8lNWh2whQWzE1iUODUScpTpFxf9M43a6K7rQWTy6TEQ")
      == "密码\"x");
  // Old versions sign by HS256 also with a longer key.
  CHECK(user_of(tokens(key_of(48), {}, ttl),
                "eyJhbGciOiJIUzI1NiJ9."
                "eyJzdWIiOiJuYWNvcyIsImV4cCI6MTcwMDAxODAwMH0."
                "l44Pel4YACnBiIIwdEnN0cBCbqQfBOcQonUe051kRWM")
        == "nacos");
}

TEST_CASE("tokens: names of users come back as they were") {
  for (const std::string user :
       {"a", "a b\"\\\n", "密码", "LDAP_x", "</script>"})
    CHECK(user_of(with_32_bytes(),
                  with_32_bytes().make(user, log_index{1}, start))
          == user);
}

TEST_CASE("tokens: they expire, cached or not") {
  const auto& own = with_32_bytes();
  const auto token = own.make("a", log_index{1}, start);
  CHECK(user_of(own, token, start + ttl + 999ms) == "a");
  CHECK(user_of(own, token, start + ttl + 1s) == "token expired!");
  CHECK(user_of(tokens(key_of(32), {}, ttl), token, start + ttl + 1s)
        == "token expired!");
}

TEST_CASE("tokens: invalid ones are refused with Nacos' messages") {
  const auto& own = with_32_bytes();
  const std::string whole{foreign};
  const auto first = whole.find('.');
  const auto last = whole.rfind('.');
  for (const auto& text :
       {std::string(), std::string("."), std::string(".."), whole + '.',
        whole.substr(0, last), whole + ".a", '.' + whole,
        signed_token(R"({"sub":"a","exp":1700018000,"x":")"
                     + std::string(token_bytes_max, 'x') + "\"}")}) {
    CAPTURE(text);
    const auto word = user_of(own, text);
    CHECK((word == "token invalid!"
           || word == "unsupported signature algorithm"));
  }
  CHECK(user_of(own, whole.substr(0, last + 1)) == "Invalid signature");
  CHECK(user_of(own, whole + '=') == "Invalid signature");
  CHECK(user_of(own, whole + ' ') == "Invalid signature");
  const auto good = R"({"sub":"nacos","exp":1700018000})";
  for (const auto* head :
       {R"({"alg":"none"})", R"({"alg":"HS256","typ":"JWT"})",
        R"({"alg":"RS256"})", R"({ "alg":"HS256"})", ""}) {
    CAPTURE(head);
    CHECK(user_of(own, signed_token(good, head))
          == "unsupported signature algorithm");
  }
  // The key is too short for that.
  CHECK(user_of(own, signed_token(good, R"({"alg":"HS512"})", signature::hs512))
        == "Invalid signature");
  CHECK(user_of(own,
                "eyJhbGciOiJub25lIn0" + whole.substr(first, last - first) + '.')
        == "unsupported signature algorithm");
}

TEST_CASE("tokens: claims are parsed strictly") {
  const auto& own = with_32_bytes();
  CHECK(user_of(own, signed_token(R"({"exp":1700018000, "x":null,"sub":"a"})"))
        == "a");
  for (const auto* json : {"",
                           "{}",
                           "null",
                           "7",
                           R"("sub")",
                           R"([{"sub":"a","exp":1700018000}])",
                           R"({"sub":"a"})",
                           R"({"exp":1700018000})",
                           R"({"sub":"","exp":1700018000})",
                           R"({"sub":7,"exp":1700018000})",
                           R"({"sub":null,"exp":1700018000})",
                           R"({"sub":"a","exp":"1700018000"})",
                           R"({"sub":"a","exp":1700018000.0})",
                           R"({"sub":"a","exp":-1})",
                           R"({"sub":"a","exp":9223372036854775807})",
                           R"({"sub":"a","exp":18446744073709551615})",
                           R"({"sub":"a","exp":1700018000,"sub":"b"})",
                           R"({"sub":"a","exp":1700018000,"x":1,"x":1})",
                           R"({"sub":"a","exp":1700018000,"\u0073ub":"b"})",
                           R"({"sub":"a","exp":1700018000,"cred":"1"})",
                           R"({"sub":"a","exp":1700018000,"cred":null})",
                           R"({"sub":"a","exp":1700018000,"cred":-1})",
                           R"({"sub":"a","exp":1700018000,"x":{"sub":"b"}})",
                           R"({"sub":"a","exp":1700018000,"x":[]})",
                           R"({"sub":"a","exp":1700018000} )"
                           "x",
                           R"({"sub":"a","exp":1700018000}{})",
                           R"({"sub":"a","exp":1700018000)",
                           R"({"sub":"a","exp":1700018000,})",
                           "{\"sub\":\"\xFF\",\"exp\":1700018000}"}) {
    CAPTURE(json);
    CHECK(user_of(own, signed_token(json)) == "token invalid!");
  }
}

TEST_CASE("tokens: no character can be changed") {
  std::mt19937_64 chance(7);
  const auto& own = with_32_bytes();
  const auto good = own.make("somebody", log_index{3}, start);
  for (std::size_t at = 0; at < good.size(); ++at) {
    auto bad = good;
    while (bad[at] == good[at])
      bad[at] = static_cast<char>(chance());
    CHECK_MESSAGE(!own.read(bad, start), bad);
  }
  CHECK(user_of(own, good) == "somebody");
}

TEST_CASE("tokens: both keys are valid during a key rotation") {
  const tokens before(key_of(32), {}, ttl);
  const tokens meanwhile(key_of(32, 50), key_of(32), ttl);
  const tokens after(key_of(32, 50), {}, ttl);
  const auto old_one = before.make("a", log_index{1}, start);
  const auto new_one = meanwhile.make("b", log_index{1}, start);
  CHECK(user_of(meanwhile, old_one) == "a");
  CHECK(user_of(meanwhile, new_one) == "b");
  CHECK(user_of(after, new_one) == "b");
  // This thread has seen both, but not for that key.
  CHECK(user_of(after, old_one) == "Invalid signature");
  CHECK(user_of(before, new_one) == "Invalid signature");
}

TEST_CASE("tokens: a known one is not verified again") {
  const tokens own(key_of(32), {}, ttl);
  const auto token = own.make("a", log_index{1}, start);
  const auto first = own.read(token, start);
  REQUIRE(first);
  CHECK(own.read(token, start) == first); // the same object
  // More than are remembered.
  for (unsigned i = 0; i < 6000; ++i) {
    const auto user = std::to_string(i);
    REQUIRE(user_of(own, own.make(user, log_index{i}, start)) == user);
  }
  CHECK(user_of(own, token) == "a");
}

TEST_CASE("tokens: a password change revokes earlier tokens") {
  const auto& own = with_32_bytes();
  const auto says = [&](log_index credentials) {
    return **own.read(own.make("a", credentials, start), start);
  };
  CHECK(own.made_since(says(log_index{5}), {log_index{5}, start}));
  CHECK_FALSE(own.made_since(says(log_index{5}), {log_index{6}, start}));
  // This node has not heard of the last change yet.
  CHECK(own.made_since(says(log_index{5}), {log_index{4}, start}));
  // One of a Nacos, which was made at `start`.
  const auto other = **own.read(foreign, start);
  const auto since = [&](std::optional<wall_time> change) {
    return own.made_since(other, {log_index{5}, change});
  };
  CHECK(since(std::nullopt));
  CHECK(since(start - 1ms));
  CHECK_FALSE(since(start));
  CHECK_FALSE(since(start + 1h));
}
