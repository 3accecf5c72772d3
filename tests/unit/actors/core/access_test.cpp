// Who may do what: the words of each product, and any policies against a plain
// reading of the rules.
#include <doctest/doctest.h>

#include <algorithm>
#include <array>
#include <random>
#include <set>
#include <string>

#include "actors/core/access/directory.hpp"

using namespace muster::access;

namespace {

/// Read, and what goes with it in each product.
constexpr action_set reads{action::read};
constexpr action_set writes{action::read, action::list, action::write};
constexpr std::array asked{action::read, action::list, action::write};

principal_ptr with(std::vector<std::vector<policy>> roles,
                   principal_ptr within = {}) {
  principal out{.name = "x", .unbounded = false, .roles = {}, .within = within};
  for (auto& each : roles)
    out.roles.push_back(std::make_shared<role>("r", std::move(each)));
  return std::make_shared<principal>(std::move(out));
}

bool may(const principal_ptr& who, action what, std::string_view resource) {
  return caller{.who = who, .from = {}}.may(what, resource);
}

} // namespace

TEST_CASE("access: a pattern is a literal, a prefix or a wildcard") {
  const auto star = [](std::string_view glob, std::string_view text) {
    return pattern::glob(glob).matches(text);
  };
  CHECK(star("public:*:config/*", "public:G:config/app.yml"));
  CHECK(star("public:*:config/*", "public:*:config/*"));
  CHECK(star("public:*", "public:G:naming/web"));
  CHECK(star("*", ""));
  CHECK(star("a*b*b", "abb"));
  CHECK_FALSE(star("a*b*b", "ab"));
  CHECK_FALSE(star("a*a", "a"));
  CHECK_FALSE(star("public:*:config/*", "public:G:naming/config"));
  CHECK_FALSE(star("public:a.b", "public:aXb")); // a dot is a dot
  CHECK(pattern::exactly("a*").matches("a*"));
  CHECK_FALSE(pattern::exactly("a*").matches("ab"));
  CHECK(pattern::below("a*").matches("a*b"));
  CHECK_FALSE(pattern::below("a*").matches("ab"));
  CHECK(pattern::below("").matches("anything"));
}

TEST_CASE("access: of Nacos' permissions any one suffices") {
  const auto user = with({{{pattern::glob("public:*"), writes}},
                          {{pattern::glob("public:G:config/x"), reads},
                           {pattern::glob("dev:G:*"), reads}}});
  CHECK(may(user, action::write, "public:G:config/x"));
  CHECK(may(user, action::read, "dev:G:naming/web"));
  CHECK_FALSE(may(user, action::write, "dev:G:naming/web"));
  CHECK_FALSE(may(user, action::read, "dev:*:config/*"));
}

TEST_CASE("access: of Consul's rules the most exact one decides") {
  const auto rule = [](pattern on, action_set level) {
    return policy{std::move(on), level, effect::only};
  };
  const auto deny = [](pattern on) {
    return policy{std::move(on), action_set::all(), effect::deny};
  };
  const auto token = with({{rule(pattern::below("key/"), writes),
                            rule(pattern::below("key/a/"), reads),
                            rule(pattern::exactly("key/a/b"), writes),
                            deny(pattern::below("key/a/c")),
                            rule(pattern::exactly("key/a/c1"), reads)}});
  CHECK(may(token, action::write, "key/x"));
  CHECK_FALSE(may(token, action::write, "key/a/x")); // read is all there is
  CHECK(may(token, action::read, "key/a/x"));
  CHECK(may(token, action::write, "key/a/b"));
  CHECK_FALSE(may(token, action::read, "key/a/c2"));
  CHECK(may(token, action::read, "key/a/c1"));
  CHECK_FALSE(may(token, action::read, "service/web"));

  // One name in two policies: deny, else the greater level.
  const auto name = pattern::exactly("key/a");
  CHECK(may(with({{rule(name, writes)}, {rule(name, reads)}}), action::write,
            "key/a"));
  CHECK_FALSE(
      may(with({{rule(name, writes)}, {deny(name)}}), action::read, "key/a"));

  // A default policy that allows is the least exact of all.
  const auto open = with({{rule(pattern::below("key/"), reads)},
                          {{pattern::below(""), action_set::all()}}});
  CHECK(may(open, action::write, "service/web"));
  CHECK_FALSE(may(open, action::write, "key/a"));
}

TEST_CASE("access: delegated permissions never exceed their owner's") {
  const auto user = with({{{pattern::glob("app/*"), reads}}});
  const auto token = with({{{pattern::glob("*"), writes}}}, user);
  CHECK(may(token, action::read, "app/one"));
  CHECK_FALSE(may(token, action::write, "app/one"));
  CHECK_FALSE(may(token, action::read, "other"));
  const auto all = std::make_shared<principal>(
      principal{.name = "t", .unbounded = true, .roles = {}, .within = user});
  CHECK_FALSE(may(all, action::write, "app/one"));
  CHECK_FALSE(may_everything({.who = all, .from = {}}));
}

TEST_CASE("access: unknown users have no permissions, administrators all") {
  CHECK_FALSE(may(nullptr, action::read, "x"));
  CHECK_FALSE(may(with({}), action::read, "x"));
  CHECK(may(nullptr, action::none, "x"));
  CHECK(may(anybody(), action::write, "console/namespaces"));
  CHECK(may_everything({.who = anybody(), .from = {}}));
  CHECK_FALSE(may_everything({}));
}

TEST_CASE("access: a caller keeps its permissions if the directory changes") {
  const auto named = [](std::string name, action_set may) {
    return std::make_shared<principal>(
        principal{.name = std::move(name),
                  .unbounded = false,
                  .roles = {std::make_shared<role>(
                      "r", std::vector<policy>{{pattern::glob("*"), may}})},
                  .within = {}});
  };
  auto now = std::make_shared<directory>(std::vector<principal_ptr>{
      named("ann", reads), named("ann", writes), named("", reads)});
  const caller ann{.who = now->find("ann"), .from = {}};
  CHECK(may(now->find(""), action::read, "x"));
  CHECK_FALSE(now->find("bob"));
  now = std::make_shared<directory>(std::vector<principal_ptr>{});
  CHECK_FALSE(now->find("ann"));
  CHECK(ann.may(action::write, "x"));
}

// -- any policies -------------------------------------------------------------

namespace {

/// A policy as text, and what the rules say of it, word for word.
struct plain_policy {
  enum class kind : std::uint8_t { exact, front, glob } of = kind::exact;
  std::string text;
  std::set<action> actions;
  effect how = effect::allow;

  policy compiled() const {
    action_set set{};
    for (const auto one : actions)
      set.add(one);
    return {of == kind::exact   ? pattern::exactly(text)
            : of == kind::front ? pattern::below(text)
                                : pattern::glob(text),
            set, how};
  }
  static bool fits(std::string_view glob, std::string_view resource) {
    if (glob.empty())
      return resource.empty();
    if (glob.front() == '*')
      return fits(glob.substr(1), resource)
             || (!resource.empty() && fits(glob, resource.substr(1)));
    return !resource.empty() && glob.front() == resource.front()
           && fits(glob.substr(1), resource.substr(1));
  }
  bool matches(const std::string& resource) const {
    return of == kind::exact   ? resource == text
           : of == kind::front ? resource.substr(0, text.size()) == text
                               : fits(text, resource);
  }
  /// A whole text is worth more than any front.
  std::size_t exactness() const {
    const auto star = text.find('*');
    if (of == kind::exact || (of == kind::glob && star == text.npos))
      return 1000;
    return of == kind::front ? text.size() : star;
  }
};

/// From the most exact policies to the least: refused if one denies it, else
/// allowed if one allows it, else refused if one leaves it out.
bool oracle(const std::vector<plain_policy>& all, action what,
            const std::string& resource) {
  std::set<std::size_t, std::greater<>> levels;
  for (const auto& p : all)
    levels.insert(p.exactness());
  for (const auto level : levels) {
    bool allowed = false;
    bool left_out = false;
    for (const auto& p : all) {
      if (p.exactness() != level || !p.matches(resource))
        continue;
      const auto named = p.actions.contains(what);
      if (p.how == effect::deny && named)
        return false;
      allowed = allowed || (p.how != effect::deny && named);
      left_out = left_out || (p.how == effect::only && !named);
    }
    if (allowed || left_out)
      return allowed;
  }
  return false;
}

class dice {
public:
  explicit dice(unsigned seed) : random_(seed) {}
  std::size_t below(std::size_t n) { return random_() % n; }
  std::string text(std::string_view letters, std::size_t length_max) {
    std::string out(below(length_max + 1), ' ');
    for (auto& c : out)
      c = letters[below(letters.size())];
    return out;
  }
  plain_policy policy() {
    using kind = plain_policy::kind;
    plain_policy out{
        std::array{kind::exact, kind::front, kind::glob}[below(3)],
        text("ab*", 4),
        {},
        std::array{effect::allow, effect::only, effect::deny}[below(3)]};
    for (const auto one : asked)
      if (below(2) == 0)
        out.actions.insert(one);
    return out;
  }

private:
  std::mt19937 random_;
};

} // namespace

TEST_CASE("access: random policies are evaluated according to the rules") {
  std::size_t allowed = 0;
  std::size_t refused = 0;
  for (unsigned seed = 0; seed < 3000; ++seed) {
    dice d(seed);
    std::vector<plain_policy> all;
    std::vector<std::vector<policy>> roles(1 + d.below(3));
    for (auto i = d.below(9); i > 0; --i) {
      all.push_back(d.policy());
      roles[d.below(roles.size())].push_back(all.back().compiled());
    }
    const auto who = with(std::move(roles));
    for (int i = 0; i < 30; ++i) {
      const auto resource = d.text("ab*", 5);
      for (const auto what : asked) {
        const auto expected = oracle(all, what, resource);
        ++(expected ? allowed : refused);
        CAPTURE(seed);
        CAPTURE(resource);
        REQUIRE(may(who, what, resource) == expected);
      }
    }
  }
  // Neither answer is the rule.
  CHECK(allowed > 40'000);
  CHECK(refused > 40'000);
}
