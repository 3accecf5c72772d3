#include "protocols/frontend/store/store.hpp"

#include <algorithm>
#include <memory>
#include <string>
#include <utility>
#include <vector>

#include "actors/api/node.hpp"
#include "protocols/base/async/ask.hpp"
#include "protocols/base/async/ask_each.hpp"
#include "protocols/frontend/jobs/job.hpp"
#include "protocols/frontend/store/validation.hpp"

namespace muster::frontend {

namespace {

store::async<model::outcome> propose_in_round(const job_round& round,
                                              proposal one) {
  std::vector<proposal> all;
  all.push_back(std::move(one));
  auto outcomes = co_await round.propose_each(std::move(all));
  co_return std::move(outcomes.front());
}

store::async<model::outcome>
propose_for_request(api::node& node, api::request_meta meta, proposal one) {
  api::propose message{meta, one.command};
  auto done =
      co_await common::ask(node.replica(one.partition), std::move(message));
  if (awaits_validation(done)) {
    const common::call_scope by{node, meta};
    co_await validate_and_repeat(by, one, done);
  }
  co_return done;
}

boost::asio::awaitable<std::vector<write_outcome>>
send_all(common::call_scope by, std::vector<proposal> all) {
  std::vector<api::replica_actor> replicas;
  replicas.reserve(all.size());
  for (const auto& one : all)
    replicas.push_back(by.node.replica(one.partition));
  const auto make = [&](std::size_t at) {
    return api::propose{by.meta, all[at].command};
  };
  co_return co_await common::ask_each(std::move(replicas), make);
}

store::async<model::outcome> require_ok(store::async<model::outcome> pending) {
  auto done = co_await std::move(pending);
  if (done && done->code != errc::ok)
    co_return std::unexpected(done->to_error());
  co_return done;
}

} // namespace

api::request_meta with_timeout(const api::node& node, milliseconds timeout,
                               const trace_context& trace) {
  return {trace, node.time().steady() + timeout};
}

store::store(const job_round& round, partition_id partition)
    : node_(&round.node()), partition_(partition), round_(&round) {}

api::request_meta store::step_meta() const {
  return meta_.deadline == steady_time{}
             ? with_timeout(*node_, store_timeout, meta_.trace)
             : meta_;
}

store::async<void> store::barrier() const {
  return run_barrier(*this);
}

store::async<void> store::run_barrier(store client) {
  const api::read_barrier message{client.step_meta()};
  const auto index =
      co_await common::ask(client.node_->replica(client.partition_), message);
  MUSTER_CO_TRY(index);
  co_return result<void>{};
}

store::async<std::string> store::read_bytes(std::uint32_t domain,
                                            std::string query,
                                            consistency level) const {
  return run_query(*this, domain, std::move(query), level);
}

store::async<std::string> store::run_query(store client, std::uint32_t domain,
                                           std::string body,
                                           consistency level) {
  if (level == consistency::linearizable) {
    const auto current = co_await client.barrier();
    MUSTER_CO_TRY(current);
  }
  api::query query{client.step_meta(), client.partition_, {}};
  query.what.mutable_packed()->set_domain(domain);
  query.what.mutable_packed()->set_body(std::move(body));
  const auto response = co_await common::ask(
      client.node_->tables(client.partition_), std::move(query));
  MUSTER_CO_TRY(response);
  if (response->what->packed().domain() != domain)
    co_return fail(errc::internal, "cannot decode the result of the read");
  co_return response->what->packed().body();
}

store::async<model::outcome> store::write_bytes(std::uint32_t domain,
                                                std::string command) const {
  pb::Command envelope;
  envelope.mutable_packed()->set_domain(domain);
  envelope.mutable_packed()->set_body(std::move(command));
  return write(std::move(envelope));
}

store::async<model::outcome> store::write(pb::Command command) const {
  command.set_time_ms(to_unix_ms(node_->time().wall()));
  return require_ok(
      propose(std::make_shared<const pb::Command>(std::move(command))));
}

store::async<api::answer> store::read_local(pb::Query query) const {
  return common::ask(node_->tables(partition_),
                     api::query{step_meta(), partition_, std::move(query)});
}

store::async<model::outcome>
store::propose(std::shared_ptr<const pb::Command> command) const {
  if (round_ != nullptr)
    return propose_in_round(*round_, {partition_, std::move(command)});
  return propose_for_request(*node_, step_meta(),
                             {partition_, std::move(command)});
}

proposal_sender sender_for(common::call_scope by) {
  return
      [by](std::vector<proposal> all) { return send_all(by, std::move(all)); };
}

void propose_and_forget(const api::node& node, partition_id partition,
                        std::shared_ptr<const pb::Command> command) {
  common::tell(node.replica(partition), api::propose{{}, std::move(command)});
}

bool is_upgrade_complete(const api::node& node, std::uint32_t command_set) {
  const auto members = node.members();
  return std::ranges::all_of(members->all, [&](const cluster::member& one) {
    return one.id == members->self || one.command_set >= command_set;
  });
}

} // namespace muster::frontend
