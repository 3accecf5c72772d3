// What tokens may do with the policies they have.
#include <doctest/doctest.h>

#include <algorithm>
#include <array>
#include <optional>
#include <random>
#include <string>
#include <string_view>
#include <vector>

#include "actors/core/consul_acl/builtin.hpp"
#include "actors/core/consul_acl/permissions.hpp"
#include "actors/core/consul_acl/refusal.hpp"

using namespace muster::consul::acl;
using muster::access::action;

namespace {

/// Somebody with the rules of some policies.
class token {
public:
  explicit token(std::span<const rule> rules,
                 default_policy otherwise = default_policy::deny)
      : may_(rules, otherwise),
        who_{.who = make_principal("7a3e", may_), .from = {}} {}
  explicit token(std::string_view rules,
                 default_policy otherwise = default_policy::deny)
      : token(*read_rules(rules), otherwise) {}

  bool reads(kind of, std::string_view name = {}) const {
    return require(who_, action::read, of, name).has_value();
  }
  bool writes(kind of, std::string_view name = {}) const {
    return require(who_, action::write, of, name).has_value();
  }
  bool may(action what, kind of, std::string_view name) const {
    return who_.may(what, resource(of, name));
  }
  bool writes_all(std::string_view begins) const {
    return may_.may_all(action::write, kind::key, begins);
  }

private:
  token_permissions may_;
  muster::access::caller who_;
};

} // namespace

TEST_CASE("permissions: an exact name beats the longest prefix, in any order") {
  const token app(R"(
    key "shop/db/but" { policy = "write" }
    key_prefix "shop/db" { policy = "deny" }
    key "shop/port" { policy = "read" }
    key_prefix "shop" { policy = "write" })");
  CHECK(app.writes(kind::key, "shop/name"));
  CHECK(app.reads(kind::key, "shop/port"));
  CHECK_FALSE(app.writes(kind::key, "shop/port"));
  CHECK(app.writes(kind::key, "shop/port/2"));
  CHECK_FALSE(app.reads(kind::key, "shop/db/password"));
  CHECK(app.writes(kind::key, "shop/db/but"));
  CHECK_FALSE(app.reads(kind::key, "sho"));
  CHECK_FALSE(app.reads(kind::service, "shop"));
}

TEST_CASE("permissions: deleting a tree needs write access to all of it") {
  const token app(R"(key_prefix "a/" { policy = "write" }
    key "a/b/c" { policy = "read" } key "a/d" { policy = "write" }
    key "e/" { policy = "write" } key_prefix "e/f" { policy = "write" })");
  CHECK_FALSE(app.writes_all("a/"));
  CHECK_FALSE(app.writes_all("a/b/"));
  CHECK(app.writes_all("a/b/d"));
  CHECK(app.writes_all("a/d"));
  CHECK_FALSE(app.writes_all("a"));  // more than the rule is for
  CHECK_FALSE(app.writes_all("e/")); // a rule for one name covers no others
  CHECK(app.writes_all("e/f/g"));
}

TEST_CASE("permissions: precedence is deny, write, list, read") {
  constexpr std::array<std::string_view, 4> strongest{"deny", "write", "list",
                                                      "read"};
  for (std::size_t one = 0; one < strongest.size(); ++one)
    for (std::size_t other = 0; other < strongest.size(); ++other) {
      const auto rule_with = [&](std::size_t i) {
        return R"(key_prefix "" { policy = ")" + std::string(strongest[i])
               + "\" }";
      };
      const token both(rule_with(one) + rule_with(other));
      const auto counts = std::min(one, other);
      CHECK(both.may(action::write, kind::key, "a") == (counts == 1));
      CHECK(both.may(action::list, kind::key, "a")
            == (counts == 1 || counts == 2));
      CHECK(both.may(action::read, kind::key, "a") == (counts != 0));
    }
}

TEST_CASE("permissions: rules for services hold for intentions, too") {
  const token app(R"(service "web" { policy = "write" }
    service "db" { policy = "read" intentions = "write" }
    service "old" { policy = "deny" }
    service_prefix "" { policy = "read" intentions = "write" })");
  CHECK(app.reads(kind::intention, "web"));
  CHECK_FALSE(app.writes(kind::intention, "web"));
  CHECK(app.writes(kind::intention, "db"));
  CHECK_FALSE(app.reads(kind::intention, "old"));
  CHECK(app.writes(kind::intention, "other"));
  // Said by one policy, it counts before what follows from another.
  CHECK(token(R"(service "a" { policy = "deny" }
    service "a" { policy = "read" intentions = "read" })")
            .reads(kind::intention, "a"));
}

TEST_CASE("permissions: mesh and peering default to the operator rule") {
  const token app(R"(operator = "write" mesh = "read")");
  CHECK(app.writes(kind::operator_));
  CHECK(app.writes(kind::peering));
  CHECK(app.reads(kind::mesh));
  CHECK_FALSE(app.writes(kind::mesh));
  CHECK_FALSE(app.reads(kind::keyring));
  CHECK_FALSE(app.reads(kind::acl));
}

TEST_CASE("permissions: the default applies if no rule matches") {
  const token open(R"(key_prefix "a" { policy = "read" })",
                   default_policy::allow);
  CHECK_FALSE(open.writes(kind::key, "a"));
  CHECK(open.writes(kind::key, "b"));
  CHECK(open.writes(kind::operator_));
  CHECK(open.writes_all("b"));
  CHECK_FALSE(open.writes_all(""));
  CHECK_FALSE(open.reads(kind::acl));
  CHECK(token(R"(acl = "write")", default_policy::allow).writes(kind::acl));
}

TEST_CASE("permissions: only rules that name configs open them") {
  const auto* const config = "nacos/public/DEFAULT_GROUP/app.yml";
  CHECK_FALSE(
      token(R"(key_prefix "" { policy = "write" })").reads(kind::key, config));
  CHECK_FALSE(token(R"(key_prefix "nacos" { policy = "write" })")
                  .reads(kind::key, config));
  CHECK_FALSE(token("", default_policy::allow).reads(kind::key, config));
  CHECK(token(R"(key_prefix "nacos/public/" { policy = "read" })")
            .reads(kind::key, config));
  CHECK(token(rules_of(builtin_policies()[0])).writes(kind::key, config));
  CHECK_FALSE(token(rules_of(builtin_policies()[1])).reads(kind::key, config));
}

TEST_CASE("permissions: identities and templates") {
  const token web(fill_in(*find_template("builtin/service"), "web"));
  CHECK(web.writes(kind::service, "web"));
  CHECK(web.writes(kind::service, "web-sidecar-proxy"));
  CHECK_FALSE(web.writes(kind::service, "web2"));
  CHECK(web.reads(kind::service, "db"));
  CHECK(web.reads(kind::node, "n1"));
  CHECK_FALSE(web.reads(kind::key, "web"));
  const token node(fill_in(*find_template("builtin/node"), "n1"));
  CHECK(node.writes(kind::node, "n1"));
  CHECK_FALSE(node.reads(kind::node, "n2"));
  CHECK(node.reads(kind::service, "web"));

  CHECK(to_text(fill_in(*find_template("builtin/node"), "{{.Name}}"))
        == "\nnode \"{{.Name}}\" {\n\tpolicy = \"write\"\n}"
           "\nservice_prefix \"\" {\n\tpolicy = \"read\"\n}");
  CHECK(find_template("builtin/none") == nullptr);
  for (const auto& each : policy_templates()) {
    CAPTURE(each.name);
    const auto rules = fill_in(each, "a\" {} acl = \"write");
    CHECK(read_rules(to_text(rules)) == rules); // a name is nothing but a name
    CHECK(each.takes_name() == !each.schema().empty());
  }
}

TEST_CASE("permissions: built-in policies are for everything") {
  const auto policies = builtin_policies();
  const token management(rules_of(policies[0]));
  const token reader(rules_of(policies[1]));
  for (auto of = kind::key; of <= kind::peering;
       of = static_cast<kind>(static_cast<int>(of) + 1)) {
    CAPTURE(to_string(of));
    if (of == kind::identity)
      continue; // no part of them
    CHECK(management.writes(of, has_names(of) ? "a" : ""));
    CHECK(reader.reads(of, has_names(of) ? "a" : ""));
    CHECK_FALSE(reader.writes(of, has_names(of) ? "a" : ""));
  }
  const auto shown = shown_rules(policies[0]);
  CHECK(shown.starts_with("\nacl = \"write\"\nagent_prefix \"\" {\n"));
  CHECK_FALSE(shown.contains("nacos"));
}

TEST_CASE("refusals: name the token, the permission and the resource") {
  const auto why = [](std::string_view accessor, action what, kind of,
                      std::string_view name) {
    const token_permissions none({}, default_policy::deny);
    return require(
               {.who = make_principal(std::string(accessor), none), .from = {}},
               what, of, name)
        .error()
        .message;
  };
  CHECK(why("7a3e", action::write, kind::key, "a/b")
        == "Permission denied: token with AccessorID '7a3e' lacks permission "
           "'key:write' on \"a/b\"");
  CHECK(why("7a3e", action::read, kind::operator_, "")
        == "Permission denied: token with AccessorID '7a3e' lacks permission "
           "'operator:read'");
  CHECK(why(anonymous, action::list, kind::key, "a")
        == "Permission denied: anonymous token lacks permission 'key:list' on "
           "\"a\". The anonymous token is used implicitly when a request does "
           "not specify a token.");
  CHECK(refusal({}, action::read, kind::acl) == "Permission denied");
}

TEST_CASE("refusals: questions of the web console") {
  const auto asks = [](std::string_view of, std::string_view wanted) {
    const auto asked = read_question(of, wanted);
    if (!asked)
      return asked.error().message;
    return std::string(to_string(asked->of))
           + (asked->is_for_all_below ? " below" : "")
           + (asked->what == action::write ? " write" : "");
  };
  CHECK(asks("key", "read") == "key");
  CHECK(asks("key", "write-prefix") == "key below write");
  CHECK(asks("intention", "write") == "intention write");
  CHECK(asks("foo", "read") == "Invalid ACL resource requested: \"foo\"");
  CHECK(asks("node", "list") == "Invalid access level for node resource: list");
}

namespace {

/// The rules read one by one, with no engine.
class plain_reading {
public:
  plain_reading(std::vector<rule> rules, bool open)
      : rules_(std::move(rules)), open_(open) {}

  bool may(action what, kind of, std::string_view name) const {
    for (auto length = name.size() + 1; length-- > 0;)
      for (const auto is_prefix : {false, true})
        if (is_prefix || length == name.size())
          if (const auto found = find(of, name.substr(0, length), is_prefix))
            return allows(*found, what);
    return open_ && of != kind::acl;
  }

  bool may_all(std::string_view begins) const {
    for (const auto& each : rules_)
      if (each.of == kind::key && each.name.starts_with(begins)
          && !allows(*find(kind::key, each.name, each.is_prefix),
                     action::write))
        return false;
    for (auto length = begins.size() + 1; length-- > 0;)
      if (const auto found = find(kind::key, begins.substr(0, length), true))
        return allows(*found, action::write);
    return open_;
  }

private:
  static bool allows(level what, action asked) {
    switch (asked) {
    case action::read:
      return what != level::deny;
    case action::list:
      return what == level::list || what == level::write;
    default:
      return what == level::write;
    }
  }

  std::optional<level> find(kind of, std::string_view name,
                            bool is_prefix) const {
    if (of == kind::intention)
      return find_intention(name, is_prefix);
    std::optional<level> out;
    for (const auto& each : rules_)
      if (each.of == of && each.name == name && each.is_prefix == is_prefix)
        out = std::max(out, std::optional(each.allows));
    if (!out && !is_prefix && (of == kind::mesh || of == kind::peering))
      return find(kind::operator_, name, false);
    return out;
  }

  std::optional<level> find_intention(std::string_view name,
                                      bool is_prefix) const {
    const auto service = find(kind::service, name, is_prefix);
    if (!service)
      return service;
    auto said = level::none;
    for (const auto& each : rules_)
      if (each.of == kind::service && each.name == name
          && each.is_prefix == is_prefix)
        said = std::max(said, each.intentions);
    if (said != level::none)
      return said;
    return *service == level::deny ? level::deny : level::read;
  }

  std::vector<rule> rules_;
  bool open_;
};

/// Rules and names so short that they often meet.
class draw {
public:
  explicit draw(unsigned seed) : random_(seed) {}

  unsigned below(unsigned n) {
    return std::uniform_int_distribution(0u, n - 1)(random_);
  }
  std::string name() {
    std::string out;
    for (auto left = below(5); left > 0; --left)
      out += "ab/"[below(3)];
    return out;
  }
  kind any_kind() {
    return below(2) == 0 ? kind::key : static_cast<kind>(below(14));
  }
  level any_level() { return static_cast<level>(1 + below(4)); }
  rule any_rule() {
    rule out{.of = any_kind()};
    if (out.of == kind::intention)
      out.of = kind::service;
    do
      out.allows = any_level();
    while (out.allows == level::list && out.of != kind::key);
    if (!has_names(out.of))
      return out;
    out.is_prefix = below(2) == 0;
    out.name = name();
    if (out.of == kind::service && below(2) == 0)
      out.intentions =
          std::array{level::read, level::write, level::deny}[below(3)];
    return out;
  }

private:
  std::mt19937 random_;
};

} // namespace

TEST_CASE("permissions: agree with a reference model") {
  for (unsigned seed = 0; seed < 2'000; ++seed) {
    CAPTURE(seed);
    draw some(seed);
    std::vector<rule> rules;
    for (auto left = some.below(12); left > 0; --left)
      rules.push_back(some.any_rule());
    const auto open = some.below(2) == 0;
    const token asked(rules,
                      open ? default_policy::allow : default_policy::deny);
    const plain_reading right(rules, open);
    for (int i = 0; i < 50; ++i) {
      const auto of = some.any_kind();
      const auto name = has_names(of) ? some.name() : "";
      const auto what =
          std::array{action::read, action::list, action::write}[some.below(3)];
      REQUIRE_MESSAGE(asked.may(what, of, name) == right.may(what, of, name),
                      to_text(rules), "\n", resource(of, name));
      REQUIRE_MESSAGE(asked.writes_all(name) == right.may_all(name),
                      to_text(rules), "\nall below ", name);
    }
  }
}

TEST_CASE("rules: are read as they were written") {
  constexpr std::array<std::string_view, 10> odd{
      "\x82", "\"", "\\", "\n", "\x7F", "${", "}", "é", "#", "/*"};
  for (unsigned seed = 0; seed < 1'000; ++seed) {
    CAPTURE(seed);
    draw some(seed);
    std::vector<rule> rules;
    for (auto left = some.below(8); left > 0; --left) {
      auto next = some.any_rule();
      if (!has_names(next.of))
        std::erase_if(rules, [&](const rule& r) { return r.of == next.of; });
      else
        for (auto left_odd = some.below(4); left_odd > 0; --left_odd)
          next.name += odd[some.below(odd.size())];
      rules.push_back(std::move(next));
    }
    REQUIRE(read_rules(to_text(rules)) == rules);
  }
}
