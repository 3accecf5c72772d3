#include "tools/musterctl/io/text_diff.hpp"

#include <algorithm>
#include <span>
#include <string_view>
#include <utility>
#include <vector>

#include <dtl/dtl.hpp>

namespace muster::ctl {

namespace {

constexpr std::size_t context_lines = 3;

using edit = std::pair<std::string_view, dtl::elemInfo>;

/// Keeps the line endings, which may be the only difference.
std::vector<std::string_view> lines_of(std::string_view text) {
  std::vector<std::string_view> lines;
  while (!text.empty()) {
    lines.push_back(text.substr(0, std::min(text.find('\n'), text.size()) + 1));
    text.remove_prefix(lines.back().size());
  }
  return lines;
}

/// The number of lines consumed from each text.
struct position {
  std::size_t before = 0;
  std::size_t after = 0;

  void pass(const edit& line) {
    before += line.second.type != dtl::SES_ADD ? 1U : 0U;
    after += line.second.type != dtl::SES_DELETE ? 1U : 0U;
  }
};

std::string range_of(std::size_t from, std::size_t to) {
  return std::to_string(to == from ? from : from + 1) + ','
         + std::to_string(to - from);
}

std::string hunk_of(std::span<const edit> lines, position& at) {
  const auto from = at;
  std::string body;
  std::string added; // a change's additions, printed after its deletions
  for (const auto& line : lines) {
    at.pass(line);
    const auto type = line.second.type;
    if (type == dtl::SES_COMMON)
      body += std::exchange(added, {});
    auto& to = type == dtl::SES_ADD ? added : body;
    to += type == dtl::SES_ADD ? '+' : type == dtl::SES_DELETE ? '-' : ' ';
    to += line.first;
    if (!line.first.ends_with('\n'))
      to += "\n\\ No newline at end of file\n";
  }
  return "@@ -" + range_of(from.before, at.before) + " +"
         + range_of(from.after, at.after) + " @@\n" + body + added;
}

} // namespace

std::string unified_diff(const named_text& before, const named_text& after) {
  if (before.text == after.text)
    return {};
  dtl::Diff<std::string_view> search(lines_of(before.text),
                                     lines_of(after.text));
  search.compose();
  const std::vector<edit> edits = search.getSes().getSequence();
  std::vector<bool> is_shown(edits.size() + context_lines);
  for (std::size_t i = 0; i < edits.size(); ++i)
    if (edits[i].second.type != dtl::SES_COMMON)
      for (auto k = i - std::min(i, context_lines); k <= i + context_lines; ++k)
        is_shown[k] = true;
  auto out = "--- " + before.name + "\n+++ " + after.name + '\n';
  position at;
  for (std::size_t i = 0; i < edits.size();) {
    const auto first = i;
    while (i < edits.size() && is_shown[i])
      ++i;
    if (i == first)
      at.pass(edits[i++]);
    else
      out += hunk_of(std::span(edits).subspan(first, i - first), at);
  }
  return out;
}

} // namespace muster::ctl
