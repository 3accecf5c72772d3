#include "actors/core/model/apollo/retention.hpp"

#include <algorithm>
#include <array>
#include <limits>
#include <optional>
#include <set>
#include <string>
#include <utility>
#include <vector>

#include "actors/core/model/apollo/releasing/ledger.hpp"
#include "actors/core/model/apollo/settings.hpp"
#include "actors/core/model/command_set.hpp"
#include "actors/core/model/index_build.hpp"

namespace muster::model::apollo::retention {

namespace {

/// A new retention setting may find a long history, which is trimmed in steps.
constexpr std::uint64_t deleted_at_once_max = 100;
constexpr auto any_id = std::numeric_limits<std::uint64_t>::max();

bool is_index_allowed(const state_reader& state) {
  return is_set_active(state, index_command_set);
}

/// How many rows of that cluster or branch are kept, or 0 if all are.
std::uint64_t limit_of(const state_reader& state, std::string_view setting,
                       const ap::Namespace& affected) {
  const auto main = releasing::main_place(affected);
  const auto all = settings_of(state, main.env());
  const std::string name(setting);
  const auto limit =
      override_in(text_in(all, name + ".override"),
                  main.app() + '+' + main.cluster() + '+' + main.name() + '+'
                      + affected.place().cluster())
          .value_or(number_in(all, name, -1));
  return static_cast<std::uint64_t>(std::max<std::int64_t>(limit, 0));
}

template <class... Number>
void decode_stored(std::string_view bytes, Number&... numbers) {
  if (!key_codec::decode(bytes, numbers...))
    corrupt("the retention index of Apollo does not parse");
}

/// What the index knows of a history entry or a commit.
struct indexed_row {
  std::uint64_t id = 0;
  std::string branch = {};                    ///< empty for a commit
  std::array<std::uint64_t, 2> releases = {}; ///< 0 stands for none
};

indexed_row indexed(const ap::History& entry) {
  return {
      entry.id(), entry.branch(), {entry.release(), entry.previous_release()}};
}

/// The history entries or the commits of one namespace, oldest first. The keys
/// in `index_table` continue after the namespace's ID and the source table:
///
///   (nothing)             -> next ID to index or 0, newest ID that may end
///   branch                -> number of rows, a lower limit of their IDs
///   branch, "row", ID     -> the two releases that the row refers to
///   branch, "release", ID -> number of references to that release
class age_index {
public:
  age_index(state_writer& state, table_id source, std::uint64_t namespace_id)
      : state_(state), source_(source), namespace_id_(namespace_id),
        prefix_(
            encode(namespace_id, std::uint64_t{std::to_underlying(source)})),
        deletable_through_(source == histories::id ? any_id : 0) {
    if (const auto stored = state.get(index_table, prefix_)) {
      exists_ = true;
      decode_stored(*stored, next_id_, deletable_through_);
    }
  }

  bool exists() const { return exists_; }

  void add(const indexed_row& row) {
    auto queue = queue_of(row.branch);
    ++queue.size;
    queue.first_id = std::min(queue.first_id, row.id);
    store(row.branch, queue);
    state_.put(index_table, prefix_ + encode(row.branch, "row", row.id),
               encode(row.releases[0], row.releases[1]));
    count_references(row, 1);
  }

  void allow_deleting_through(std::uint64_t id) {
    deletable_through_ = id;
    store_progress();
  }

  /// Indexes the next batch of older rows. Once there are none, it deletes the
  /// oldest rows of `branch` beyond `limit`, and returns them.
  std::vector<indexed_row> trim(const std::string& branch,
                                std::uint64_t limit) {
    if (next_id_ != 0)
      index_batch();
    auto queue = queue_of(branch);
    if (next_id_ != 0 || queue.size <= limit)
      return {};
    const auto rows_prefix = prefix_ + encode(branch, "row");
    // Starting at `first_id` skips the tombstones of earlier deletions.
    const auto oldest = read_page(
        state_, index_table, rows_prefix, rows_prefix + encode(queue.first_id),
        std::min(queue.size - limit, deleted_at_once_max));
    std::vector<indexed_row> deleted;
    for (const auto& [key, value] : oldest.rows) {
      indexed_row row{.branch = branch};
      decode_stored(std::string_view(key).substr(rows_prefix.size()), row.id);
      decode_stored(value, row.releases[0], row.releases[1]);
      if (row.id > deletable_through_)
        break;
      state_.erase(index_table, key);
      state_.erase(source_, newest_first(namespace_id_, row.id));
      count_references(row, -1);
      queue = {queue.size - 1, row.id + 1};
      deleted.push_back(std::move(row));
    }
    store(branch, queue);
    return deleted;
  }

  bool refers_to(const std::string& branch, std::uint64_t release) const {
    return state_.get(index_table, reference_key(branch, release)).has_value();
  }

private:
  struct branch_queue {
    std::uint64_t size = 0;
    std::uint64_t first_id = any_id;
  };

  branch_queue queue_of(const std::string& branch) const {
    branch_queue queue;
    if (const auto stored = state_.get(index_table, prefix_ + encode(branch)))
      decode_stored(*stored, queue.size, queue.first_id);
    return queue;
  }

  void store(const std::string& branch, const branch_queue& queue) {
    state_.put(index_table, prefix_ + encode(branch),
               encode(queue.size, queue.first_id));
  }

  void store_progress() {
    state_.put(index_table, prefix_, encode(next_id_, deletable_through_));
  }

  std::string reference_key(const std::string& branch,
                            std::uint64_t release) const {
    return prefix_ + encode(branch, "release", release);
  }

  void count_references(const indexed_row& row, int delta) {
    for (const auto release : row.releases)
      if (release != 0)
        add_to_count(state_, index_table, reference_key(row.branch, release),
                     delta);
  }

  void index_batch() {
    const auto source_prefix = encode(namespace_id_);
    const auto from = newest_first(namespace_id_, std::exchange(next_id_, 0));
    std::vector<indexed_row> rows;
    std::size_t bytes = 0;
    state_.scan(source_, from, [&](std::string_view key, std::string_view raw) {
      if (!key.starts_with(source_prefix))
        return false;
      std::uint64_t inverted_id = 0;
      decode_stored(key.substr(source_prefix.size()), inverted_id);
      if (rows.size() >= index_batch_rows_max
          || bytes >= index_batch_bytes_max) {
        next_id_ = ~inverted_id;
        return false;
      }
      bytes += raw.size();
      rows.push_back(source_ == histories::id ? indexed(histories::parse(raw))
                                              : indexed_row{~inverted_id});
      return true;
    });
    for (const auto& row : rows)
      add(row);
    store_progress();
  }

  state_writer& state_;
  table_id source_;
  std::uint64_t namespace_id_;
  std::string prefix_;
  bool exists_ = false;
  std::uint64_t next_id_ = any_id;
  std::uint64_t deletable_through_;
};

/// Reads the whole history, as the older versions in the cluster do.
void trim_without_index(work& on, const ap::Namespace& main,
                        const ap::Namespace& affected, std::uint64_t limit) {
  auto entries = rows_of<histories>(on.state, encode(main.id()));
  std::erase_if(entries, [&](const auto& entry) {
    return entry.branch() != affected.place().cluster();
  });
  const std::uint64_t size = entries.size();
  const auto kept = std::max(limit, size - std::min(size, deleted_at_once_max));
  std::set<std::uint64_t> named{affected.release()};
  for (std::size_t i = 0; i < entries.size(); ++i) {
    for (const auto id : {entries[i].release(), entries[i].previous_release()})
      if (named.insert(id).second && i >= kept)
        releases::erase(on.state, newest_first(affected.id(), id));
    if (i >= kept)
      histories::erase(on.state, newest_first(main.id(), entries[i].id()));
  }
}

} // namespace

void history_added(work& on, const ap::Namespace& main,
                   const ap::Namespace& affected, const ap::History& entry) {
  age_index index(on.state, histories::id, main.id());
  if (index.exists())
    index.add(indexed(entry));
  const auto limit = limit_of(on.state, history_setting, affected);
  if (limit == 0)
    return;
  if (!index.exists() && !is_index_allowed(on.state)) {
    trim_without_index(on, main, affected, limit);
    return;
  }
  for (const auto& row : index.trim(entry.branch(), limit))
    for (const auto id : row.releases)
      if (id != affected.release() && !index.refers_to(row.branch, id))
        releases::erase(on.state, newest_first(affected.id(), id));
}

void commit_added(work& on, const ap::Namespace& affected,
                  std::uint64_t commit_id) {
  age_index index(on.state, commits::id, affected.id());
  if (!index.exists())
    return;
  index.add({commit_id});
  if (const auto limit = limit_of(on.state, commit_setting, affected);
      limit != 0)
    index.trim({}, limit);
}

void items_released(work& on, const ap::Namespace& affected,
                    const value_list& values) {
  const auto limit = limit_of(on.state, commit_setting, affected);
  if (limit == 0 || !is_index_allowed(on.state))
    return;
  age_index index(on.state, commits::id, affected.id());
  // An approved release has the values from when it was requested.
  if (releasing::are_alike(releasing::values_to_release(on.state, affected),
                           values))
    for (const auto& [key, newest] :
         commits::read(on.state, encode(affected.id()), {}, 1).rows)
      index.allow_deleting_through(newest.id());
  index.trim({}, limit);
}

} // namespace muster::model::apollo::retention
