// What the settings of accounts come to.
#include <doctest/doctest.h>

#include <string>
#include <string_view>

#include "actors/node/accounts.hpp"

using namespace muster;

namespace {

constexpr std::string_view good_key =
    "bXVzdGVyIHRlc3RzIHNpZ24gdGhlaXIgdG9rZW5zIGJ5IHRoaXM=";

settings guarded() {
  settings out;
  out.auth.enabled = true;
  return out;
}

std::string fault_of(const settings& s) {
  const auto done = accounts_of(s);
  return done ? "" : done.error().message;
}

} // namespace

TEST_CASE("accounts: a weak server identity fails startup") {
  auto s = guarded();
  CHECK(fault_of(s).empty());
  s.auth.identity_key = "serverIdentity";
  s.auth.identity_value.text = "security";
  CHECK(fault_of(s).starts_with(
      "core.auth.server.identity.value: this value is publicly known"));
  s.auth.identity_value.text = "short";
  CHECK(fault_of(s).contains("at least 8 characters"));
  s.auth.enabled = false;
  CHECK(fault_of(s).empty()); // nobody is asked
}

TEST_CASE("accounts: a previous token key requires a current key") {
  auto s = guarded();
  s.auth.token_secret_previous.text = good_key;
  CHECK(fault_of(s).contains("secret.key is missing"));
  s.auth.token_secret.text = good_key;
  CHECK(fault_of(s).empty());
  s.auth.token_secret.text = "c2hvcnQ=";
  CHECK(fault_of(s).starts_with("core.auth.plugin.nacos.token.secret.key"));
}

TEST_CASE("accounts: a setting lists what anonymous callers can read") {
  auto s = guarded();
  CHECK(switches_of(s).nobody == nullptr);
  s.auth.anonymous_read = " public:*:* ,, dev:shop:config/app*";
  CHECK(fault_of(s).empty());
  const access::caller nobody{.who = switches_of(s).nobody, .from = {}};
  using access::action;
  CHECK(nobody.may(action::read, "public:g:naming/a"));
  CHECK(nobody.may(action::read, "dev:shop:config/app.yml"));
  CHECK_FALSE(nobody.may(action::read, "dev:shop:config/other"));
  CHECK_FALSE(nobody.may(action::write, "public:g:naming/a"));
  s.auth.anonymous_read = "public";
  CHECK(fault_of(s)
        == "auth.anonymous.read: 'public' is not NAMESPACE:GROUP:TYPE/NAME");
  s.auth.anonymous_read = "*";
  CHECK(fault_of(s).empty());
  const access::caller anybody{.who = switches_of(s).nobody, .from = {}};
  CHECK(anybody.may(action::read, "dev:shop:config/other"));
  CHECK_FALSE(anybody.may(action::read, "console/users"));
}
