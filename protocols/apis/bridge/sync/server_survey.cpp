#include "protocols/apis/bridge/sync/server_survey.hpp"

#include <algorithm>
#include <utility>

#include "actors/core/model/bridge/domain.hpp"
#include "protocols/base/async/run_all.hpp"

namespace muster::bridge {

namespace {

/// A new adapter logs in again. A changed password thus shows hours before the
/// bridge's token expires.
constexpr milliseconds login_interval{60'000};
/// A comparison makes each server count the instances of all services.
constexpr milliseconds content_interval{9'000};
/// Two servers have no majority.
constexpr std::size_t compared_servers_min = 3;

} // namespace

wire::Bridge with_server(wire::Bridge bridge, const std::string& url) {
  bridge.mutable_connection()->clear_urls();
  bridge.mutable_connection()->add_urls(url);
  return bridge;
}

server_survey::server_survey(const node_context& context,
                             const wire::Bridge& bridge, std::stop_token stop)
    : context_(context), stop_(std::move(stop)),
      urls_(bridge.connection().urls().begin(),
            bridge.connection().urls().end()),
      judge_(urls_.size(),
             {bridge.identity().begin(), bridge.identity().end()}) {}

result<void> server_survey::connect_all(const wire::Bridge& bridge) {
  servers_.clear();
  for (const auto& url : urls_) {
    auto server = context_.connect(with_server(bridge, url), stop_);
    MUSTER_TRY(server);
    servers_.push_back(std::move(*server));
  }
  reconnect_at_ = context_.now() + login_interval;
  return {};
}

async<void> server_survey::run(const wire::Bridge& bridge,
                               remote_system& guarded) {
  if (context_.now() >= reconnect_at_)
    MUSTER_CO_TRY(connect_all(bridge));
  const bool compares =
      urls_.size() >= compared_servers_min
      && (judge_.has_suspect() || context_.now() >= compare_at_);
  std::vector<std::string> spaces;
  if (compares) {
    compare_at_ = context_.now() + content_interval;
    spaces = service_namespaces(bridge);
  }
  std::vector<result<server_report>> reports(urls_.size());
  const common::numbered_step ask = [&](std::size_t at) -> async<void> {
    const auto started = context_.now();
    reports[at] = co_await servers_[at]->describe_server(spaces);
    if (reports[at])
      reports[at]->took = context_.now() - started;
    co_return result<void>();
  };
  co_await common::run_all(urls_.size(), ask);
  judge_.judge(reports, compares);
  const auto usable = judge_.usable();
  const auto verdicts = judge_.verdicts();
  cut_off_.clear();
  for (std::size_t at = 0; at < urls_.size(); ++at)
    if (!usable[at] && verdicts[at].standing == server_standing::doubtful
        && reports[at] && !reports[at]->reaches_majority)
      cut_off_.push_back(servers_[at]);
  error fault{errc::unavailable, verdicts.front().reason};
  if (verdicts.front().standing == server_standing::foreign)
    fault.message = urls_.front() + ": " + fault.message
                    + ". If the old system was replaced, use `musterctl bridge "
                      "update NAME --new-system`";
  else if (!reports.front())
    fault = reports.front().error();
  guarded.endpoint().restrict_to(usable, fault.message);
  if (!std::ranges::contains(usable, true))
    co_return std::unexpected(std::move(fault));
  co_return result<void>();
}

async<void> server_survey::store_identity(const records& target,
                                          const wire::Bridge& bridge,
                                          system_identity& stored) const {
  auto wanted = judge_.identity();
  auto change = change_of(bridge);
  auto& bases = *change.mutable_bases();
  bases.set_scope(model::bridge_domain::identity_scope);
  for (const auto* names : {&stored, &wanted})
    for (const auto& name : *names)
      if (stored.contains(name) != wanted.contains(name)) {
        auto& row = *bases.add_digests();
        row.set_key(name);
        row.set_digest(wanted.contains(name) ? "member" : "");
      }
  if (!bases.digests().empty())
    MUSTER_CO_TRY(co_await target.write(change));
  stored = std::move(wanted);
  co_return result<void>();
}

} // namespace muster::bridge
