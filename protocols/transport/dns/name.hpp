#pragma once

#include <optional>
#include <span>
#include <string>
#include <string_view>
#include <vector>

namespace muster::dns {

/// A domain name in wire format: length-prefixed labels and a zero byte. It
/// compares without regard to letter case but keeps its spelling. This is a
/// value type for any thread.
class name {
public:
  static constexpr std::size_t bytes_max = 255;
  static constexpr std::size_t label_bytes_max = 63;

  name() : wire_(1, '\0') {}

  /// `wire` must be a complete, uncompressed name, as ldns provides it.
  static name of_wire(std::string_view wire);
  /// Parses dotted text with an optional final dot. Only dots are special.
  /// Returns nullopt if a label is empty or too long, or the name is too long.
  static std::optional<name> parse(std::string_view text);
  /// Returns the labels of `text` followed by `domain`.
  static std::optional<name> below(std::string_view text, const name& domain);

  std::string_view wire() const noexcept { return wire_; }
  bool is_root() const noexcept { return wire_.size() == 1; }
  /// Views into this name, the leftmost first.
  std::vector<std::string_view> labels() const;
  /// Whether it is `domain` or a name below it.
  bool is_in(const name& domain) const noexcept;
  /// Returns the suffix that matches `domain`, as the client spelled it. The
  /// name must be in `domain`.
  name spelled(const name& domain) const;
  /// With dots between the labels and at the end.
  std::string text() const;

  /// Ignores letter case.
  bool operator==(const name& other) const noexcept;

private:
  explicit name(std::string wire) : wire_(std::move(wire)) {}
  std::string wire_;
};

} // namespace muster::dns
