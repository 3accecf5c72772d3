#pragma once

#include <cstddef>
#include <cstdint>
#include <expected>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

/// GraphQL's language, as it was written. Pure, any thread.
/// Source: https://spec.graphql.org/October2021/#sec-Language
namespace muster::conflux::graphql {

inline constexpr std::size_t tokens_max = 20'000;
/// Of selections, values and types.
inline constexpr std::size_t depth_max = 32;

struct position {
  std::uint32_t line = 0; ///< 0: nowhere in the text
  std::uint32_t column = 0;
};

struct fault {
  std::string message;
  position at = {};
};

struct literal {
  enum class kind : std::uint8_t {
    null,
    flag,
    integer,
    real,
    text,
    word, ///< of an enum
    variable,
    list,
    object,
  };
  kind is = kind::null;
  std::string text = {}; ///< numbers as they are spelled
  std::vector<literal> items = {};
  std::string name = {}; ///< of an argument, or a member of an object
  position at = {};
};

/// `[Int!]!` is Int with the wrappers `![!`, the outermost first.
struct type_ref {
  std::string name;
  std::string wrappers = {};
};
std::string spell(const type_ref& type);
std::string spell(const literal& value);

struct directive {
  std::string name;
  std::vector<literal> arguments;
  position at;
};

struct selection {
  enum class kind : std::uint8_t { field, spread, inline_fragment };
  kind is = kind::field;
  /// Of the field, the fragment, or the type that it is on, if it names one.
  std::string name;
  std::string key; ///< of a field in the answer
  std::vector<literal> arguments;
  std::vector<directive> directives;
  std::vector<selection> below;
  position at;
};

/// A variable; or a field, an argument or an enum's value of a schema.
struct declaration {
  std::string name;
  std::string description;
  type_ref type;
  std::optional<literal> fallback;
  std::vector<declaration> arguments;
  position at;
};

struct definition {
  /// query, mutation, subscription, fragment; type, input, enum, scalar
  std::string keyword;
  std::string name;
  std::string description;
  std::string on; ///< a fragment's type
  std::vector<declaration> members;
  std::vector<directive> directives;
  std::vector<selection> below;
  position at;
};
using document = std::vector<definition>;

/// Operations and fragments.
std::expected<document, fault> parse_request(std::string_view text);
/// Types of objects, inputs, enums and scalars.
std::expected<document, fault> parse_schema(std::string_view text);

} // namespace muster::conflux::graphql
