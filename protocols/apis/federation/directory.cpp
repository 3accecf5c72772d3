#include "protocols/apis/federation/directory.hpp"

#include <algorithm>
#include <utility>

#include <boost/asio/post.hpp>

#include "actors/core/model/federation/tables.hpp"
#include "protocols/apis/federation/follow/follower.hpp"
#include "protocols/base/async/io_pool.hpp"

namespace muster::federation {

namespace tables = model::federated;

directory::directory(site_ptr here)
    : here_(std::move(here)),
      refreshing_(here_->jobs,
                  {.name = "federation-links",
                   .tables = {tables::site_table_id, tables::link_table_id,
                              tables::home_table_id},
                   .state = api::runs_while::open}),
      marking_(here_->jobs,
               {.name = "federation-homes",
                .scope = jobs::scope::leader,
                .tables = {tables::home_table_id, tables::conflict_table_id},
                .timing = {.spacing = milliseconds{100}}}),
      // The followers also run while the links are suspended, to mark copies as
      // stale and to remove links. `call` keeps them from connecting.
      identifying_(here_->jobs,
                   {.name = "federation-identity",
                    .scope = jobs::scope::leader,
                    .tables = {tables::site_table_id},
                    .integration = jobs::integration::federation}) {}

void directory::start() {
  const auto self = shared_from_this();
  refreshing_.start([self](auto& round) { return self->refresh(round); },
                    here_->thread);
  marking_.start([self](auto& round) { return self->mark_homes(round); },
                 here_->thread);
  identifying_.start(
      [self](auto& round) { return self->create_identity(round); },
      here_->thread);
}

void directory::stop() {
  here_->stopping.request_stop();
  refreshing_.stop();
  marking_.stop();
  identifying_.stop();
  boost::asio::post(here_->jobs.pool.io(here_->thread),
                    [self = shared_from_this()] {
                      self->followers_.clear();
                      if (self->exporter_)
                        self->exporter_->wake_streams();
                      self->exporter_.reset();
                      self->catalogs_.reset();
                      self->presence_.reset();
                    });
  here_->watchers->wait_empty(milliseconds{1'000});
}

std::shared_ptr<exporter> directory::exports() {
  if (here_->stopping.stop_requested())
    return nullptr;
  if (!exporter_)
    exporter_ = std::make_shared<exporter>(*here_);
  return exporter_;
}

void directory::start_followers(const wire::State& state) {
  std::erase_if(followers_, [&state](const auto& each) {
    return std::ranges::count(state.links(), each.first, &wire::Link::name)
           == 0;
  });
  for (const auto& link : state.links()) {
    auto& job = followers_[link.name()];
    if (job)
      continue;
    job = std::make_unique<frontend::job>(
        here_->jobs, api::job_spec{.name = "federation-follow-" + link.name(),
                                   .scope = jobs::scope::leader});
    job->start([one = std::make_shared<follower>(here_, link.name())](
                   auto& round) { return one->run(round); },
               here_->thread);
  }
}

boost::asio::awaitable<bool> directory::refresh(frontend::job_round& round) {
  if (round.rows_changed()) {
    const records stored(round);
    auto read = co_await stored.state(consistency::local);
    if (!read)
      co_return false;
    here_->state = std::make_shared<const wire::State>(std::move(*read));
  }
  if (here_->stopping.stop_requested())
    co_return true;
  if (!presence_)
    presence_.emplace(here_->watchers);
  const auto state = here_->state.load();
  if (round.term() == 0)
    here_->conflicts = 0;
  start_followers(*state);
  if (exporter_ && round.rows_changed())
    exporter_->wake_streams();
  if (!here_->datacenters->serve) // nobody would read the catalogs
    co_return true;
  if (!catalogs_)
    catalogs_ = std::make_shared<remote_catalogs>(
        *here_, [this] { refreshing_.wake(); });
  // The lag of a link that is down grows without any change.
  if (!state->links().empty())
    round.wake_after(milliseconds{1'000});
  const auto catalogs = catalogs_;
  const auto done = co_await catalogs->refresh(*state);
  co_return done.has_value();
}

boost::asio::awaitable<bool> directory::mark_homes(frontend::job_round& round) {
  constexpr std::size_t counted_max = 1'000;
  const records stored(round);
  const auto state = co_await stored.state(consistency::local);
  if (!state)
    co_return false;
  std::vector<wire::Home> due;
  // A restored config partition may be older than partition 0.
  for (const auto& home : state->homes())
    if (round.is_first() || !home.is_marked())
      due.push_back(home);
  if (!co_await stored.mark(due))
    co_return false;
  if (!state->has_site())
    co_return true;
  round.wake_after(milliseconds{5'000});
  const std::string everywhere;
  const auto found = co_await stored.conflicts(everywhere, counted_max);
  if (found && !round.is_superseded())
    here_->conflicts = found->size();
  co_return found.has_value();
}

/// An upgrade of the last member changes no table, so this polls until then.
boost::asio::awaitable<bool>
directory::create_identity(frontend::job_round& round) {
  const records stored(round);
  const auto state = co_await stored.identified_state();
  if (state && state->has_site() && state->identity() == 0)
    round.wake_after(milliseconds{1'000});
  co_return state.has_value();
}

} // namespace muster::federation
