#include "protocols/transport/dns/name.hpp"

#include <utility>

#include "actors/core/base/join.hpp"
#include "protocols/base/text/words.hpp"

namespace muster::dns {

namespace {

std::size_t length_at(std::string_view wire, std::size_t at) {
  return static_cast<unsigned char>(wire[at]);
}

/// Appends the text's labels. Returns false if one is empty or too long.
bool append(std::string& wire, std::string_view text) {
  if (text.ends_with('.'))
    text.remove_suffix(1);
  while (!text.empty()) {
    const auto dot = text.find('.');
    const auto label = text.substr(0, dot);
    if (label.empty() || label.size() > name::label_bytes_max)
      return false;
    wire += static_cast<char>(label.size());
    wire += label;
    if (dot == std::string_view::npos)
      return true;
    text.remove_prefix(dot + 1);
    if (text.empty())
      return false; // two dots at the end
  }
  return true;
}

} // namespace

name name::of_wire(std::string_view wire) {
  return name(std::string(wire));
}

std::optional<name> name::parse(std::string_view text) {
  return below(text, {});
}

std::optional<name> name::below(std::string_view text, const name& domain) {
  std::string wire;
  wire.reserve(text.size() + 1 + domain.wire_.size());
  if (text.size() > bytes_max || (text != "." && !append(wire, text)))
    return std::nullopt;
  wire += domain.wire_;
  if (wire.size() > bytes_max)
    return std::nullopt;
  return name(std::move(wire));
}

std::vector<std::string_view> name::labels() const {
  std::vector<std::string_view> out;
  out.reserve(8);
  std::string_view left = wire_;
  while (const auto length = length_at(left, 0)) {
    out.push_back(left.substr(1, length));
    left.remove_prefix(1 + length);
  }
  return out;
}

bool name::is_in(const name& domain) const noexcept {
  if (domain.wire_.size() > wire_.size())
    return false;
  const auto begin = wire_.size() - domain.wire_.size();
  std::size_t at = 0;
  while (at < begin)
    at += 1 + length_at(wire_, at);
  return at == begin
         && common::same_letters(std::string_view(wire_).substr(begin),
                                 domain.wire_);
}

name name::spelled(const name& domain) const {
  return name(wire_.substr(wire_.size() - domain.wire_.size()));
}

std::string name::text() const {
  if (is_root())
    return ".";
  return join(labels(), ".") + ".";
}

bool name::operator==(const name& other) const noexcept {
  return common::same_letters(wire_, other.wire_);
}

} // namespace muster::dns
