#include "protocols/apollo/nacos/keeper.hpp"

#include <algorithm>
#include <set>
#include <utility>

#include <spdlog/spdlog.h>

#include "actors/core/model/config/managed_write.hpp"
#include "protocols/apollo/nacos/follower.hpp"
#include "protocols/common/calls/ask_each.hpp"
#include "protocols/common/calls/node_calls.hpp"

namespace muster::apollo {

namespace {

using links_domain = model::apollo_nacos_domain;

constexpr std::size_t space_bytes_max = 64;

result<nx::Rules> rules_of(const door& shared, const std::string& space) {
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
  const auto meta = soon(node);
  const common::asker by{node, meta};
  muster::pb::Query what;
  what.set_config_counts(true);
  const auto all = co_await common::ask_partitions(by, std::move(what));
  if (!all)
    co_return std::unexpected(all.error());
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

/// Side by side. `owed` outlives the coroutine.
awaitable<bool> show_all(api::node& node, const nx::Owed& owed) {
  std::vector<const nx::Shown*> sent;
  std::vector<api::replica_actor> replicas;
  for (const auto& shown : owed.configs())
    if (const auto* why =
            model::why_unnameable(model::apollo::nacos_key(shown.config()))) {
      warn_of(shown, why);
    } else {
      sent.push_back(&shown);
      replicas.push_back(node.replica(partition_of(node, shown.config())));
    }
  const auto make = [&node, &sent](std::size_t i) {
    nx::Change what;
    *what.mutable_show() = *sent[i];
    auto command = std::make_shared<muster::pb::Command>();
    command->set_time_ms(to_unix_ms(node.time().wall()));
    model::pack(links_domain::number, what, *command);
    return api::propose{soon(node), std::move(command)};
  };
  const auto said = co_await common::ask_each(std::move(replicas), make);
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

/// The mirror, on one thread of the pool; and who follows the links.
class keeper : public std::enable_shared_from_this<keeper> {
public:
  keeper(api::node& node, nx::Rules rules)
      : node_(node), rules_(std::move(rules)), job_(node),
        links_(std::make_shared<follower>(node)) {}

  void start(common::io_pool& pool, const common::listen_to_rows& listen) {
    job_.wake_on(listen, model::apollo::notice_table);
    job_.wake_on(listen, links_domain::progress_table);
    job_.start(pool, pool.next(), [self = shared_from_this()](bool /*first*/) {
      return self->mirror();
    });
    links_->start(pool, listen);
  }

  void stop() {
    job_.stop();
    links_->stop();
  }

private:
  /// One step. Each that is done changes the row of progress, and so calls for
  /// the next.
  awaitable<bool> mirror() {
    nx::Read what;
    *what.mutable_owed() = rules_;
    const auto found = co_await read_nacos(node_, std::move(what));
    if (!found)
      co_return false;
    const auto& owed = found->owed();
    nx::Change next;
    if (owed.has_other_rules()) {
      *next.mutable_adopt() = rules_;
    } else {
      for (const auto& space : owed.taken())
        warn_of_taken(space);
      for (const auto& space : owed.wanted())
        if (!co_await claim(space))
          co_return false;
      if (!owed.has_then())
        co_return true;
      if (!co_await show_all(node_, owed))
        co_return false;
      *next.mutable_passed() = owed.then();
    }
    const auto done = co_await change_nacos(node_, std::move(next));
    co_return done.has_value();
  }

  /// A new claim sets the cursor back, so what this page left out comes later.
  awaitable<bool> claim(std::string space) {
    const auto is_used = co_await has_configs(node_, space);
    if (!is_used)
      co_return false;
    nx::Change what;
    what.mutable_claim()->set_space(space);
    what.mutable_claim()->set_has_configs(*is_used);
    const auto done = co_await change_nacos(node_, std::move(what));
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
  common::leader_job job_;
  const std::shared_ptr<follower> links_;
  std::set<std::string> warned_;
};

result<std::shared_ptr<keeper>>
start_keeper(api::node& node, common::io_pool& pool,
             const common::listen_to_rows& listen, const door& shared,
             const std::string& mirror_space) {
  auto rules = rules_of(shared, mirror_space);
  if (!rules)
    return std::unexpected(std::move(rules.error()));
  auto out = std::make_shared<keeper>(node, std::move(*rules));
  out->start(pool, listen);
  return out;
}

void stop_keeper(keeper& which) {
  which.stop();
}

} // namespace muster::apollo
