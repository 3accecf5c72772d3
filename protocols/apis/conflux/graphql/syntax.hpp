#pragma once

#include <cstddef>
#include <cstdint>
#include <expected>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

/// The syntax tree and parser for GraphQL. No I/O; can run on any thread.
/// Source: https://spec.graphql.org/October2021/#sec-Language
namespace muster::conflux::graphql {

inline constexpr std::size_t tokens_max = 20'000;
/// The nesting limit for selections, values and types.
inline constexpr std::size_t depth_max = 32;

struct position {
  std::uint32_t line = 0; ///< 0 if there is no position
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
    word, ///< an enum value
    variable,
    list,
    object,
  };
  kind is = kind::null;
  std::string text = {}; ///< numbers keep their spelling
  std::vector<literal> items = {};
  std::string name = {}; ///< for an argument or an object's field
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
  /// The name of the field or fragment, or an inline fragment's type condition.
  std::string name;
  std::string key; ///< a field's response key
  std::vector<literal> arguments;
  std::vector<directive> directives;
  std::vector<selection> below;
  position at;
};

/// A variable, or a schema's field, argument or enum value.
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

/// Parses operations and fragments.
std::expected<document, fault> parse_request(std::string_view text);
/// Parses object, input, enum and scalar types.
std::expected<document, fault> parse_schema(std::string_view text);

} // namespace muster::conflux::graphql
