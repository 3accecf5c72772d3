// Watches on a whole node, with real actors and event loops.
#include <atomic>
#include <cstddef>
#include <functional>
#include <future>
#include <memory>
#include <random>
#include <string>
#include <utility>
#include <vector>

#include <boost/asio/post.hpp>
#include <caf/send.hpp>
#include <doctest/doctest.h>

#include "actors/api/row_events.hpp"
#include "actors/core/base/atomic_ptr.hpp"
#include "actors/core/model/table.hpp"
#include "protocols/base/async/io_pool.hpp"
#include "protocols/frontend/watch/adapters.hpp"
#include "tests/unit/actors/runtime/whole_node.hpp"

using namespace muster;
using namespace muster::test;
using boost::asio::awaitable;
using frontend::next_call;
using frontend::row_selector;

namespace {

constexpr partition_id home{0};
constexpr auto spaces = table_id::name_space;
/// No test may pass because a wait timed out.
constexpr auto never = steady_time::max();

row_selector row_of(const std::string& id) {
  return row_selector::one_key(home, spaces, key_codec::encode(id));
}

struct test_client final : http::client_link {
  using client_link::set_gone;
  void watch_close() override {}
};

/// Passes everything on, and remembers the last subscriber.
struct spied_watches final : api::row_watches {
  explicit spied_watches(api::row_watches& to) : real(to) {}
  void attach(const api::row_subscriber_ptr& who) override {
    subscriber = who;
    real.attach(who);
  }
  void add(const api::row_subscriber_ptr& who,
           const row_selector& rows) override {
    ++selectors;
    real.add(who, rows);
  }
  void remove(const api::row_subscriber_ptr& who,
              const row_selector& rows) override {
    --selectors;
    real.remove(who, rows);
  }
  void restore(const api::row_subscriber_ptr& who,
               std::vector<row_selector> all) override {
    real.restore(who, std::move(all));
  }
  void interrupt() override { real.interrupt(); }
  void report(const model::row_changed& row) override { real.report(row); }

  api::row_watches& real;
  atomic_ptr<api::row_subscriber_ptr> subscriber;
  std::atomic<int> selectors{0};
};

/// Notes the namespace of each change, and `?` for unknown ones.
struct recording_watcher final : frontend::watcher {
  using watcher::watcher;
  void on_change(const frontend::row_change& change, std::size_t) override {
    std::string id = "?";
    if (change.row != nullptr)
      key_codec::decode(change.row->key, id);
    seen += id + " ";
  }
  std::string seen;
};

struct watched_node {
  watched_node() { pool.start(); }
  ~watched_node() {
    run([this] { recorders.clear(); });
    group->stop();
    group->wait_empty(deadline);
  }

  /// On the first event loop.
  void run(const std::function<void()>& task) {
    std::promise<void> done;
    const auto finished = done.get_future();
    boost::asio::post(pool.io(0), [&task, owned = std::move(done)]() mutable {
      task();
      owned.set_value();
    });
    finished.wait();
  }

  recording_watcher& record(const row_selector& rows) {
    run([&] {
      recorders.push_back(std::make_unique<recording_watcher>(group));
      recorders.back()->watch(rows);
    });
    return *recorders.back();
  }
  std::string seen(const recording_watcher& by) {
    std::string out;
    run([&] { out = by.seen; });
    return out;
  }
  void wait_seen(const recording_watcher& by, const std::string& end) {
    whole_node::wait([&] { return seen(by).ends_with(end); });
  }

  void create(const std::string& id) {
    auto command = std::make_shared<pb::Command>();
    command->mutable_namespace_put()->set_id(id);
    REQUIRE(n.propose(self, home, command));
  }
  bool exists(const std::string& id) {
    return n.tables.reader(home)
        ->get(spaces, key_codec::encode(id))
        .has_value();
  }

  caf::actor actor(const std::string& kind, const caf::actor& but = {}) {
    caf::actor found;
    whole_node::wait([&] {
      for (const auto& [name, one] : n.node->actors())
        if (name == kind && one != but && !found)
          found = one;
      return static_cast<bool>(found);
    });
    return found;
  }
  /// As the write path does it.
  void send_row(const caf::actor& to, std::string key) {
    caf::anon_send(
        to, model::event{home, {}, model::row_changed{spaces, std::move(key)}});
  }

  whole_node n;
  caf::scoped_actor self{n.node->system()};
  spied_watches source{n.node->watches()};
  const std::shared_ptr<frontend::watch_group> group =
      std::make_shared<frontend::watch_group>(source);
  std::vector<std::unique_ptr<recording_watcher>> recorders;
  std::atomic<int> answered{0}, unanswered{0}, compared{0};
  common::io_pool pool{{.threads = 2}, n.node->system(), n.node->time()};
};

/// Keeps the first event loop busy while it lives.
class busy_loop {
public:
  explicit busy_loop(watched_node& on) {
    const auto started = std::make_shared<std::promise<void>>();
    const auto is_busy = started->get_future();
    boost::asio::post(on.pool.io(0), [started, end = release_.get_future()] {
      started->set_value();
      end.wait();
    });
    is_busy.wait();
  }
  ~busy_loop() { release_.set_value(); }

private:
  std::promise<void> release_;
};

awaitable<next_call> compare_existence(watched_node& f, std::string id) {
  const bool is_there = f.exists(id);
  ++f.compared;
  co_return is_there ? next_call{} : next_call{never};
}

awaitable<void> poll_for(watched_node& f, std::string id) {
  test_client client;
  frontend::watcher changes(f.group);
  changes.watch(row_of(id));
  frontend::compare_step step = [&] { return compare_existence(f, id); };
  const bool has_response =
      co_await frontend::long_poll(changes, client, std::move(step));
  ++(has_response ? f.answered : f.unanswered);
}

void start_poll(watched_node& f, const std::string& id) {
  f.pool.spawn([&f, id] { return poll_for(f, id); });
}

/// Takes `room` messages, then refuses.
struct narrow_stream final : rpc::stream {
  std::string_view peer() const noexcept override { return {}; }
  std::string_view header(std::string_view) const override { return {}; }
  void add_header(std::string_view, std::string_view) override {}
  void add_trailer(std::string_view, std::string_view) override {}
  void close(error) override {}
  bool write(rpc::message one) override {
    if (room == 0) {
      ++refused;
      return false;
    }
    --room;
    sent += one.text;
    return true;
  }
  milliseconds when_writable(std::function<void()> call) override {
    on_writable = std::move(call);
    return until_stalled;
  }

  int room = 2;
  std::atomic<int> refused{0};
  std::string sent;
  std::function<void()> on_writable;
  milliseconds until_stalled = std::chrono::hours{1};
};

/// Streams the digits 0 to 4.
struct digit_stream {
  awaitable<next_call> step(frontend::stream_sink& to) {
    while (next < 5 && to.offer(std::to_string(next)))
      ++next;
    co_return next == 5 || group->is_stopped() ? next_call{} : next_call{never};
  }
  awaitable<void> run() {
    frontend::watcher changes(group);
    changes.watch(row_selector::whole_table(home, spaces));
    frontend::stream_source source = [this](frontend::stream_sink& to) {
      return step(to);
    };
    co_await frontend::pump(changes, out, std::move(source));
  }

  std::shared_ptr<frontend::watch_group> group;
  narrow_stream out = {};
  int next = 0;
};

struct collected_body final : http::body_writer {
  awaitable<bool> write(std::string_view bytes) override {
    text += bytes;
    if (text.ends_with(":\n\n"))
      client.set_gone();
    co_return true;
  }
  std::string text;
  test_client client;
};

awaitable<next_call> offer_once(frontend::stream_sink& to, bool& is_first) {
  if (std::exchange(is_first, false))
    to.offer("a\nb\r\nc\r", "change");
  co_return never;
}

awaitable<void> send_events(watched_node& f, collected_body& body) {
  frontend::watcher changes(f.group);
  bool is_first = true;
  frontend::stream_source source = [&is_first](frontend::stream_sink& to) {
    return offer_once(to, is_first);
  };
  co_await frontend::pump(changes, body, body.client, std::move(source),
                          milliseconds{1});
  ++f.answered;
}

} // namespace

TEST_CASE("watches select a key, a prefix, a table or a topic") {
  watched_node f;
  const auto table = row_selector::whole_table(home, spaces);
  auto& key = f.record(row_of("ab"));
  auto& prefix = f.record(row_selector::prefix(home, spaces, "a"));
  auto& all = f.record(table);
  auto& topic = f.record(row_selector::whole_table(partition_id{1}, spaces));
  const frontend::topic_function last_letter =
      [](const frontend::row_change& change) {
        return change.row->key.substr(change.row->key.size() - 3, 1);
      };
  f.run([&] { topic.watch(table, last_letter, "c"); });
  for (const auto* id : {"ab", "abc", "bc", "end"})
    f.create(id);
  f.wait_seen(all, "ab abc bc end ");
  CHECK(f.seen(key) == "ab ");
  CHECK(f.seen(prefix) == "ab abc ");
  CHECK(f.seen(topic) == "abc bc ");
  f.run([&] { prefix.unwatch(row_selector::prefix(home, spaces, "a")); });
  f.create("ad");
  f.wait_seen(all, "ad ");
  CHECK(f.seen(prefix) == "ab abc ");
  f.run([&] { f.recorders.clear(); });
  // Whole tables are dropped at their next change.
  f.create("next");
  whole_node::wait([&] { return f.source.selectors == 1; });
}

TEST_CASE("a change is one message for an event loop, or none") {
  watched_node f;
  for (int n = 0; n < 100; ++n)
    f.record(row_of("wanted"));
  CHECK(f.source.selectors.load() == 1);
  const auto loop = f.source.subscriber.load();
  {
    const busy_loop busy(f);
    f.create("unwanted");
    f.create("wanted");
    whole_node::wait([&] { return loop->backlog != 0; });
    CHECK(loop->backlog.load() == 1);
  }
  f.wait_seen(*f.recorders.back(), "wanted ");
  for (const auto& one : f.recorders)
    CHECK(f.seen(*one) == "wanted ");
}

TEST_CASE("unknown changes wake all watchers that they may concern") {
  watched_node f;
  auto& key = f.record(row_of("a"));
  auto& other = f.record(row_selector::whole_table(home, table_id::user));
  f.send_row(f.actor("row_watch"), {});
  f.wait_seen(key, "? ");
  CHECK(f.seen(other).empty());
  // It may have applied more than it reported.
  caf::anon_send_exit(f.n.node->tables(home), caf::exit_reason::kill);
  f.wait_seen(other, "? ");
}

TEST_CASE("an event loop that falls behind has a limited backlog") {
  watched_node f;
  auto& key = f.record(row_of("a"));
  const auto loop = f.source.subscriber.load();
  const auto to = f.actor("row_watch");
  {
    const busy_loop busy(f);
    for (std::size_t n = 0; n <= api::row_subscriber::backlog_max; ++n)
      f.send_row(to, key_codec::encode("a"));
    whole_node::wait([&] { return loop->has_overflowed.load(); });
    CHECK(loop->backlog.load() == api::row_subscriber::backlog_max);
  }
  f.wait_seen(key, "a ? ");
  f.create("a");
  f.wait_seen(key, "? a ");
}

TEST_CASE("killing the watch actor loses no wake-up") {
  for (unsigned seed = 1; seed <= 4; ++seed) {
    INFO("seed " << seed);
    // A new node each time, because restarts back off.
    watched_node f;
    std::mt19937 random(seed);
    caf::actor killed;
    int polls = 0;
    for (int round = 0; round < 4; ++round) {
      const auto id = [round](unsigned n) {
        return std::to_string(round) + "-" + std::to_string(n);
      };
      // The last poll waits through the restart, so it must register again.
      for (unsigned n = 0; n <= 8; ++n, ++polls)
        start_poll(f, id(n));
      const auto victim = f.actor("row_watch", killed);
      const auto kill_at = random() % 8;
      for (unsigned n = 0; n < 8; ++n, ++polls) {
        if (n == kill_at)
          caf::anon_send_exit(victim, caf::exit_reason::kill);
        start_poll(f, id(n));
        f.create(id(n));
      }
      killed = victim;
      whole_node::wait([&] { return f.answered == polls - 1; });
      f.actor("row_watch", killed);
      f.create(id(8));
      whole_node::wait([&] { return f.answered == polls; });
    }
    CHECK(f.unanswered.load() == 0);
  }
}

TEST_CASE("a full stream waits for its signal, and delays nobody") {
  digit_stream digits;
  watched_node f;
  digits.group = f.group;
  auto& other = f.record(row_of("b"));
  f.pool.spawn(0, [&digits] { return digits.run(); });
  whole_node::wait([&] { return digits.out.refused == 1; });
  f.create("a");
  f.create("b");
  f.wait_seen(other, "b ");
  CHECK(digits.out.refused.load() == 1);
  f.run([&] {
    digits.out.room = 1;
    digits.out.until_stalled = milliseconds{1};
    std::exchange(digits.out.on_writable, nullptr)();
  });
  // It writes again when the client counts as stalled, which ends a real
  // stream.
  whole_node::wait([&] { return digits.out.refused >= 3; });
  f.run([&] { digits.out.room = 10; });
  whole_node::wait([&] { return f.group->size() == 1; });
  CHECK(digits.out.sent == "01234");
  CHECK(!digits.out.on_writable);
}

TEST_CASE(
    "server-sent events keep their lines, and idle streams get comments") {
  collected_body body;
  watched_node f;
  f.pool.spawn([&] { return send_events(f, body); });
  whole_node::wait([&] { return f.answered == 1; });
  CHECK(body.text
        == "event: change\ndata: a\ndata: b\ndata: c\ndata: \n\n:\n\n");
}

TEST_CASE("stopping ends open polls and streams") {
  digit_stream digits;
  watched_node f;
  digits.group = f.group;
  f.pool.spawn([&digits] { return digits.run(); });
  for (int n = 0; n < 10; ++n)
    start_poll(f, "absent");
  whole_node::wait([&] { return f.compared >= 10 && digits.out.refused == 1; });
  CHECK(!f.group->wait_empty(milliseconds{0}));
  f.group->stop();
  CHECK(f.group->wait_empty(deadline));
  CHECK(f.unanswered.load() == 10);
  CHECK(f.source.selectors.load() == 1);
}
