#include <doctest/doctest.h>

#include <regex>

#include "actors/core/permissions/conflux.hpp"
#include "protocols/apis/conflux/access/authorization.hpp"

using namespace muster;
using namespace muster::conflux;

namespace {

access::caller with_role(std::string name,
                         const std::vector<accounts::permission>& all = {}) {
  auto who = std::make_shared<access::principal>();
  who->name = "ann";
  who->roles.push_back(accounts::build_access_role(std::move(name), all));
  access::caller out;
  out.who = std::move(who);
  return out;
}

access::caller permitted(std::string_view pattern, act does = act::read) {
  const auto one = permission_of("acme", pattern, does);
  REQUIRE_MESSAGE(one, pattern);
  return with_role("conflux/acme/qa", {*one});
}

auto object(std::string_view text) {
  return name_of_object(text).value();
}

const auto db = object("/tenants/acme/apps/shop/envs/prod/configs/db.toml");
constexpr std::array all_acts{act::read, act::write,   act::remove,
                              act::list, act::publish, act::admin};

/// As Casbin does it, but that a dot is a dot.
std::regex key_match_2(std::string pattern) {
  pattern = std::regex_replace(pattern, std::regex("\\."), "\\.");
  pattern = std::regex_replace(pattern, std::regex("/\\*"), "/.*");
  return std::regex(std::regex_replace(pattern, std::regex(":[^/]+"), "[^/]+"));
}

api::member_list members(std::uint64_t self, std::uint64_t down = 0) {
  api::member_list out;
  out.self = node_id{self};
  for (std::uint64_t id = 1; id <= 3; ++id)
    out.all.push_back({.id = node_id{id},
                       .state = id == down ? api::member_state::down
                                           : api::member_state::up});
  return out;
}

} // namespace

TEST_CASE("a pattern fits the configs that keyMatch2 fits, and no others") {
  // Names that look like the words between them are the hard ones.
  const std::vector<std::string> names{"shop", "prod", "envs", "configs",
                                       "db.toml"};
  for (const std::string rest :
       {"*", "apps/*", "apps/shop/*", "apps/:a/envs/prod/*", "apps/*/prod/*",
        "apps/:a/envs/:e/configs/:n", "apps/:a/envs/configs/configs/:n",
        "*/configs/db.toml", "*/envs/:e/configs/*.toml", "*/envs/:e",
        "apps/shop/envs/prod/configs/db.toml"}) {
    const auto who = permitted("/tenants/acme/" + rest);
    const auto casbin = key_match_2("/tenants/acme/" + rest);
    for (const auto* tenant : {"acme", "acme2"})
      for (const auto& app : names)
        for (const auto& env : names)
          for (const auto& name : names) {
            auto text = "/tenants/" + std::string(tenant);
            text.append("/apps/").append(app).append("/envs/").append(env);
            text.append("/configs/").append(name);
            CHECK_MESSAGE(may(who, act::read, object(text))
                              == std::regex_match(text, casbin),
                          rest, " on ", text);
          }
  }
}

TEST_CASE("a permission gives its action, and nothing above its object") {
  for (const auto given : all_acts) {
    const auto who = permitted("/tenants/acme/apps/shop/*", given);
    for (const auto wanted : all_acts) {
      CHECK(may(who, wanted, db) == (wanted == given));
      CHECK(may(who, wanted, object("/tenants/acme/apps/shop"))
            == (wanted == given));
      CHECK_FALSE(may(who, wanted, object("/tenants/acme")));
    }
  }
  CHECK_FALSE(may(permitted("/tenants/acme/apps/:a/envs/:e/configs/:n"),
                  act::read, object("/tenants/acme/apps/a/envs/e")));
}

TEST_CASE("no pattern leads out of its tenant") {
  for (const auto* pattern : {"*", "/*", "/tenants/*", "/tenants/:t/*"}) {
    const auto who = permitted(pattern, act::admin);
    CHECK(may(who, act::admin, db));
    CHECK_FALSE(may(who, act::admin, object("/tenants/acme2")));
    CHECK_FALSE(may(who, act::admin, {}));
    CHECK_FALSE(who.may(access::action::write, "acme:shop.prod:config/db"));
  }
  for (const auto* pattern :
       {"", "/", "/tenants/other/*", "/tenants/acme*", "/tenants/acme",
        "/tenants/*/apps/a/*", "/tenants/acme/../other/*", "/tenants/acme//*",
        "/tenants/acme/apps/sh*", "/tenants/acme/apps/a|b/*", "*:*:*",
        "/tenants/acme/apps/:a", "/tenants/acme/cluster/*"})
    CHECK_MESSAGE(!permission_of("acme", pattern, act::read), pattern);
  for (const auto* role : {"", "..", "../other/admin", "a/b", "*", "a:b"})
    CHECK_FALSE(role_name("acme", role));
}

TEST_CASE("permissions of other APIs grant nothing") {
  for (const auto* resource :
       {"*", "*:*:*", "*/*", "c*", "conflux*", "acme*"}) {
    const auto who = with_role("admin", {{resource, "rw"}});
    for (const auto wanted : all_acts) {
      CHECK_FALSE(may(who, wanted, db));
      CHECK_FALSE(may(who, wanted, {}));
    }
    CHECK_FALSE(may(who, cluster_act::view_metrics));
  }
  CHECK(may(with_role("auditor", {{"conflux/*", "r"}}), act::read, db));
  CHECK_FALSE(may(with_role("auditor", {{"conflux/*", "r"}}), act::admin, db));
}

TEST_CASE("a token's permissions never exceed its user's") {
  auto token = *with_role("conflux/acme/admin").who;
  token.within = with_role("conflux/acme/viewer").who;
  access::caller who;
  CHECK_FALSE(may(who, act::read, db));
  who.who = std::make_shared<access::principal>(token);
  CHECK(may(who, act::read, db));
  CHECK_FALSE(may(who, act::write, db));
}

TEST_CASE("requests are counted by kind, tenant and minute") {
  constexpr auto delivery = request_kind::delivery;
  rate_meter meter;
  CHECK(meter.take(delivery, "a", 10, 2));
  CHECK(meter.take(delivery, "a", 10, 2));
  CHECK_FALSE(meter.take(delivery, "a", 10, 2));
  CHECK_FALSE(meter.take(delivery, "a", 9, 2));
  CHECK(meter.take(delivery, "b", 10, 2));
  CHECK(meter.take(request_kind::change, "a", 10, 2));
  CHECK(meter.taken("a", 10) == 3);
  CHECK(meter.taken("a", 11) == 0);
  CHECK(meter.take(delivery, "a", 11, 2));
}

TEST_CASE("the shares of all members are the quota") {
  for (const std::uint64_t quota : {3U, 4U, 5U, 120U}) {
    CHECK(share_of(quota, members(1)) + share_of(quota, members(2))
              + share_of(quota, members(3))
          == quota);
    CHECK(share_of(quota, members(1, 2)) + share_of(quota, members(3, 2))
          == quota);
  }
  CHECK(share_of(1, members(3)) == 1);
  CHECK(share_of(0, members(1)) == 0);
}
