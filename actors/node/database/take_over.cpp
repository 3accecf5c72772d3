#include "actors/node/database/take_over.hpp"

#include <future>

#include <spdlog/spdlog.h>

#include "actors/accounts/random.hpp"
#include "actors/core/accounts/book.hpp"
#include "actors/core/base/base64.hpp"
#include "actors/runtime/node/node.hpp"
#include "protocols/common/calls/io_pool.hpp"
#include "protocols/common/calls/node_calls.hpp"
#include "protocols/muster/import.hpp"

namespace muster {

namespace {

using boost::asio::awaitable;
using cursors = storage::postgres::mirror_database::cursors;

/// Secrets of partition 0, where the first to draw one wins. The first is the
/// cluster's name, and says by its beginning whether a take-over is due.
constexpr const char* name_marker = "sql.cluster";
constexpr const char* done_marker = "sql.taken-over";
constexpr std::string_view takes_over = "heir-";
constexpr std::string_view has_own_data = "own-";

constexpr milliseconds ask_timeout{20'000};
constexpr milliseconds look_every{100};
constexpr std::uint64_t tell_every = 20'000;

// -- on a thread of the pool --------------------------------------------------

awaitable<result<bool>> is_empty(api::node& node, api::request_meta meta) {
  const common::asker by{node, meta};
  pb::Query counts;
  counts.set_config_counts(true);
  const auto configs = co_await common::ask_partitions(by, counts);
  if (!configs)
    co_return std::unexpected(configs.error());
  for (const auto& each : *configs)
    if (each.what->config_counts().rows_size() > 0)
      co_return false;
  api::query question{meta, partition_id{0}, {}};
  question.what.mutable_namespaces();
  const auto spaces =
      co_await common::ask(node.tables(partition_id{0}), std::move(question));
  if (!spaces)
    co_return std::unexpected(spaces.error());
  co_return spaces->what->namespaces().rows_size() == 0 && !node.accounts();
}

awaitable<result<void>> draw(api::node& node, api::request_meta meta,
                             const char* name, const std::string& value) {
  const common::asker by{node, meta};
  auto command = std::make_shared<pb::Command>();
  command->set_time_ms(to_unix_ms(node.time().wall()));
  command->mutable_secret_draw()->set_name(name);
  command->mutable_secret_draw()->set_value(value);
  const auto done = co_await common::propose(by, partition_id{0}, command);
  if (!done)
    co_return std::unexpected(done.error());
  co_return result<void>{};
}

/// Until this node shows all that was acknowledged. -> how far that is
awaitable<result<cursors>> catch_up(api::node& node, api::request_meta meta) {
  cursors out;
  for (partition_id p; p.value <= node.facts().partitions; p = p.next()) {
    api::read_barrier barrier{meta};
    const auto at = co_await common::ask(node.replica(p), std::move(barrier));
    if (!at)
      co_return std::unexpected(at.error());
    out.push_back(*at);
  }
  co_return out;
}

/// `call` holds the arguments, which have to outlast a caller that stops.
// NOLINTBEGIN(performance-unnecessary-value-param)
template <class T>
awaitable<void> deliver(std::function<awaitable<T>()> call,
                        std::shared_ptr<std::promise<T>> to) {
  auto got = co_await call();
  to->set_value(std::move(got));
}
// NOLINTEND(performance-unnecessary-value-param)

// -- on the mirror's thread ---------------------------------------------------

template <class T, class... Wanted, class... Given>
T on_pool(const take_over_parts& with,
          awaitable<T> (*work)(api::node&, api::request_meta, Wanted...),
          const Given&... arguments) {
  auto& node = with.node;
  const api::request_meta meta{{}, node.time().steady() + ask_timeout};
  const std::function<awaitable<T>()> call = [=, &node] {
    return work(node, meta, arguments...);
  };
  const auto promise = std::make_shared<std::promise<T>>();
  auto answer = promise->get_future();
  with.pool.spawn([call, promise] { return deliver(call, promise); });
  while (answer.wait_for(look_every) != std::future_status::ready)
    if (with.stop.stop_requested()
        || node.time().steady() > meta.deadline + ask_timeout)
      return fail(errc::cancelled, "the cluster did not respond");
  return answer.get();
}

std::string marker(const runtime::node& node, std::string_view name) {
  const auto book = node.account_book();
  const auto found = book ? book->secrets().find(name) : nullptr;
  return found ? found->value : std::string();
}

result<void> decide(const take_over_parts& with) {
  const auto empty = on_pool(with, &is_empty);
  if (!empty)
    return std::unexpected(empty.error());
  // One that ran before may serve as a registry: it waits for no database.
  const bool takes = *empty
                     && (with.is_first_start
                         || with.database.can_be_taken_over().value_or(false));
  std::array<unsigned char, 12> chance{};
  accounts::fill_with_chance(chance);
  auto done = on_pool(
      with, &draw, name_marker,
      std::string(takes ? takes_over : has_own_data)
          + encode(base64::url, std::string(chance.begin(), chance.end())));
  // Some member is too old for it. Its upgrade waits for this node to be ready.
  if (!done && done.error().code == errc::failed_precondition)
    with.node.keep_closed(false);
  return done;
}

/// Proposes records in batches.
class importer {
public:
  explicit importer(const take_over_parts& with) : with_(with) {}

  result<void> add(imports::record one) {
    if (read_ % tell_every == 0)
      spdlog::info("database: importing, {} rows so far", read_);
    ++read_;
    bytes_ += one.ByteSizeLong();
    *batch_.add_records() = std::move(one);
    if (bytes_ < imports::batch_bytes
        && batch_.records_size() < imports::batch_records_max)
      return {};
    return flush();
  }

  result<cursors> finish() {
    if (const auto done = flush(); !done)
      return std::unexpected(done.error());
    spdlog::info("database: imported {} rows, skipped {}", read_ - left_,
                 left_);
    return on_pool(with_, &catch_up);
  }

private:
  result<void> flush() {
    // After a long pause: clients may have deleted what this would bring back.
    if (!marker(with_.node, done_marker).empty())
      return fail(errc::aborted, "another node has completed the import");
    const auto answer = on_pool(with_, &admin::import_batch, batch_);
    if (!answer)
      return std::unexpected(answer.error());
    for (int i = 0; i < batch_.records_size(); ++i)
      if (const auto& why = answer->verdicts(i).reason(); !why.empty()) {
        const auto& one = batch_.records(i);
        spdlog::warn("database: {} {} was not imported: {}",
                     imports::name_of(one.what_case()), imports::name_of(one),
                     why);
        ++left_;
      }
    batch_ = {};
    bytes_ = 0;
    return {};
  }

  const take_over_parts& with_;
  pb::ImportBatch batch_;
  std::size_t bytes_ = 0;
  std::uint64_t read_ = 0;
  std::uint64_t left_ = 0;
};

result<void> take_over(const take_over_parts& with, const std::string& name) {
  importer rows(with);
  const auto is_done =
      with.database.take_over(name, std::bind_front(&importer::add, &rows),
                              std::bind_front(&importer::finish, &rows));
  if (!is_done)
    return std::unexpected(is_done.error());
  return *is_done ? on_pool(with, &draw, done_marker, name) : result<void>{};
}

} // namespace

result<std::string> settle_take_over(const take_over_parts& with) {
  if (!with.node.wait_serving(look_every))
    return std::string();
  auto name = marker(with.node, name_marker);
  const bool is_heir = name.starts_with(takes_over);
  if (name.empty() || (is_heir && marker(with.node, done_marker).empty())) {
    if (auto done = is_heir ? take_over(with, name) : decide(with); !done)
      return std::unexpected(done.error());
    return std::string();
  }
  // The marker may have come here before the last rows of other partitions.
  if (is_heir)
    if (const auto at = on_pool(with, &catch_up); !at)
      return std::unexpected(at.error());
  with.node.keep_closed(false);
  return name;
}

} // namespace muster
