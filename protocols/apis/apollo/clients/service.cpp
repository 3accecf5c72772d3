#include "protocols/apis/apollo/clients/service.hpp"

#include <atomic>
#include <utility>

#include "protocols/apis/apollo/clients/client_request.hpp"
#include "protocols/apis/apollo/clients/visits.hpp"
#include "protocols/apis/apollo/lists.hpp"
#include "protocols/base/metrics/metrics.hpp"
#include "protocols/frontend/watch/watcher.hpp"

namespace muster::apollo {

namespace {

constexpr milliseconds write_every{1'000};
constexpr milliseconds poll_interval{60'000};

result<std::vector<std::string>> urls_in(std::string_view list) {
  std::vector<std::string> out;
  for (const auto& url : split_comma_list(list)) {
    if (!url.starts_with("http://") && !url.starts_with("https://"))
      return fail(errc::invalid_argument,
                  "apollo.config-service.url must begin with http:// or "
                  "https://, not '"
                      + url + "'");
    out.push_back(url.ends_with('/') ? url : url + '/');
  }
  return out;
}

awaitable<result<cl::Changed>> write(api::node& node, const cl::Change& what) {
  const auto meta = frontend::with_timeout(node, client_read_timeout);
  auto done = co_await store_of(node, meta).write<clients_domain>(what);
  co_return parsed<cl::Changed>(data_of(std::move(done)));
}

/// Returns false if the tables may not have this process's address yet.
awaitable<bool> publish_endpoint(api::node& node, const std::string& address) {
  const auto members = node.members();
  cl::Read question;
  question.set_doors(true);
  const auto found = co_await look_up(node, question);
  if (!found)
    co_return false;
  const auto& own = members->own();
  for (const auto& one : found->doors())
    if (one.member() == own.address() && one.boot() == own.boot
        && one.address() == address)
      co_return true;
  cl::Change what;
  auto& mine = *what.mutable_opening()->mutable_door();
  mine.set_member(own.address());
  mine.set_boot(own.boot);
  mine.set_address(address);
  // No client has a notification ID yet that the switch could outdate.
  what.mutable_opening()->set_shortens_ids(
      found->is_unused()
      && frontend::is_upgrade_complete(node,
                                       clients_domain::short_ids_command_set));
  for (const auto& one : members->all)
    what.mutable_opening()->add_members(one.address());
  const auto done = co_await write(node, what);
  co_return done.has_value();
}

awaitable<bool> has_old_visits(api::node& node) {
  cl::Read question;
  question.set_oldest_visit(true);
  const auto found = co_await look_up(node, question);
  co_return found && !found->visits().empty()
      && found->visits(0).seen_ms() + clients_domain::kept_ms
             < to_unix_ms(node.time().wall());
}

awaitable<bool> write_visits(api::node& node, client_fetch_log& visits) {
  cl::Change what;
  *what.mutable_visits() = visits.take();
  const auto done = co_await write(node, what);
  if (done)
    visits.dropped += done->dropped();
  else
    visits.give_back(what.visits());
  co_return done.has_value();
}

/// Stores this node's address, and the clients that have read from it.
class instance_writer {
public:
  instance_writer(std::string address, std::shared_ptr<client_fetch_log> visits)
      : address_(std::move(address)), visits_(std::move(visits)) {}

  awaitable<bool> run(api::node& node) {
    bool is_shown = true;
    bool has_old = false;
    if (node.time().steady() >= check_at_) {
      is_shown = co_await publish_endpoint(node, address_);
      has_old = co_await has_old_visits(node);
      if (is_shown && !has_old)
        check_at_ = node.time().steady() + poll_interval;
    }
    bool is_written = true;
    if (has_old || visits_->waiting() > 0)
      is_written = co_await write_visits(node, *visits_);
    co_return (is_shown && is_written);
  }

private:
  const std::string address_;
  const std::shared_ptr<client_fetch_log> visits_;
  steady_time check_at_{};
};

} // namespace

/// Warns on the leader while the cluster has long notification IDs.
class id_range_monitor : public std::enable_shared_from_this<id_range_monitor> {
public:
  explicit id_range_monitor(frontend::job_context context)
      : node_(context.node),
        job_(context, {.name = "apollo-notification-ids",
                       .scope = jobs::scope::leader,
                       .tables = {model::apollo::renewal_table}}) {}

  void start() {
    job_.start([self = shared_from_this()](frontend::job_round& round) {
      return self->check(round.node());
    });
  }

  void stop() { job_.stop(); }

  void add_warnings(std::vector<common::warning>& to) const {
    // The remedy works only once all members are upgraded.
    if (has_long_ids_ && job_.leads()
        && frontend::is_upgrade_complete(node_,
                                         clients_domain::short_ids_command_set))
      to.push_back({"apollo_notification_ids_too_long",
                    "Apollo's notification IDs have more than 32 bits, which "
                    "breaks its C, C++ and Rust clients. To switch to short "
                    "IDs, run `musterctl api POST "
                    "/openapi/v1/server/notification-ids/shorten`"});
  }

private:
  awaitable<bool> check(api::node& node) {
    cl::Read question;
    question.set_doors(true);
    const auto found = co_await look_up(node, question);
    if (found)
      has_long_ids_ = !found->is_unused() && !found->has_short_ids();
    co_return found.has_value();
  }

  const api::node& node_;
  frontend::job job_;
  std::atomic<bool> has_long_ids_{false};
};

result<void> config_service::start(api::node& node, const settings& chosen,
                                   api_context& shared) {
  auto urls = urls_in(chosen.urls);
  MUSTER_TRY(urls);
  shared.service_urls = std::move(*urls);
  const bool takes_any =
      chosen.address.find_first_not_of("0.:[]") == std::string::npos;
  shared.own_address = cluster::address_text(
      takes_any ? node.facts().advertised_ip : chosen.address, chosen.port);
  shared.visits = std::make_shared<client_fetch_log>();
  return {};
}

void config_service::start_job(frontend::job_context context,
                               const api_context& shared,
                               common::metrics_registry& metrics) {
  id_range_ = std::make_shared<id_range_monitor>(context);
  id_range_->start();
  metrics.add_warnings([weak = std::weak_ptr(id_range_)](auto& to) {
    if (const auto alive = weak.lock())
      alive->add_warnings(to);
  });
  job_.emplace(context, api::job_spec{.name = "apollo-instances",
                                      .timing = {.interval = write_every,
                                                 .retry_min = write_every},
                                      .state = api::runs_while::open});
  job_->start(
      [state = std::make_shared<instance_writer>(
           shared.own_address, shared.visits)](frontend::job_round& round) {
        return state->run(round.node());
      });
}

void config_service::stop() {
  job_.reset();
  if (id_range_)
    id_range_->stop();
}

void add_client_metrics(common::metrics_registry& to,
                        const api_context& shared) {
  to.add_value(
      "muster_apollo_held_polls", "Pending long polls of Apollo clients",
      "gauge",
      [of = shared.waiting] { return static_cast<double>(of->size()); });
  to.add_value(
      "muster_apollo_instances_waiting",
      "Apollo client reads waiting to be recorded in the instance list",
      "gauge",
      [of = shared.visits] { return static_cast<double>(of->waiting()); });
  to.add_value("muster_apollo_instances_dropped_total",
               "Apollo client reads not recorded in the instance list because "
               "the queue was full",
               "counter", [of = shared.visits] {
                 return static_cast<double>(of->dropped);
               });
}

} // namespace muster::apollo
