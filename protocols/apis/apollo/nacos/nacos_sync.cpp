#include "protocols/apis/apollo/nacos/nacos_sync.hpp"

#include <algorithm>
#include <set>
#include <utility>

#include <spdlog/spdlog.h>

#include "actors/api/handle_cell.hpp"
#include "actors/core/model/config/managed_write.hpp"
#include "actors/core/model/federation/tables.hpp"
#include "protocols/apis/apollo/nacos/follower.hpp"
#include "protocols/frontend/store/node_calls.hpp"

namespace muster::apollo {

namespace {

using links_domain = model::apollo_nacos_domain;

constexpr std::size_t space_bytes_max = 64;

result<nx::Rules> rules_of(const api_context& shared,
                           const std::string& space) {
  nx::Rules rules;
  if (space.empty())
    return rules;
  access::caller anonymous;
  anonymous.who = shared.auth.nobody;
  bool is_public = false;
  for (const auto& env : shared.envs) {
    auto name = rules.targets().empty()
                    ? space
                    : space + "-" + model::apollo::lower(env);
    if (!model::apollo::is_name(name) || name.contains('.')
        || name.size() > space_bytes_max)
      return fail(errc::invalid_argument,
                  "apollo.mirror-namespace: \"" + name
                      + "\" is not a valid Nacos namespace ID; use at most 64 "
                        "letters, digits, - and _");
    is_public |= anonymous.may(access::action::read, name + ":*:config/*");
    auto& target = *rules.add_targets();
    target.set_env(env);
    target.set_space(std::move(name));
  }
  // Each of the three switches guards a way to read configs, unless
  // auth.anonymous.read opens a whole mirror namespace.
  rules.set_shows_guarded(shared.auth.open && shared.auth.admin
                          && shared.auth.console && !is_public);
  return rules;
}

/// Nacos also serves configs of namespaces that are not in its list.
awaitable<result<bool>> has_configs(api::node& node, std::string space) {
  const auto meta = frontend::with_timeout(node);
  const common::call_scope by{node, meta};
  muster::pb::Query what;
  what.set_config_counts(true);
  const auto all = co_await common::ask_partitions(by, std::move(what));
  MUSTER_CO_TRY(all);
  for (const auto& answer : *all)
    for (const auto& row : answer.what->config_counts().rows())
      if (row.space() == space)
        co_return true;
  co_return false;
}

void warn_of(const nx::Shown& shown, const char* why) {
  const auto& config = shown.config();
  if (!shown.content().empty())
    spdlog::warn(
        "cannot copy an Apollo release to the Nacos config {}/{}/{}: {}",
        config.namespace_id(), config.group(), config.data_id(), why);
}

std::vector<common::warning> warnings_of(const nx::Owed& owed) {
  std::vector<common::warning> out;
  for (const auto& one : owed.blocked()) {
    const auto cause = one.home().empty()
                           ? " already existed. Set"
                           : " has its home in " + one.home()
                                 + ". Run `musterctl federation promote "
                                 + one.space() + "`, or set";
    out.push_back({"apollo_copy_blocked",
                   "Apollo's releases do not reach Nacos clients, because the "
                   "namespace "
                       + one.space() + cause
                       + " apollo.mirror-namespace to an unused name"});
  }
  return out;
}

/// Sends the proposals concurrently. `owed` must outlive the coroutine.
awaitable<bool> show_all(const frontend::job_round& round,
                         const nx::Owed& owed) {
  const auto& node = round.node();
  std::vector<const nx::Shown*> sent;
  std::vector<frontend::proposal> commands;
  for (const auto& shown : owed.configs())
    if (const auto* why =
            model::why_unnameable(model::apollo::nacos_key(shown.config()))) {
      warn_of(shown, why);
    } else {
      sent.push_back(&shown);
      nx::Change what;
      *what.mutable_show() = shown;
      commands.push_back(frontend::packed(node,
                                          partition_of(node, shown.config()),
                                          links_domain::number, what));
    }
  const auto said = co_await round.propose_each(std::move(commands));
  bool is_all = true;
  for (std::size_t i = 0; i < said.size(); ++i)
    if (!said[i] || said[i]->code != errc::ok)
      is_all = false;
    else if (const auto done = parsed<nx::Changed>(said[i]->data);
             done && done->is_taken())
      warn_of(*sent[i], "a Nacos config with this name already exists");
  co_return is_all;
}

} // namespace

/// Runs the mirror on one thread of the pool, and owns the link follower.
class nacos_sync : public std::enable_shared_from_this<nacos_sync> {
public:
  nacos_sync(frontend::job_context context, nx::Rules rules)
      : node_(context.node), rules_(std::move(rules)),
        job_(context, {.name = "apollo-nacos-mirror",
                       .scope = jobs::scope::leader,
                       .tables = {model::apollo::notice_table,
                                  links_domain::progress_table,
                                  model::federated::home_table_id}}),
        links_(std::make_shared<follower>(context)) {}

  void start() {
    job_.start([self = shared_from_this()](frontend::job_round& round) {
      return self->mirror(round);
    });
    links_->start();
  }

  void stop() {
    job_.stop();
    links_->stop();
  }

  void add_warnings(std::vector<common::warning>& to) const {
    if (job_.leads())
      for (auto& one : warnings_.load())
        to.push_back(std::move(one));
  }

private:
  /// Runs one step. Each completed step changes the progress row, which
  /// triggers the next one.
  awaitable<bool> mirror(const frontend::job_round& round) {
    nx::Read what;
    *what.mutable_owed() = rules_;
    what.mutable_owed()->set_takes_over(
        frontend::is_upgrade_complete(node_, model::takeover_command_set));
    const auto found = co_await read_nacos(node_, std::move(what));
    if (!found)
      co_return false;
    const auto& owed = found->owed();
    nx::Change next;
    if (owed.has_other_rules()) {
      *next.mutable_adopt() = owed.rules();
    } else {
      warnings_.store(warnings_of(owed));
      for (const auto& space : owed.taken())
        warn_of_taken(space);
      for (const auto& space : owed.wanted())
        if (!co_await claim(round, space,
                            std::ranges::count(owed.inherited(), space) != 0))
          co_return false;
      if (!owed.has_then())
        co_return true;
      if (!co_await show_all(round, owed))
        co_return false;
      *next.mutable_passed() = owed.then();
    }
    const auto done = co_await change_nacos(round, std::move(next));
    co_return done.has_value();
  }

  /// A new claim resets the cursor, so rows that this page skipped come later.
  awaitable<bool> claim(const frontend::job_round& round, std::string space,
                        bool takes_over) {
    const auto is_used = co_await has_configs(node_, space);
    if (!is_used)
      co_return false;
    nx::Change what;
    what.mutable_claim()->set_space(space);
    what.mutable_claim()->set_has_configs(*is_used);
    what.mutable_claim()->set_takes_over(takes_over);
    const auto done = co_await change_nacos(round, std::move(what));
    if (done && done->is_taken())
      warn_of_taken(space);
    co_return done.has_value();
  }

  void warn_of_taken(const std::string& space) {
    if (warned_.insert(space).second)
      spdlog::warn(
          "cannot copy Apollo releases to the Nacos namespace {}, which "
          "already existed; set apollo.mirror-namespace to an unused name",
          space);
  }

  api::node& node_;
  const nx::Rules rules_;
  frontend::job job_;
  const std::shared_ptr<follower> links_;
  std::set<std::string> warned_;
  api::handle_cell<std::vector<common::warning>> warnings_;
};

result<std::shared_ptr<nacos_sync>>
start_nacos_sync(frontend::job_context context, const api_context& shared,
                 const std::string& mirror_space,
                 common::metrics_registry& metrics) {
  auto rules = rules_of(shared, mirror_space);
  MUSTER_TRY(rules);
  auto out = std::make_shared<nacos_sync>(context, std::move(*rules));
  out->start();
  metrics.add_warnings(
      [weak = std::weak_ptr(out)](std::vector<common::warning>& to) {
        if (const auto alive = weak.lock())
          alive->add_warnings(to);
      });
  return out;
}

void stop_nacos_sync(nacos_sync& which) {
  which.stop();
}

} // namespace muster::apollo
