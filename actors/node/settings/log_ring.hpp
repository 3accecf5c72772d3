#pragma once

#include <algorithm>
#include <array>
#include <cstddef>
#include <cstdint>
#include <deque>
#include <iterator>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

namespace muster::logging {

/// The most recent log lines, in limited memory. Debug lines have their own
/// limit, so that they cannot displace warnings.
class log_ring {
public:
  static constexpr std::size_t line_bytes_max = 4'096;
  static constexpr std::size_t bytes_max_per_kind = 512U << 10U;

  /// `line` ends with a newline.
  void add(std::string_view line, bool is_debug) {
    auto& kind = kinds_[is_debug ? 1 : 0];
    auto& text = kind.lines.emplace_back(next_number_++, "").second;
    // Half a word could be a credential that redaction no longer recognizes.
    if (line.size() > line_bytes_max)
      text.assign(line, 0, line.rfind(' ', line_bytes_max) + 1).append("...\n");
    else
      text = line;
    kind.bytes += text.size();
    for (; kind.bytes > bytes_max_per_kind; kind.lines.pop_front())
      kind.bytes -= kind.lines.front().second.size();
  }

  /// The oldest first.
  std::vector<std::string> lines() const {
    std::vector<numbered_line> merged;
    std::ranges::merge(kinds_[0].lines, kinds_[1].lines,
                       std::back_inserter(merged));
    std::vector<std::string> texts;
    texts.reserve(merged.size());
    for (auto& each : merged)
      texts.push_back(std::move(each.second));
    return texts;
  }

private:
  using numbered_line = std::pair<std::uint64_t, std::string>;
  struct line_queue {
    std::deque<numbered_line> lines;
    std::size_t bytes = 0;
  };

  std::array<line_queue, 2> kinds_;
  std::uint64_t next_number_ = 0;
};

} // namespace muster::logging
