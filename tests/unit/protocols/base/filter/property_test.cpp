// Expressions by chance over values by chance, against an evaluator that looks
// up nothing: each question brings its own function.
#include <doctest/doctest.h>

#include <algorithm>
#include <cstdint>
#include <functional>
#include <random>
#include <string>
#include <utility>
#include <variant>
#include <vector>

#include "protocols/base/filter/expression.hpp"
#include "tests/unit/protocols/base/filter/shapes.hpp"

using namespace muster::filter;

namespace {

using shapes::instance;
using shapes::texts;

/// What a selector leads to in one place: text, number, list, or no such key.
struct missing {};
using place = std::variant<missing, std::string, std::int64_t, texts>;
using places = std::vector<place>;

template <class Map>
texts keys(const Map& map) {
  texts all;
  for (const auto& [key, value] : map)
    all.push_back(key);
  return all;
}

template <class Map>
place at(const Map& map, const std::string& key) {
  return map.contains(key) ? place{map.at(key)} : place{missing{}};
}

struct selector {
  std::string text;
  std::string kind; ///< text, number, truth, list, structs
  std::function<places(const instance&)> read;
};

const std::vector<selector>& selectors() {
  static const std::vector<selector> all{
      {"Service.ID", "text", [](auto& i) { return places{i.service.id}; }},
      {"Service.Meta.a", "text",
       [](auto& i) { return places{at(i.service.meta, "a")}; }},
      {"Node.Meta[\"b a\"]", "text",
       [](auto& i) { return places{at(i.node.meta, "b a")}; }},
      {"Service.Port", "number",
       [](auto& i) { return places{place{std::int64_t{i.service.port}}}; }},
      {"Service.EnableTagOverride", "truth",
       [](auto& i) {
         return places{place{std::int64_t{i.service.enable_tag_override}}};
       }},
      {"Service.TaggedAddresses.a.Port", "number",
       [](auto& i) {
         const auto found = i.service.tagged_addresses.find("a");
         return found == i.service.tagged_addresses.end()
                    ? places{missing{}}
                    : places{place{std::int64_t{found->second.port}}};
       }},
      {"Service.Tags", "list", [](auto& i) { return places{i.service.tags}; }},
      {"Service.Meta", "list",
       [](auto& i) { return places{keys(i.service.meta)}; }},
      {"Service.TaggedAddresses", "list",
       [](auto& i) { return places{keys(i.service.tagged_addresses)}; }},
      {"Checks", "structs",
       [](auto& i) { return places{texts(i.checks.size())}; }},
      {"Checks.Status", "text",
       [](auto& i) {
         places found;
         for (const auto& check : i.checks)
           found.emplace_back(std::string(shapes::status_text(check)));
         return found;
       }},
      {"Checks.ServiceTags", "list",
       [](auto& i) {
         places found;
         for (const auto& check : i.checks)
           found.emplace_back(check.service_tags);
         return found;
       }},
  };
  return all;
}

using truth = std::function<bool(const instance&)>;

/// A part of an expression, and whether it holds.
struct piece {
  std::string text;
  truth holds;
  int binds = 3; ///< 1: joined by `or`, 2: by `and`, 3: closer
};

class chance {
public:
  explicit chance(std::uint32_t seed) : random_(seed) {}

  std::size_t below(std::size_t n) { return random_() % n; }
  bool one_in(std::size_t n) { return below(n) == 0; }

  template <class T>
  const T& any_of(const std::vector<T>& all) {
    return all[below(all.size())];
  }

  std::string text() {
    static const texts all{"", "a", "b", "ab", "b a", "passing", "critical"};
    return any_of(all);
  }

  texts some_texts() {
    texts all(below(3));
    std::ranges::generate(all, [&] { return text(); });
    return all;
  }

  instance value() {
    instance made;
    made.service.id = text();
    made.service.port = static_cast<int>(below(3));
    made.service.enable_tag_override = one_in(2);
    made.service.tags = some_texts();
    for (const auto& key : some_texts())
      made.service.meta[key] = text();
    for (const auto& key : some_texts())
      made.node.meta[key] = text();
    for (const auto& key : some_texts())
      made.service.tagged_addresses[key] = {
          text(), static_cast<std::uint16_t>(below(3))};
    for (std::size_t i = below(3); i > 0; --i)
      made.checks.push_back({.id = text(),
                             .is = static_cast<shapes::status>(below(3)),
                             .output = text(),
                             .service_tags = some_texts()});
    return made;
  }

private:
  std::mt19937 random_;
};

/// True if any place answers `asked` so, or the other way round if `negated`. A
/// key that is missing answers `if_missing`.
truth anywhere(const selector& of, bool negated, bool if_missing,
               std::function<bool(const place&)> asked) {
  return [=](const instance& value) {
    const auto all = of.read(value);
    return std::ranges::any_of(all, [&](const place& each) {
      return std::holds_alternative<missing>(each) ? if_missing
                                                   : asked(each) != negated;
    });
  };
}

piece equality(chance& random, const selector& of, bool negated) {
  place wanted = std::int64_t(random.below(of.kind == "truth" ? 2 : 3));
  std::string shown = std::to_string(std::get<std::int64_t>(wanted));
  if (of.kind == "text") {
    wanted = random.text();
    shown = '"' + std::get<std::string>(wanted) + '"';
  } else if (of.kind == "truth") {
    shown = shown == "1" ? "true" : "false";
  }
  return {of.text + (negated ? " != " : "==") + shown,
          anywhere(of, negated, negated, [=](const place& each) {
            return std::visit(
                [&]<class T>(const T& value) {
                  if constexpr (std::is_same_v<T, missing>)
                    return false;
                  else
                    return value == std::get<T>(wanted);
                },
                each);
          })};
}

piece membership(chance& random, const selector& of, bool negated) {
  const auto wanted = random.text();
  const std::string no = negated ? " not" : "";
  return {random.one_in(2) ? '"' + wanted + '"' + no + " in " + of.text
                           : of.text + no + " contains `" + wanted + '`',
          anywhere(of, negated, negated, [=](const place& each) {
            if (const auto* text = std::get_if<std::string>(&each))
              return text->find(wanted) != std::string::npos;
            return std::ranges::count(std::get<texts>(each), wanted) > 0;
          })};
}

piece pattern(chance& random, const selector& of, bool negated) {
  static const std::vector<std::pair<std::string, bool (*)(const std::string&)>>
      all{{"^a", [](const std::string& text) { return text.starts_with('a'); }},
          {"a$", [](const std::string& text) { return text.ends_with('a'); }},
          {"a|b",
           [](const std::string& text) {
             return text.find_first_of("ab") != std::string::npos;
           }},
          {"^$", [](const std::string& text) { return text.empty(); }}};
  const auto& [shown, fits] = random.any_of(all);
  return {of.text + (negated ? " not" : "") + " matches \"" + shown + '"',
          anywhere(of, negated, true, [=, fits = fits](const place& each) {
            return fits(std::get<std::string>(each));
          })};
}

piece emptiness(const selector& of, bool negated) {
  return {of.text + (negated ? " is not empty" : " is empty"),
          anywhere(of, negated, !negated, [](const place& each) {
            return std::get<texts>(each).empty();
          })};
}

piece question(chance& random) {
  const auto& of = random.any_of(selectors());
  const bool negated = random.one_in(2);
  if (of.kind == "structs" || (of.kind == "list" && random.one_in(3)))
    return emptiness(of, negated);
  if (of.kind == "list" || (of.kind == "text" && random.one_in(4)))
    return membership(random, of, negated);
  if (of.kind == "text" && random.one_in(4))
    return pattern(random, of, negated);
  return equality(random, of, negated);
}

/// Parentheses where they are needed, and at times where they are not.
std::string enclosed(chance& random, const piece& part, int binds) {
  return part.binds < binds || random.one_in(5) ? "( " + part.text + ")"
                                                : part.text;
}

piece expression_of(chance& random, std::size_t depth) {
  if (depth == 0 || random.one_in(4))
    return question(random);
  auto left = expression_of(random, depth - 1);
  if (random.one_in(4))
    return {"not " + enclosed(random, left, 3),
            [=](const instance& value) { return !left.holds(value); }};
  auto right = expression_of(random, depth - 1);
  const bool both = random.one_in(2);
  const int binds = both ? 2 : 1;
  return {enclosed(random, left, binds) + (both ? " and " : " or ")
              + enclosed(random, right, binds),
          [=](const instance& value) {
            return both ? left.holds(value) && right.holds(value)
                        : left.holds(value) || right.holds(value);
          },
          binds};
}

} // namespace

TEST_CASE("random expressions agree with the results of their operands") {
  std::size_t held = 0;
  std::size_t asked = 0;
  for (std::uint32_t seed = 0; seed < 2000; ++seed) {
    CAPTURE(seed);
    chance random(seed);
    const auto made = expression_of(random, random.below(5));
    CAPTURE(made.text);
    const auto parsed = expression<instance>::parse(made.text);
    REQUIRE_MESSAGE(parsed.has_value(), parsed.error().message);
    for (int i = 0; i < 10; ++i) {
      const auto value = random.value();
      const bool expected = made.holds(value);
      REQUIRE(parsed->matches(value) == expected);
      held += expected ? 1 : 0;
      ++asked;
    }
  }
  CHECK(held > asked / 4); // neither nearly always true nor false
  CHECK(held < asked * 3 / 4);
}
