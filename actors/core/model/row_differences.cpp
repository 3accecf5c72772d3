#include "actors/core/model/row_differences.hpp"

#include <cstddef>
#include <string_view>
#include <utility>
#include <vector>

namespace muster::model {

namespace {

/// Iterates over the rows of a table, reading them in batches.
class row_stream {
public:
  row_stream(const state_reader& from, table_id table)
      : from_(from), table_(table) {
    read({});
  }

  bool ended() const { return at_ == rows_.size(); }
  const std::string& key() const { return rows_[at_].first; }
  const std::string& value() const { return rows_[at_].second; }

  void next() {
    // The smallest key after the last one is that key plus a zero byte.
    if (++at_ == rows_.size() && more_)
      read(rows_.back().first + '\0');
  }

private:
  static constexpr std::size_t rows_max = 256;
  static constexpr std::size_t bytes_max = std::size_t{1} << 20;

  void read(const std::string& from) {
    rows_.clear();
    at_ = 0;
    more_ = false;
    std::size_t bytes = 0;
    from_.scan(table_, from, [&](std::string_view key, std::string_view value) {
      if (rows_.size() == rows_max || bytes >= bytes_max) {
        more_ = true;
        return false;
      }
      bytes += key.size() + value.size();
      rows_.emplace_back(key, value);
      return true;
    });
  }

  const state_reader& from_;
  const table_id table_;
  std::vector<std::pair<std::string, std::string>> rows_;
  std::size_t at_ = 0;
  bool more_ = false;
};

} // namespace

void visit_row_differences(
    const state_reader& before, const state_reader& after, table_id table,
    const std::function<void(const std::string& key, const std::string* was,
                             const std::string* is)>& visit) {
  row_stream a(before, table);
  row_stream b(after, table);
  while (!a.ended() || !b.ended()) {
    const auto left = b.ended() || (!a.ended() && a.key() < b.key());
    const auto right = a.ended() || (!b.ended() && b.key() < a.key());
    if (left)
      visit(a.key(), &a.value(), nullptr);
    else if (right)
      visit(b.key(), nullptr, &b.value());
    else if (a.value() != b.value())
      visit(a.key(), &a.value(), &b.value());
    if (!right)
      a.next();
    if (!left)
      b.next();
  }
}

} // namespace muster::model
