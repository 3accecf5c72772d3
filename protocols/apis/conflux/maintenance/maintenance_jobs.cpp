#include "protocols/apis/conflux/maintenance/maintenance_jobs.hpp"

#include <algorithm>
#include <utility>

#include <spdlog/spdlog.h>

#include "actors/core/model/config/managed_write.hpp"
#include "actors/core/model/conflux/domain.hpp"
#include "actors/core/model/conflux/mirror.hpp"
#include "actors/core/model/conflux/rules.hpp"
#include "actors/core/model/federation/tables.hpp"
#include "protocols/frontend/store/node_calls.hpp"
#include "protocols/frontend/store/store.hpp"

namespace muster::conflux {

namespace {

namespace releases = model::releases;
using mirror_domain = model::release_mirror_domain;
using frontend::job_round;
using proposal_list = std::vector<frontend::proposal>;

constexpr std::size_t known_namespaces_max = 10'000;

std::uint64_t now_ms(const api::node& node) {
  return to_unix_ms(node.time().wall());
}

awaitable<result<pb::Found>> read_now(api::node& node, pb::Read what,
                                      consistency how) {
  return read(node, frontend::with_timeout(node), std::move(what), how);
}

frontend::proposal own_change(const api::node& node, pb::Change what) {
  what.set_actor("conflux");
  return frontend::packed(node, releases::home, releases::domain_number, what);
}

awaitable<result<pb::Changed>> change_now(const job_round& round,
                                          pb::Change what) {
  auto one = own_change(round.node(), std::move(what));
  const auto done = co_await round.propose(std::move(one));
  co_return frontend::decode_outcome<pb::Changed>(done);
}

// -- mirrors ------------------------------------------------------------------

awaitable<result<pb::Mirrors>> read_owed(api::node& node, std::string from) {
  pb::MirrorsRead what;
  what.set_from(std::move(from));
  return frontend::store(node, {}, releases::home)
      .read<mirror_domain>(what, frontend::consistency::local);
}

awaitable<result<pb::Mirrors>> read_blocked(api::node& node) {
  pb::MirrorsRead what;
  what.set_blocked(true);
  return frontend::store(node, {}, releases::home)
      .read<mirror_domain>(what, frontend::consistency::local);
}

frontend::proposal command_of(const api::node& node, const pb::Mirror& mirror) {
  const auto key = releases::nacos_key(mirror);
  const auto partition = model::config_partition(
      key.namespace_id(), key.group(), node.facts().partitions);
  return frontend::packed(node, partition, mirror_domain::number, mirror);
}

void note_mirrored(const pb::Mirror& mirror, const std::string& note,
                   pb::Change::Mirrored& done) {
  auto& one = *done.add_releases();
  one.mutable_name()->set_tenant(mirror.tenant());
  one.mutable_name()->set_app(mirror.app());
  one.mutable_name()->set_env(mirror.env());
  one.mutable_name()->set_name(mirror.name());
  one.set_revision(mirror.revision());
  one.set_mirror_note(note);
  // This is the only note that requires a user's decision.
  if (note == releases::name_is_taken && !mirror.is_deleted())
    spdlog::warn("Conflux config {}/{}/{}/{} is not mirrored to Nacos: {}",
                 mirror.tenant(), mirror.app(), mirror.env(), mirror.name(),
                 note);
}

/// Adds finished mirrors to `done`. Returns those that need more gray slots.
awaitable<std::vector<pb::Mirror*>> send(const job_round& round,
                                         std::vector<pb::Mirror*> all,
                                         pb::Change::Mirrored& done) {
  proposal_list commands;
  commands.reserve(all.size());
  for (const auto* mirror : all)
    commands.push_back(command_of(round.node(), *mirror));
  const auto said = co_await round.propose_each(std::move(commands));
  std::vector<pb::Mirror*> again;
  for (std::size_t i = 0; i < all.size(); ++i) {
    if (said[i] && said[i]->code == errc::ok) {
      note_mirrored(*all[i], said[i]->data, done);
    } else if (said[i] && said[i]->code == errc::out_of_range) {
      all[i]->set_gray_places(releases::rules_max);
      again.push_back(all[i]);
    }
  }
  co_return again;
}

/// Nacos serves configs of any namespace, but its console shows listed ones.
awaitable<bool> list_namespaces(const job_round& round, const pb::Mirrors& owed,
                                std::set<std::string>& known) {
  if (known.size() > known_namespaces_max)
    known.clear();
  proposal_list commands;
  for (const auto& mirror : owed.mirrors()) {
    // An operator may remove the namespace once its configs are gone.
    if (mirror.is_deleted())
      known.erase(mirror.tenant());
    if (mirror.is_deleted() || known.contains(mirror.tenant())
        || model::why_unnameable(releases::nacos_key(mirror)))
      continue;
    known.insert(mirror.tenant());
    auto command = std::make_shared<muster::pb::Command>();
    command->set_time_ms(now_ms(round.node()));
    command->mutable_namespace_put()->set_id(mirror.tenant());
    command->mutable_namespace_put()->set_name(mirror.tenant());
    command->mutable_namespace_put()->set_description("A tenant of Conflux");
    commands.push_back({releases::home, std::move(command)});
  }
  const auto said = co_await round.propose_each(std::move(commands));
  if (std::ranges::all_of(said, &result<model::outcome>::has_value))
    co_return true;
  known.clear();
  co_return false;
}

/// A name also seems taken if the namespace's home has moved since the page was
/// read. Such a release stays pending.
awaitable<bool> drop_blocked(api::node& node, pb::Change::Mirrored& done) {
  auto& all = *done.mutable_releases();
  if (std::ranges::count(all, releases::name_is_taken,
                         &pb::Release::mirror_note)
      == 0)
    co_return true;
  const auto found = co_await read_blocked(node);
  if (!found)
    co_return false;
  const auto is_blocked = [&found](const pb::Release& one) {
    return std::ranges::count(found->blocked(), one.name().tenant(),
                              &pb::Mirrors::Blocked::tenant)
           != 0;
  };
  all.erase(std::remove_if(all.begin(), all.end(), is_blocked), all.end());
  co_return true;
}

/// The other home may change any copy, so all are written again afterwards.
awaitable<bool> make_all_pending(const job_round& round, std::string tenant) {
  pb::Read what;
  what.mutable_configs_below()->set_tenant(std::move(tenant));
  do {
    const auto page = co_await read_now(round.node(), what, consistency::local);
    if (!page)
      co_return false;
    proposal_list commands;
    for (const auto& config : page->configs()) {
      pb::Change again;
      again.set_mirror_again(config.id());
      commands.push_back(own_change(round.node(), std::move(again)));
    }
    const auto said = co_await round.propose_each(std::move(commands));
    if (!std::ranges::all_of(said, &result<model::outcome>::has_value))
      co_return false;
    what.set_from(page->next());
  } while (!what.from().empty());
  co_return true;
}

awaitable<bool> mirror_page(const job_round& round, pb::Mirrors& owed) {
  if (!frontend::is_upgrade_complete(round.node(), model::takeover_command_set))
    for (auto& mirror : *owed.mutable_mirrors())
      mirror.clear_takes_over();
  pb::Change done;
  auto& list = *done.mutable_mirrored();
  std::vector<pb::Mirror*> left(owed.mutable_mirrors()->pointer_begin(),
                                owed.mutable_mirrors()->pointer_end());
  left = co_await send(round, std::move(left), list);
  co_await send(round, std::move(left), list);
  if (!co_await drop_blocked(round.node(), list))
    co_return false;
  const bool is_all = list.releases_size() == owed.mirrors_size();
  if (list.releases().empty())
    co_return is_all;
  const auto noted = co_await change_now(round, std::move(done));
  co_return is_all&& noted.has_value();
}

// -- maintenance -------------------------------------------------------------

proposal_list maintenance_due(const api::node& node, const pb::Found& owed) {
  proposal_list out;
  pb::Change what;
  const auto add = [&] { out.push_back(own_change(node, what)); };
  for (const auto& proposal : owed.proposals()) {
    what.mutable_decide()->set_proposal(proposal.id());
    what.mutable_decide()->set_to(pb::Proposal::EXECUTED);
    add();
  }
  for (const auto& config : owed.configs())
    if (config.promote_at_ms() <= now_ms(node)) {
      what.set_promote(config.id());
      add();
    }
  return out;
}

// -- collection ---------------------------------------------------------------

/// A config that was deleted in the meantime is not an error.
result<void> unless_gone(const error& why) {
  return why.code == errc::not_found ? result<void>{} : std::unexpected(why);
}

awaitable<result<void>> collect_in(const job_round& round,
                                   const pb::Config& config,
                                   pb::Collected& sum) {
  pb::Change what;
  // The conflicting config may have been deleted since.
  if (config.mirror_note() == releases::name_is_taken) {
    what.set_mirror_again(config.id());
    if (const auto done = co_await change_now(round, what); !done)
      co_return unless_gone(done.error());
  }
  what.set_prune(config.id());
  for (bool is_more =
           config.versions() > 1 && !config.retention().rules().empty();
       is_more;) {
    const auto done = co_await change_now(round, what);
    if (!done)
      co_return unless_gone(done.error());
    sum.set_versions(sum.versions() + done->pruned().versions());
    sum.set_bytes(sum.bytes() + done->pruned().bytes());
    is_more = done->pruned().versions() == model::releases_domain::rows_max;
  }
  co_return result<void>{};
}

awaitable<result<void>> collect_all(const job_round& round,
                                    pb::Collected& sum) {
  pb::Read what;
  what.mutable_configs_below();
  do {
    const auto page =
        co_await read_now(round.node(), what, consistency::linearizable);
    MUSTER_CO_TRY(page);
    for (const auto& config : page->configs()) {
      if (round.is_superseded())
        co_return fail(errc::cancelled, "the node was stopped");
      MUSTER_CO_TRY(co_await collect_in(round, config, sum));
    }
    what.set_from(page->next());
  } while (!what.from().empty());
  co_return result<void>{};
}

awaitable<bool> collect(const job_round& round) {
  const auto& node = round.node();
  pb::Change report;
  auto& sum = *report.mutable_collected();
  sum.set_time_ms(now_ms(node));
  const auto began = node.time().steady();
  if (const auto done = co_await collect_all(round, sum); !done)
    sum.set_failure(done.error().message);
  sum.set_duration_ms(static_cast<std::uint64_t>((node.time().steady() - began)
                                                 / milliseconds{1}));
  if (sum.versions() > 0)
    spdlog::info("Conflux: deleted {} old versions ({} bytes)", sum.versions(),
                 sum.bytes());
  const auto noted = co_await change_now(round, std::move(report));
  co_return noted.has_value();
}

} // namespace

maintenance_jobs::maintenance_jobs(frontend::job_context context,
                                   milliseconds collect_every)
    : node_(context.node),
      collect_every_ms_(static_cast<std::uint64_t>(collect_every.count())),
      started_ms_(now_ms(node_)),
      mirrors_(context,
               {.name = "conflux-nacos-mirror",
                .scope = jobs::scope::leader,
                .tables = {releases::release_table, releases::maintenance_table,
                           model::federated::home_table_id},
                // A round has to skip the deleted rows of earlier ones until
                // the storage compacts them, so a burst shares few rounds.
                .timing = {.spacing = milliseconds{50}}}),
      maintenance_(context, {.name = "conflux-rollouts",
                             .scope = jobs::scope::leader,
                             .tables = {releases::maintenance_table}}),
      // This runs on every node, because any node collects on request.
      collection_(context, {.name = "conflux-collection"}) {}

void maintenance_jobs::start() {
  const auto self = shared_from_this();
  mirrors_.start([self](job_round& round) { return self->mirror(round); });
  maintenance_.start(
      [self](job_round& round) { return self->run_maintenance(round); });
  collection_.start(
      [self](job_round& round) { return self->collect_if_due(round); });
}

void maintenance_jobs::stop() {
  for (auto* job : {&mirrors_, &maintenance_, &collection_})
    job->stop();
}

void maintenance_jobs::collect_soon() {
  ++collections_asked_;
  collection_.wake();
}

bool maintenance_jobs::is_collecting() const {
  return collections_served_ < collections_asked_ || is_collecting_;
}

std::uint64_t
maintenance_jobs::next_collection_ms(std::uint64_t last_ms) const {
  if (collect_every_ms_ == 0)
    return 0;
  return (last_ms == 0 ? started_ms_ : last_ms) + collect_every_ms_;
}

void maintenance_jobs::add_warnings(std::vector<common::warning>& to) const {
  if (mirrors_.leads())
    for (auto& one : warnings_.load())
      to.push_back(std::move(one));
}

awaitable<bool> maintenance_jobs::note_blocked_tenants(const job_round& round) {
  const auto found = co_await read_blocked(node_);
  if (!found)
    co_return false;
  std::vector<common::warning> warnings;
  std::map<std::string, std::uint64_t> pending;
  bool is_all = true;
  for (const auto& one : found->blocked()) {
    if (one.home().empty())
      continue;
    warnings.push_back(
        {"conflux_copy_blocked",
         "Conflux's releases do not reach Nacos clients, because the namespace "
             + one.tenant() + " has its home in " + one.home()
             + ". Run `musterctl federation promote " + one.tenant() + '`'});
    bool is_pending = made_pending_[one.tenant()] == one.revision();
    if (!is_pending)
      is_pending = co_await make_all_pending(round, one.tenant());
    if (is_pending)
      pending.emplace(one.tenant(), one.revision());
    else
      is_all = false;
  }
  made_pending_ = std::move(pending);
  warnings_.store(std::move(warnings));
  co_return is_all;
}

/// A failed mirror stays pending and does not delay the following pages.
awaitable<bool> maintenance_jobs::mirror(job_round& round) {
  bool is_all = co_await note_blocked_tenants(round);
  std::string from;
  do {
    auto owed = co_await read_owed(node_, std::move(from));
    if (!owed)
      co_return false;
    if (!co_await list_namespaces(round, *owed, known_namespaces_))
      co_return false;
    if (!co_await mirror_page(round, *owed))
      is_all = false;
    from = owed->next();
  } while (!from.empty() && !round.is_superseded());
  co_return is_all&& from.empty();
}

/// Each completed task changes the task table, which triggers the next one.
awaitable<bool> maintenance_jobs::run_maintenance(job_round& round) {
  pb::Read what;
  what.set_chores(true);
  const auto owed =
      co_await read_now(node_, std::move(what), consistency::local);
  if (!owed)
    co_return false;
  auto due = maintenance_due(node_, *owed);
  if (due.empty() && !owed->configs().empty())
    round.wake_at(owed->configs(0).promote_at_ms());
  const auto said = co_await round.propose_each(std::move(due));
  co_return std::ranges::all_of(said, [](const result<model::outcome>& one) {
    return one && one->code == errc::ok;
  });
}

awaitable<bool> maintenance_jobs::collect_if_due(job_round& round) {
  const std::uint64_t asked = collections_asked_;
  if (asked == collections_served_) {
    if (round.term() == 0 || collect_every_ms_ == 0)
      co_return true;
    pb::Read what;
    what.set_collected(true);
    const auto last =
        co_await read_now(node_, std::move(what), consistency::linearizable);
    if (!last)
      co_return false;
    const auto due_ms = next_collection_ms(last->collected().time_ms());
    if (due_ms > now_ms(node_)) {
      round.wake_at(due_ms);
      co_return true;
    }
  }
  if (collect_every_ms_ != 0)
    round.wake_at(next_collection_ms(now_ms(node_)));
  is_collecting_ = true;
  const bool is_noted = co_await collect(round);
  is_collecting_ = false;
  if (is_noted)
    collections_served_ = asked;
  // A scheduled collection is retried at its next scheduled time.
  co_return is_noted || asked == collections_served_;
}

} // namespace muster::conflux
