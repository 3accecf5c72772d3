#pragma once

#include <cstddef>
#include <set>
#include <string>
#include <string_view>
#include <vector>

/// Formats untrusted text for display. These functions do no I/O.
namespace muster::ctl {

/// Escapes, as in `\u001b`, each character that would affect a terminal instead
/// of being shown: control characters and bidirectional formatting characters.
/// The escapes are also valid in JSON.
std::string printable(std::string_view text);

/// Quotes text, if necessary, so that a shell takes it as one word.
std::string shell_word(std::string_view text);

/// Returns the display width of printable text. A Chinese character takes two
/// columns and a combining accent none.
std::size_t columns_of(std::string_view text);

/// A table in which each row has one cell per name.
struct text_table {
  std::vector<std::string> names;
  std::vector<std::vector<std::string>> rows;
  /// The columns whose cells are JSON, such as numbers, and are not quoted.
  std::set<std::string> json_names = {};
};

/// Compares runs of digits by their value: `n2` comes before `n10`.
bool natural_less(std::string_view one, std::string_view other);

/// By the first column, then by the second one, and so on.
text_table sorted(text_table table);

/// Prints a header line and the rows. Columns are as wide as their widest cell
/// and two spaces apart.
std::string as_table(const text_table& from);

/// Prints an array with one object per row, each on its own line.
std::string as_json(const text_table& from);

/// A list with a mapping for each row.
std::string as_yaml(const text_table& from);

} // namespace muster::ctl
