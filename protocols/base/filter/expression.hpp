#pragma once

#include <cstdint>
#include <memory>
#include <string_view>
#include <utility>

#include "actors/core/base/result.hpp"
#include "protocols/base/filter/fields.hpp"
#include "protocols/base/filter/parser.hpp"

namespace muster::filter {

/// A compiled Consul `?filter=` expression: fields resolved, values converted.
class program;

/// Rejects unknown fields and comparisons that do not fit a field's type.
result<std::shared_ptr<const program>> compile(std::string_view text,
                                               const type& of);
/// `value` must have the type that `it` was compiled for.
bool holds(const program& it, const void* value);

/// The limit for all regular expressions of an expression together, in RE2
/// instructions. A typical one has 20. The worst take 8 ns per instruction and
/// byte of text.
inline constexpr int pattern_size_max = 5000;
/// The memory limit for one regular expression.
inline constexpr std::int64_t pattern_bytes_max = 262144;

/// A predicate on values of type `T`, which is a struct that `fields<T>`
/// describes, or a map from strings to a describable type.
///
/// It is parsed once and can then be evaluated on many threads at once. Copying
/// only increments a reference count. An empty expression matches everything.
template <class T>
class expression {
public:
  expression() = default;

  /// Errors are `invalid_argument`, with Consul's error texts.
  static result<expression> parse(std::string_view text) {
    if (text.empty())
      return expression();
    auto compiled = compile(text, type_of<T>);
    MUSTER_TRY(compiled);
    return expression(std::move(*compiled));
  }

  bool matches(const T& value) const {
    return !program_ || holds(*program_, &value);
  }

  /// Whether it matches everything, so that filtering can be skipped.
  bool matches_everything() const noexcept { return !program_; }

private:
  explicit expression(std::shared_ptr<const program> compiled)
      : program_(std::move(compiled)) {}

  std::shared_ptr<const program> program_;
};

/// Parses a `?filter=` parameter. The error's text is the whole response body.
template <class T>
result<expression<T>> parse_query(std::string_view text) {
  auto parsed = expression<T>::parse(text);
  if (!parsed)
    parsed.error().message.insert(
        0, "Failed to create boolean expression evaluator: ");
  return parsed;
}

} // namespace muster::filter
