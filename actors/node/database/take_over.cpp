#include "actors/node/database/take_over.hpp"

#include <functional>

#include "actors/core/base/base64.hpp"
#include "actors/core/jobs/integration.hpp"
#include "actors/core/model/suspension/domain.hpp"
#include "actors/node/database/initial_import.hpp"
#include "actors/runtime/node/node.hpp"
#include "actors/support/accounts/random.hpp"

namespace muster {

namespace {

/// Markers, stored as secrets in partition 0, where the first writer wins. The
/// first holds the cluster's name, whose prefix says whether a takeover is due.
constexpr const char* name_marker = "sql.cluster";
constexpr const char* done_marker = "sql.taken-over";
constexpr std::string_view takes_over = "heir-";
constexpr std::string_view has_own_data = "own-";

constexpr milliseconds serving_poll_interval{100};

std::string new_mirror_name(std::string_view prefix) {
  return std::string(prefix) + encode(base64::url, accounts::random_bytes(12));
}

result<void> decide(const take_over_dependencies& with,
                    const initial_import& rows) {
  const auto empty = rows.is_empty();
  MUSTER_TRY(empty);
  // A node that has run before may be serving as a registry, so it must not
  // wait for the database.
  const bool takes = *empty
                     && (with.is_first_start
                         || with.database.can_be_taken_over().value_or(false));
  auto done = rows.set_marker(
      name_marker, new_mirror_name(takes ? takes_over : has_own_data));
  // Some member is too old for this command, and its upgrade waits for this
  // node to become ready.
  if (!done && done.error().code == errc::failed_precondition)
    with.node.keep_closed(false);
  return done;
}

result<void> take_over(const take_over_dependencies& with, initial_import& rows,
                       const std::string& name) {
  const auto is_done = with.database.take_over(
      name, std::bind_front(&initial_import::add, &rows),
      std::bind_front(&initial_import::finish, &rows));
  MUSTER_TRY(is_done);
  return *is_done ? rows.set_marker(done_marker, name) : result<void>{};
}

} // namespace

result<bool> open_if_suspended(const take_over_dependencies& with,
                               raft::state_store& tables) {
  if (!with.node.wait_serving(serving_poll_interval))
    return false;
  // The job host also reports a suspension while a new cluster is starting, and
  // that cluster must stay closed for its takeover.
  pb::SuspensionRecord record;
  if (const auto done = storage::sql::guarded([&] {
        model::suspension_domain::query(*tables.reader(partition_id{0}), {},
                                        record);
      });
      !done)
    return std::unexpected(done.error());
  if (!jobs::integration_set{record.integrations()}.test(
          jobs::bit_of(jobs::integration::sql_mirror)))
    return true;
  with.node.keep_closed(false);
  // Clients can write from now on, so a resumed mirror must not import.
  const initial_import rows(
      {with.node, with.pool, with.stop, "database", done_marker});
  if (rows.marker(name_marker).empty())
    MUSTER_TRY(rows.set_marker(name_marker, new_mirror_name(has_own_data)));
  return true;
}

result<std::string> settle_take_over(const take_over_dependencies& with) {
  if (!with.node.wait_serving(serving_poll_interval))
    return std::string();
  initial_import rows(
      {with.node, with.pool, with.stop, "database", done_marker});
  auto name = rows.marker(name_marker);
  const bool is_heir = name.starts_with(takes_over);
  if (name.empty() || (is_heir && rows.marker(done_marker).empty())) {
    MUSTER_TRY(is_heir ? take_over(with, rows, name) : decide(with, rows));
    return std::string();
  }
  // The marker can arrive before the last rows of other partitions.
  if (is_heir)
    MUSTER_TRY(rows.catch_up());
  with.node.keep_closed(false);
  return name;
}

} // namespace muster
