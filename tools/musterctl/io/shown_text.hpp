#pragma once

#include <cstddef>
#include <set>
#include <string>
#include <string_view>
#include <vector>

/// What musterctl shows of texts that others wrote. Pure.
namespace muster::ctl {

/// The text with `\u001b` for each character that would do something to a
/// terminal instead of being seen: controls, and those that turn the direction
/// of what follows. In JSON the same stands for that character.
std::string printable(std::string_view text);

/// Columns that a printable text takes: two for a Chinese letter, none for an
/// accent that joins the letter before it.
std::size_t columns_of(std::string_view text);

/// Rows, each with a cell for each name.
struct text_table {
  std::vector<std::string> names;
  std::vector<std::vector<std::string>> rows;
  /// Of columns whose cells are JSON, such as numbers, and get no quotes.
  std::set<std::string> json_names = {};
};

/// Compares runs of digits by their value: `n2` comes before `n10`.
bool natural_less(std::string_view one, std::string_view other);

/// By the first column, then by the second one, and so on.
text_table sorted(text_table table);

/// Names above, columns as wide as their widest cell and two blanks apart.
std::string as_table(const text_table& from);

/// An array with an object for each row, one a line.
std::string as_json(const text_table& from);

/// A list with a mapping for each row.
std::string as_yaml(const text_table& from);

} // namespace muster::ctl
