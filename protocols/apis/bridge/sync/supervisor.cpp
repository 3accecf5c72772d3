#include "protocols/apis/bridge/sync/supervisor.hpp"

#include <algorithm>
#include <utility>

#include <boost/asio/post.hpp>

#include "actors/core/base/split.hpp"
#include "actors/core/model/bridge/domain.hpp"
#include "protocols/apis/bridge/sync/import_store.hpp"
#include "protocols/apis/bridge/sync/running_bridge.hpp"
#include "protocols/base/async/io_pool.hpp"
#include "protocols/frontend/store/questions.hpp"

namespace muster::bridge {

supervisor::supervisor(node_context context)
    : context_(std::move(context)),
      refreshing_(context_.jobs, {.name = "bridges",
                                  .tables = {model::bridge_domain::bridges}}),
      erasing_(context_.jobs, {.name = "bridges-erase",
                               .scope = jobs::scope::leader,
                               .tables = {model::bridge_domain::bridges}}),
      checking_(context_.jobs, {.name = "bridges-members",
                                .timing = {.spacing = milliseconds{5'000}}}),
      summaries_(std::make_shared<const std::vector<summary>>()),
      unready_members_(std::make_shared<const std::vector<std::string>>()) {}

void supervisor::start() {
  const auto self = shared_from_this();
  refreshing_.start([self](auto& round) { return self->refresh(round); },
                    context_.thread);
  checking_.start([self](auto& round) { return self->check_members(round); },
                  context_.thread);
  erasing_.start([self](auto& round) { return self->erase_detached(round); },
                 context_.thread);
}

void supervisor::stop() {
  stopping_.request_stop();
  refreshing_.stop();
  erasing_.stop();
  checking_.stop();
  boost::asio::post(context_.jobs.pool.io(context_.thread),
                    [self = shared_from_this()] {
                      self->follow_records({});
                      self->presence_.reset();
                    });
  context_.watchers->wait_empty(milliseconds{2'000});
}

void supervisor::follow_records(const wire::Found& stored) {
  std::erase_if(bridges_, [&stored](const auto& entry) {
    if (std::ranges::count(stored.bridges(), entry.first, &wire::Bridge::id)
        != 0)
      return false;
    entry.second.current->stop();
    return true;
  });
  for (const auto& bridge : stored.bridges()) {
    auto& known = bridges_[bridge.id()];
    if (known.current && known.current->update(bridge, term_))
      continue;
    if (known.current)
      known.current->stop();
    known.previous = std::exchange(
        known.current,
        std::make_shared<running_bridge>(
            bridge_state{context_, bridge, known.counters}, term_));
    known.current->start();
  }
}

boost::asio::awaitable<bool> supervisor::refresh(frontend::job_round& round) {
  if (round.rows_changed()) {
    const records stored(round);
    const wire::Read all;
    const auto found = co_await stored.read(all, 0, consistency::local);
    if (!found || stopping_.stop_requested())
      co_return false;
    if (!presence_)
      presence_.emplace(context_.watchers);
    term_ = round.term();
    follow_records(*found);
    checking_.wake();
  }
  std::vector<summary> summaries;
  if (term_ != 0)
    for (const auto& [id, bridge] : bridges_)
      summaries.push_back({bridge.current->describe({}), bridge.counters});
  if (!summaries.empty())
    round.wake_after(milliseconds{1'000});
  summaries_ =
      std::make_shared<const std::vector<summary>>(std::move(summaries));
  co_return true;
}

boost::asio::awaitable<bool>
supervisor::erase_detached(frontend::job_round& round) {
  const records stored(round);
  const wire::Read all;
  const auto found = co_await stored.read(all, 0, consistency::local);
  if (!found)
    co_return false;
  for (const auto& bridge : found->bridges()) {
    if (bridge.phase() != wire::Bridge::DETACHED)
      continue;
    // A round that is still in progress could store a copy afterwards.
    if (const auto known = bridges_.find(bridge.id());
        known == bridges_.end() || !known->second.current->is_detached()
        || !known->second.previous.expired()) {
      round.wake_after(milliseconds{100});
      continue;
    }
    const import_store imports(context_, bridge);
    auto done = co_await imports.erase(stored);
    if (done)
      done = co_await stored.erase(bridge);
    if (!done)
      co_return false;
  }
  co_return true;
}

boost::asio::awaitable<bool>
supervisor::check_members(frontend::job_round& round) {
  std::vector<std::string> silent;
  if (!bridges_.empty() && !round.node().facts().standalone) {
    const auto meta = frontend::with_timeout(round.node());
    const auto question = common::question_about(presence_topic);
    const auto responses =
        co_await common::ask_members(round.node(), meta, question);
    if (!responses)
      co_return false;
    silent = responses->silent;
    round.wake_after(milliseconds{5'000});
  }
  // A member that is silent once may be restarting.
  const auto earlier = std::exchange(silent_members_, silent);
  std::erase_if(silent, [&earlier](const auto& member) {
    return std::ranges::count(earlier, member) == 0;
  });
  unready_members_ =
      std::make_shared<const std::vector<std::string>>(std::move(silent));
  co_return true;
}

void supervisor::describe(std::string filter, responder done) {
  const auto self = shared_from_this();
  boost::asio::post(
      context_.jobs.pool.io(context_.thread),
      [self, text = std::move(filter), respond = std::move(done)] {
        if (self->term_ == 0 || self->stopping_.stop_requested())
          return respond(std::string());
        wire::Status status;
        for (const auto& [id, bridge] : self->bridges_)
          *status.add_bridges() = bridge.current->describe(text);
        respond(status.SerializeAsString());
      });
}

void supervisor::confirm(std::string request, responder done) {
  const auto self = shared_from_this();
  boost::asio::post(
      context_.jobs.pool.io(context_.thread),
      [self, text = std::move(request), respond = std::move(done)] {
        std::string_view subject = text;
        const auto found =
            self->bridges_.find(std::string(take_until(subject, '/')));
        if (self->term_ == 0 || found == self->bridges_.end())
          return respond(std::string());
        respond(found->second.current->confirm(subject).SerializeAsString());
      });
}

} // namespace muster::bridge
