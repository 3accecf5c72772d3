#include "protocols/apis/consul/agents/host_monitor.hpp"

#include <chrono>
#include <string>
#include <utility>

#include <spdlog/spdlog.h>

#include "actors/api/node.hpp"
#include "protocols/apis/consul/agents/host_sync.hpp"
#include "protocols/apis/consul/agents/timing.hpp"
#include "protocols/apis/consul/http/effects.hpp"
#include "protocols/apis/consul/v1/base/values.hpp"
#include "protocols/apis/consul/v1/cluster/host_agents.hpp"
#include "protocols/base/async/ask.hpp"
#include "protocols/frontend/store/questions.hpp"
#include "protocols/frontend/store/store.hpp"

namespace muster::agents {

namespace {

constexpr milliseconds report_timeout{800};
/// As Consul's `reconnect_timeout`.
constexpr milliseconds failed_node_lifetime = std::chrono::hours{72};
/// Such a node also expires while the catalog does not change.
constexpr milliseconds survey_lifetime{60'000};
/// Further changes wait for the next round.
constexpr std::size_t changes_per_round_max = 256;

using change_list = std::vector<pb::CatalogChange>;

boost::asio::awaitable<std::vector<wire::ContactReport>>
collect_reports(const api::node& node, contact_table& contacts) {
  std::vector<wire::ContactReport> out;
  if (!node.facts().standalone) {
    api::ask_front_ends question{.meta = frontend::with_timeout(node),
                                 .question =
                                     common::question_about(report_topic),
                                 .timeout = report_timeout};
    const auto others =
        co_await common::ask(node.balancer(), std::move(question));
    for (const auto& answer :
         others ? others->answers : std::vector<std::string>())
      if (wire::ContactReport report;
          report.ParseFromString(answer) && report.member() != 0)
        out.push_back(std::move(report));
  }
  out.push_back(own_report(node, contacts));
  co_return out;
}

/// Lists the live hosts, and removes the records that are no longer needed.
std::vector<std::string> survey_hosts(const catalog::table_snapshot& in,
                                      wall_time now, change_list& changes) {
  std::vector<std::string> alive;
  v1::visit_agents(in, [&](const catalog::document& record,
                           const catalog::host* node, const v1::host_agent&) {
    if (node == nullptr) {
      auto& removal =
          changes.emplace_back(v1::write_agent(record.own_name(), {}));
      auto& guard = *removal.mutable_documents()->add_guards();
      guard.set_kind(std::string(v1::host_agents));
      guard.set_name(std::string(record.own_name()));
      guard.set_index(record.record.modify_index());
      return;
    }
    const auto check = node->checks.get(model::catalog::host_is_alive);
    if (v1::is_host_alive(*node)) {
      alive.push_back(node->name);
    } else if (check
               && to_unix_ms(now - failed_node_lifetime)
                      > check->critical_since_ms()) {
      auto& removal = *changes.emplace_back().mutable_deregistration();
      removal.set_host(node->name);
      removal.set_if_critical(check->id());
    }
  });
  return alive;
}

void add_verdicts(const catalog::table_snapshot& in,
                  const failure_detector::verdicts& verdicts,
                  change_list& changes) {
  const auto set_held = [&](const std::string& name, bool is_held) {
    if (auto agent = v1::agent_of(in, *in.find_host(name));
        agent && std::exchange(agent->is_held, is_held) != is_held)
      changes.push_back(v1::write_agent(name, agent));
  };
  for (const auto& name : verdicts.left) {
    spdlog::info("the host {} has left", v1::quote(name));
    changes.push_back(remove_node(name));
  }
  for (const auto& name : verdicts.failed) {
    spdlog::warn("the host {} has failed: no member has heard from its agent",
                 v1::quote(name));
    auto& update = *changes.emplace_back().mutable_check_update();
    update.set_host(name);
    update.set_id(std::string(model::catalog::host_is_alive));
    update.set_status(pb::CheckRecord::CRITICAL);
    update.set_output("Agent not live or unreachable");
    set_held(name, false);
  }
  for (const auto& name : verdicts.held)
    set_held(name, true);
}

/// As in `3 hosts, such as "web-1"`.
std::string describe_hosts(const std::vector<std::string>& names) {
  return names.size() == 1 ? "the host " + v1::quote(names.front())
                           : std::to_string(names.size()) + " hosts, such as "
                                 + v1::quote(names.front());
}

} // namespace

wire::ContactReport own_report(const api::node& node, contact_table& contacts) {
  auto out = contacts.report(node.time().steady());
  out.set_member(node.members()->self.value);
  return out;
}

boost::asio::awaitable<bool> host_monitor::run(frontend::job_round& round) {
  auto& node = round.node();
  if (round.is_first() || !detector_)
    detector_.emplace(mass_failure_percent_);
  // A host that registers after this moment may be missing from the reports.
  const auto stored = node.catalog();
  if (!stored)
    co_return true;
  change_list changes;
  if (const auto now = node.time().steady();
      surveyed_.lock() != stored || now >= survey_expires_at_) {
    alive_ = survey_hosts(*stored, node.time().wall(), changes);
    surveyed_ = stored;
    survey_expires_at_ = now + survey_lifetime;
  }
  const auto asked_at = node.time().steady();
  const auto reports = co_await collect_reports(node, dependencies_->contacts);
  add_verdicts(*stored,
               detector_->judge({alive_, reports, node.members()->all.size(),
                                 asked_at, node.time().steady()}),
               changes);
  round.wake_after(
      report_interval
      - std::chrono::floor<milliseconds>(std::min<steady_time::duration>(
          node.time().steady() - asked_at, report_timeout)));
  if (changes.size() > changes_per_round_max)
    changes.resize(changes_per_round_max);
  std::vector<frontend::proposal> proposals;
  proposals.reserve(changes.size());
  for (const auto& change : changes)
    proposals.push_back({partition_id{0}, consul::command_of(node, change)});
  // What is not applied is decided again in the next round.
  if (!proposals.empty())
    co_await round.propose_each(std::move(proposals));
  co_return true;
}

void add_host_warnings(const api::node& node,
                       const service_dependencies& dependencies,
                       std::vector<common::warning>& to) {
  const auto now = node.time().steady();
  if (auto text = dependencies.refusals.describe(now); !text.empty())
    to.push_back({"agents_refused", std::move(text)});
  if (auto text = dependencies.failed_saves.describe(now); !text.empty())
    to.push_back({"agent_state_not_saved", std::move(text)});
  const auto stored = node.catalog();
  if (!stored)
    return;
  std::vector<std::string> held;
  std::vector<std::string> refused;
  v1::visit_agents(*stored,
                   [&](const catalog::document&, const catalog::host* host,
                       const v1::host_agent& agent) {
                     if (host == nullptr || !v1::is_host_alive(*host))
                       return;
                     if (agent.is_held)
                       held.push_back(host->record->name());
                     if (agent.refused > 0)
                       refused.push_back(host->record->name());
                   });
  if (!held.empty())
    to.push_back({"hosts_held",
                  "no member has heard from " + describe_hosts(held)
                      + ". Too many hosts are silent at once, so their "
                        "services and sessions stay. Check the network and the "
                        "agents' tokens. If the hosts are really down, run "
                        "`musterctl host remove --held`"});
  if (!refused.empty())
    to.push_back({"agent_registrations_refused",
                  "services or checks were refused for "
                      + describe_hosts(refused)
                      + ". The agent's log has the reason, which is usually a "
                        "token without permission"});
}

} // namespace muster::agents
