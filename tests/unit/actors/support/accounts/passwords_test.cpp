// Passwords against hashes of other implementations, and what a new one has to
// be like.
#include <doctest/doctest.h>

#include <algorithm>
#include <set>
#include <string>

#include "actors/support/accounts/passwords.hpp"

using namespace muster;
using namespace muster::accounts;

namespace {

/// The least that bcrypt has, so that tests are quick.
constexpr int cheap = 4;

std::string hash_of(const std::string& password) {
  return hash_password(password, cheap).value();
}

/// Why a password is refused; empty if it is not.
std::string refusal(std::string_view password, const password_policy& policy) {
  const auto fine = check_password(password, policy);
  return fine ? "" : fine.error().message;
}

} // namespace

TEST_CASE("passwords: hashes of others are understood") {
  struct row {
    const char* password;
    const char* hash;
  };
  const row rows[] = {
      // Java Nacos: the user of its own SQL schema up to 2.3.
      {"nacos", "$2a$10$EuWPZHzz32dJN7jexM34MOeYirDdFAZm2kuWj7VEOJhhZkDrxfvUu"},
      // The Python package bcrypt 5.1.0: hashpw(…, gensalt(4, prefix=…)). What
      // PHP marks with $2y$ is the same as $2b$.
      {"correct horse",
       "$2a$04$SrTZphMMvCpP9BF2JgeTP.TRAoB1lEZsuLGeocEp4oOrfE1CMVg1O"},
      {"correct horse",
       "$2b$04$oLkbAB2vZToSW1apcnZOrOTjQKxptI8fB6vTqpRdVeJdYBsZPnQGe"},
      {"correct horse",
       "$2y$04$oLkbAB2vZToSW1apcnZOrOTjQKxptI8fB6vTqpRdVeJdYBsZPnQGe"},
      {"Zür1ch-密码",
       "$2a$04$uORYIFxQUEyRGgV575vz2O1sQ/AO3Yu3tDN7fo/4./bg6tSGF9m7e"},
      {"aaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaa"
       "a",
       "$2a$04$Tn.SxdLWsWhK/d/rXerw4uSGXiqlHdsH8oz3sk3trfK/we8a2Rzia"},
  };
  for (const auto& [password, hash] : rows) {
    CAPTURE(hash);
    CHECK(verify_password(password, hash));
    CHECK_FALSE(verify_password(std::string("x") + password, hash));
  }
}

TEST_CASE("passwords: a hash is of one password, and salted") {
  const auto hash = hash_of("Wide-0pen");
  CHECK(hash.starts_with("$2a$04$"));
  CHECK(hash.size() == 60);
  CHECK(verify_password("Wide-0pen", hash));
  CHECK_FALSE(verify_password("wide-0pen", hash));
  CHECK_FALSE(verify_password("", hash));
  CHECK(hash_of("Wide-0pen") != hash);
}

TEST_CASE("passwords: input that bcrypt would truncate never matches") {
  const std::string longest(password_bytes_max, 'a');
  CHECK(verify_password(longest, hash_of(longest)));
  CHECK_FALSE(verify_password(longest + 'b', hash_of(longest)));
  CHECK_FALSE(verify_password(std::string("abc\0def", 7), hash_of("abc")));
  for (const auto& bad : {longest + 'a', std::string(), std::string("a\0b", 3)})
    CHECK(hash_password(bad, cheap).error().code == errc::invalid_argument);
}

TEST_CASE("passwords: a malformed hash matches no password") {
  const auto good = hash_of("secret");
  const auto with = [&](std::size_t at, char c) {
    auto out = good;
    out[at] = c;
    return out;
  };
  const std::string none[] = {
      "", // whoever has none, or does not exist
      "secret",
      good.substr(1),
      good + ".",
      with(2, 'x'), // made by an old PHP with a mistake
      with(1, '1'),
      std::string(good).replace(4, 2, "31"), // would take days
      std::string(good).replace(4, 2, "34"),
      with(5, '3'),
      with(5, '/'),
      with(59, '$'),
      with(20, ':'),
      std::string("$2a$04$") + std::string(53, '.'),
  };
  for (const auto& hash : none) {
    CAPTURE(hash);
    CHECK_FALSE(verify_password("secret", hash, cheap));
  }
}

TEST_CASE("passwords: a new one obeys the policy") {
  const password_policy usual;
  CHECK(refusal("Passw0rd", usual).empty());
  CHECK(refusal("passw0rd!", usual).empty());
  CHECK(refusal("Aa1", usual).find("8 characters") != std::string::npos);
  CHECK(refusal("password1", usual).find("must contain at least 3")
        != std::string::npos);
  // Characters count, not bytes; those of no alphabet here are "others".
  CHECK(refusal("密码A1", usual).find("8 characters") != std::string::npos);
  CHECK(refusal("密码密码密码A1", usual).empty());
  CHECK(refusal("x", {.length_min = 0, .classes_min = 0}).empty());
  CHECK(refusal("", {.length_min = 0, .classes_min = 0}).find("empty")
        != std::string::npos);
  CHECK(refusal("Aa1" + std::string(70, 'a'), usual).find("72 bytes")
        != std::string::npos);
}

TEST_CASE("passwords: a generated one has all classes and needs no quotes") {
  std::set<std::string> all;
  for (int i = 0; i < 200; ++i) {
    const auto password = generate_password(8);
    CHECK(password.size() == 8);
    CHECK(refusal(password, {.length_min = 8, .classes_min = 4}).empty());
    CHECK(std::ranges::all_of(password, [](char c) {
      return std::isalnum(static_cast<unsigned char>(c)) != 0 || c == '_'
             || c == '.';
    }));
    all.insert(password);
  }
  CHECK(all.size() == 200);
  CHECK(generate_password(0).size() == 8);
  CHECK(generate_password().size() == 16);
}
