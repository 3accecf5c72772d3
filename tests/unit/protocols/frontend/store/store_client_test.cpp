#include <array>
#include <atomic>

#include <doctest/doctest.h>

#include "actors/core/model/lock/domain.hpp"
#include "protocols/base/async/io_pool.hpp"
#include "protocols/frontend/jobs/job.hpp"
#include "protocols/frontend/store/store.hpp"
#include "tests/unit/actors/runtime/whole_cluster.hpp"

using namespace muster;
using namespace muster::test;
using model::lock_domain;

namespace {

pb::LockChange acquire(const char* key) {
  pb::LockChange change;
  change.set_space("public");
  change.set_key(key);
  change.set_owner("alice");
  change.set_ttl_ms(60'000);
  return change;
}

boost::asio::awaitable<result<pb::Locks>>
find_lock(const frontend::store& client, const char* key) {
  pb::LocksRead query;
  query.set_space("public");
  query.set_key(key);
  query.set_limit(1);
  return client.read<lock_domain>(query, frontend::consistency::linearizable);
}

/// Returns whether a write failed because of its term, and had no effect.
boost::asio::awaitable<bool> is_rejected(frontend::store client) {
  const auto done = co_await client.write<lock_domain>(acquire("stale"));
  const auto found = co_await find_lock(client, "stale");
  co_return !done && done.error().message == "the partition's leader changed"
      && found && found->rows().empty();
}

/// Acquires a lock and reads it back. Returns whether all results were right.
boost::asio::awaitable<bool> round_trip(frontend::store client,
                                        const char* key) {
  const auto done = co_await client.write<lock_domain>(acquire(key));
  const auto holder = frontend::decode_outcome<pb::LockRecord>(done);
  const auto found = co_await find_lock(client, key);
  const auto unknown =
      co_await client.read_bytes(9'999, {}, frontend::consistency::local);
  co_return holder && holder->owner() == "alice" && found
      && found->rows_size() == 1 && found->rows(0).fence() == done->id
      && !unknown;
}

struct round_trips {
  std::atomic<bool> as_request{false}, as_job{false}, ended{false};
  std::atomic<int> rejected_writes{0};
  api::job_host* host = nullptr;
  common::io_pool* pool = nullptr;

  boost::asio::awaitable<bool> run(frontend::job_round& round) {
    if (ended)
      co_return true;
    const api::request_meta meta{{}, round.node().time().steady() + deadline};
    const frontend::store plain(round.node(), meta, partition_id{0});
    const frontend::store fenced(round, partition_id{0});
    as_request = co_await round_trip(plain, "request");
    as_job = co_await round_trip(fenced, "job");
    // Term 0 is always rejected, so the next term checks the comparison too.
    // These rounds are not superseded: only the replica can reject the write.
    const std::array terms{round.term() - 1, round.term() + 1};
    for (const auto term : terms) {
      jobs::round_input input;
      input.term = term;
      const frontend::job_context context{round.node(), *host, *pool};
      const frontend::job_round other(context, partition_id{0}, input, {});
      const frontend::store client(other, partition_id{0});
      const bool was_rejected = co_await is_rejected(client);
      rejected_writes += was_rejected ? 1 : 0;
    }
    ended = true;
    co_return true;
  }
};

} // namespace

TEST_CASE(
    "requests and jobs read their writes, and a stale term cannot write") {
  round_trips seen;
  whole_node n;
  common::io_pool pool({.threads = 1}, n.node->system(), n.node->time());
  frontend::job job({*n.node, n.node->job_host(), pool},
                    {.name = "test", .scope = jobs::scope::leader});
  seen.host = &n.node->job_host();
  seen.pool = &pool;
  pool.start();
  job.start([&seen](frontend::job_round& round) { return seen.run(round); });
  n.wait([&] { return seen.ended.load(); });
  CHECK(job.stop_within(deadline));
  CHECK(seen.as_request.load());
  CHECK(seen.as_job.load());
  CHECK(seen.rejected_writes.load() == 2);
  CHECK(frontend::is_upgrade_complete(*n.node, lock_domain::command_set));
}
