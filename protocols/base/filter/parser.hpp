#pragma once

#include <cstddef>
#include <cstdint>
#include <string>
#include <string_view>
#include <vector>

#include "actors/core/base/result.hpp"

/// Parses a Consul `?filter=` expression into a syntax tree, without resolving
/// fields. These pure functions can run on any thread.
///
///     any    = all { "or" all }
///     all    = one { "and" one }
///     one    = "not" one | "(" any ")" | match
///     match  = selector op value
///            | selector "is" ["not"] "empty"
///            | value ["not"] "in" selector
///     op     = "==" | "!=" | ["not"] "contains" | ["not"] "matches"
///     value  = selector | number | string
///
/// Keywords are recognized by the whitespace around them, so a field can be
/// called `not` or `in`.
namespace muster::filter {

/// An expression beyond these limits is rejected. It arrives in a request's
/// head, which by default cannot be longer.
inline constexpr std::size_t text_bytes_max = 65536;
inline constexpr std::size_t depth_max = 100; ///< parentheses and `not`
inline constexpr std::size_t matches_max = 1000;

enum class comparison : std::uint8_t { equal, in, empty, matches };

/// One comparison on one field.
struct match {
  std::vector<std::string> selector; ///< never empty
  comparison how = comparison::equal;
  bool negated = false;
  std::string value; ///< unquoted; empty for `is empty`
};

/// How the matches are combined.
struct junction {
  enum class kind : std::uint8_t { match, any, all, none };

  kind is = kind::match;
  std::size_t match = 0;       ///< index in `syntax_tree::matches`
  std::vector<junction> parts; ///< operands; `none` has exactly one
};

struct syntax_tree {
  std::vector<match> matches; ///< in text order
  junction root;
};

/// The error message is Consul's for the same text: the position and the
/// expected tokens.
result<syntax_tree> parse(std::string_view text);

} // namespace muster::filter
