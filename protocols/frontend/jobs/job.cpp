#include "protocols/frontend/jobs/job.hpp"

#include <algorithm>
#include <exception>
#include <future>
#include <string>
#include <thread>
#include <utility>

#include <boost/asio/executor_work_guard.hpp>
#include <boost/asio/io_context.hpp>
#include <boost/asio/post.hpp>
#include <spdlog/spdlog.h>

#include "actors/api/fenced_proposal.hpp"
#include "actors/api/node.hpp"
#include "actors/core/model/packed.hpp"
#include "protocols/base/async/ask_each.hpp"
#include "protocols/base/async/io_pool.hpp"
#include "protocols/frontend/store/validation.hpp"

namespace muster::frontend {

namespace {

namespace asio = boost::asio;

constexpr milliseconds job_proposal_timeout{5'000};
/// Limits how late a round is after the time of day has jumped forward.
constexpr std::uint64_t wall_wait_max_ms = 60'000;

asio::awaitable<std::vector<result<model::outcome>>>
send_in_round(const job_round& round, api::job_host& host,
              std::optional<partition_id> fenced, std::vector<proposal> all) {
  auto& node = round.node();
  std::vector<result<model::outcome>> out(
      all.size(), fail(errc::unavailable, "the job no longer runs here"));
  if (round.is_superseded())
    co_return out;
  std::vector<std::size_t> own, others;
  std::vector<api::fenced_replica_actor> own_replicas;
  std::vector<api::replica_actor> other_replicas;
  for (std::size_t i = 0; i < all.size(); ++i) {
    if (all[i].partition == fenced) {
      own.push_back(i);
      own_replicas.push_back(host.replica(all[i].partition).actor);
    } else {
      others.push_back(i);
      other_replicas.push_back(node.replica(all[i].partition));
    }
  }
  const auto meta = [&node] {
    return api::request_meta{{}, node.time().steady() + job_proposal_timeout};
  };
  const auto in_term = [&](std::size_t i) {
    return api::propose_in_term{meta(), all[own[i]].command, round.term()};
  };
  auto outcomes = co_await common::ask_each(std::move(own_replicas), in_term);
  for (std::size_t i = 0; i < own.size(); ++i)
    out[own[i]] = std::move(outcomes[i]);
  if (round.is_superseded())
    co_return out;
  const auto plain = [&](std::size_t i) {
    return api::propose{meta(), all[others[i]].command};
  };
  outcomes = co_await common::ask_each(std::move(other_replicas), plain);
  for (std::size_t i = 0; i < others.size(); ++i)
    out[others[i]] = std::move(outcomes[i]);
  co_return out;
}

} // namespace

proposal packed(const api::node& node, partition_id partition,
                std::uint32_t domain,
                const google::protobuf::MessageLite& body) {
  auto command = std::make_shared<pb::Command>();
  command->set_time_ms(to_unix_ms(node.time().wall()));
  model::pack(domain, body, *command);
  return {partition, std::move(command)};
}

job_round::job_round(job_context context, std::optional<partition_id> fenced,
                     jobs::round_input input, std::stop_token stop)
    : context_(context), fenced_(fenced), input_(input),
      stop_(std::move(stop)) {}

void job_round::wake_after(milliseconds delay) {
  const auto at = node().time().steady() + delay;
  wake_time_ = std::min(wake_time_.value_or(at), at);
}

void job_round::wake_at(std::uint64_t unix_ms) {
  const auto now = to_unix_ms(node().time().wall());
  wake_after(
      milliseconds(std::clamp(unix_ms, now, now + wall_wait_max_ms) - now));
}

asio::awaitable<std::vector<result<model::outcome>>>
job_round::propose_each(std::vector<proposal> all) const {
  const proposal_sender send = [this](std::vector<proposal> some) {
    return send_in_round(*this, context_.host, fenced_, std::move(some));
  };
  auto outcomes = co_await send(all);
  co_await validate_and_repeat(send, all, outcomes);
  co_return outcomes;
}

asio::awaitable<result<model::outcome>>
job_round::propose(proposal target) const {
  std::vector<proposal> all;
  all.push_back(std::move(target));
  auto outcomes = co_await propose_each(std::move(all));
  auto& only = outcomes.front();
  if (only && only->code != errc::ok)
    co_return std::unexpected(only->to_error());
  co_return std::move(only);
}

/// What a round needs of its job, which may be destroyed before the round ends.
struct job::runner {
  runner(job_context on, api::job_spec spec) : context(on), name(spec.name) {
    if (spec.scope == jobs::scope::leader)
      fenced = spec.partition;
    control = context.host.add(std::move(spec));
  }

  static asio::awaitable<void> run(std::shared_ptr<const runner> self,
                                   std::shared_ptr<const async_work> work,
                                   job_round round) {
    bool succeeded = false;
    try {
      if (!round.is_superseded())
        succeeded = co_await (*work)(round);
    } catch (const std::exception& thrown) {
      self->log(thrown);
    }
    self->control->finish({succeeded, round.wake_time()});
  }

  void run_blocking(const blocking_work& work, job_round round) const {
    bool succeeded = false;
    try {
      succeeded = !round.is_superseded() && work(round);
    } catch (const std::exception& thrown) {
      log(thrown);
    }
    control->finish({succeeded, round.wake_time()});
  }

  void log(const std::exception& thrown) const {
    spdlog::error("job {} failed and will be retried: {}", name, thrown.what());
  }

  job_context context;
  std::string name;
  std::optional<partition_id> fenced;
  std::shared_ptr<api::job_control> control;
};

struct job::worker_thread {
  std::shared_ptr<asio::io_context> queue =
      std::make_shared<asio::io_context>(1);
  asio::executor_work_guard<asio::io_context::executor_type> keep_running{
      queue->get_executor()};
  std::future<void> ended;
  std::thread thread;
};

job::job(job_context context, api::job_spec spec)
    : runner_(std::make_shared<const runner>(context, std::move(spec))),
      control_(runner_->control) {}

job::~job() {
  stop();
}

void job::start(async_work work) {
  start(std::move(work), runner_->context.pool.next());
}

void job::start(async_work work, std::size_t thread) {
  control_->start([self = runner_, thread,
                   shared = std::make_shared<const async_work>(std::move(
                       work))](jobs::round_input input, std::stop_token token) {
    const job_round round(self->context, self->fenced, input, std::move(token));
    self->context.pool.spawn(thread, [self, shared, round] {
      return runner::run(self, shared, round);
    });
  });
}

void job::start_blocking(blocking_work work) {
  auto worker = std::make_unique<worker_thread>();
  auto owned = std::make_unique<const blocking_work>(std::move(work));
  const auto* const function = owned.get();
  std::promise<void> ended;
  worker->ended = ended.get_future();
  // The thread destroys the function, because closing a library can block too.
  worker->thread = std::thread([queue = worker->queue, kept = std::move(owned),
                                done = std::move(ended)]() mutable {
    queue->run();
    kept.reset();
    done.set_value();
  });
  thread_ = std::move(worker);
  control_->start([self = runner_, queue = thread_->queue,
                   function](jobs::round_input input, std::stop_token token) {
    const job_round round(self->context, self->fenced, input, std::move(token));
    asio::post(*queue, [self, function, round] {
      self->run_blocking(*function, round);
    });
  });
}

void job::stop() {
  control_->stop();
  if (const auto worker = std::move(thread_)) {
    worker->keep_running.reset();
    worker->thread.join();
  }
}

bool job::stop_within(milliseconds timeout) {
  control_->stop();
  const auto worker = std::move(thread_);
  if (!worker)
    return control_->wait_idle(timeout);
  worker->keep_running.reset();
  const bool has_ended =
      worker->ended.wait_for(timeout) == std::future_status::ready;
  if (has_ended)
    worker->thread.join();
  else
    worker->thread.detach();
  return has_ended;
}

} // namespace muster::frontend
