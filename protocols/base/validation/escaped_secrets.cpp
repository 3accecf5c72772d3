#include "protocols/base/validation/escaped_secrets.hpp"

#include <algorithm>
#include <bitset>
#include <cstddef>
#include <functional>
#include <iterator>
#include <map>
#include <set>
#include <string_view>
#include <utility>

#include "actors/core/base/ascii.hpp"
#include "actors/core/base/split.hpp"

namespace muster::validation {

namespace {
namespace escaping {

/// Shorter values, such as `false`, also occur under unrelated keys.
constexpr std::size_t secret_bytes_min = 6;
/// Comparing only the beginnings keeps the search linear in the text.
constexpr std::size_t compared_bytes_max = 32;
constexpr std::string_view value_ends = " \t\r\n\"',<";

using secret_set = std::set<std::string_view>;

struct occurrence {
  std::string_view secret;
  text_span place;
};

class secret_index {
public:
  explicit secret_index(const secret_set& secrets) {
    // No key begins with another, so a search has only one candidate.
    for (const auto secret : secrets)
      if (by_beginning_.empty()
          || !secret.starts_with(by_beginning_.rbegin()->first)) {
        by_beginning_.emplace(secret.substr(0, compared_bytes_max), secret);
        may_begin_.set(bucket_of(secret));
      }
  }

  /// Searches the parts of the text between its hidden spans.
  std::vector<occurrence>
  find_visible(std::string_view text,
               const std::vector<found_secret>& hidden) const {
    std::vector<occurrence> out;
    std::size_t begin = 0;
    for (const auto& secret : hidden) {
      find_from(text.substr(0, secret.place.begin), begin, out);
      begin = secret.place.end;
    }
    find_from(text, begin, out);
    return out;
  }

private:
  static constexpr std::size_t buckets = std::size_t{1} << 16U;

  static std::size_t bucket_of(std::string_view text) {
    return std::hash<std::string_view>{}(text.substr(0, secret_bytes_min))
           % buckets;
  }

  void find_from(std::string_view text, std::size_t at,
                 std::vector<occurrence>& out) const {
    for (; !by_beginning_.empty() && at < text.size(); ++at) {
      const auto rest = text.substr(at);
      if (!may_begin_[bucket_of(rest)])
        continue;
      const auto after = by_beginning_.upper_bound(rest);
      if (after == by_beginning_.begin()
          || !rest.starts_with(std::prev(after)->first))
        continue;
      const auto secret = std::prev(after)->second;
      const auto equal_bytes = static_cast<std::size_t>(
          std::ranges::mismatch(secret, rest).in1 - secret.begin());
      const auto size =
          std::min(rest.find_first_of(value_ends, equal_bytes), rest.size());
      out.push_back({secret, {at, at + size}});
      at += size - 1;
    }
  }

  std::map<std::string_view, std::string_view> by_beginning_;
  std::bitset<buckets> may_begin_;
};

/// Returns the lines of the secrets that the version itself does not show.
secret_set secrets_kept_by(std::string_view text,
                           const version_secrets& version) {
  secret_set out;
  for (const auto& secret : version.all) {
    auto lines = secret.place.in(text);
    // Without a structure, such a span also covers ordinary text.
    if (!version.is_parsed && lines.find_first_of(" \t\n") != lines.npos)
      continue;
    while (!lines.empty())
      if (const auto line = ascii::trim(take_until(lines, '\n'), " \t\r");
          line.size() >= secret_bytes_min)
        out.insert(line);
  }
  for (const auto& shown : secret_index(out).find_visible(text, version.all))
    out.erase(shown.secret);
  return out;
}

} // namespace escaping
} // namespace

void find_escaped_secrets(std::span<const std::string> texts,
                          std::span<version_secrets> versions) {
  if (texts.size() < 2)
    return;
  escaping::secret_set known;
  for (std::size_t at = 0; at < texts.size(); ++at)
    known.merge(escaping::secrets_kept_by(texts[at], versions[at]));
  const escaping::secret_index index(known);
  for (std::size_t at = 0; at < texts.size(); ++at)
    for (const auto& shown : index.find_visible(texts[at], versions[at].all))
      versions[at].all.push_back({shown.place, "unmasked"});
}

} // namespace muster::validation
