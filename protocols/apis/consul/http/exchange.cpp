#include "protocols/apis/consul/http/exchange.hpp"

#include <algorithm>
#include <functional>
#include <optional>

#include "actors/api/memory_rows.hpp"
#include "actors/api/node.hpp"
#include "actors/api/readiness.hpp"
#include "actors/core/catalog/watched_rows.hpp"
#include "actors/support/accounts/random.hpp"
#include "protocols/apis/consul/http/audit_details.hpp"
#include "protocols/apis/consul/http/config_keys.hpp"
#include "protocols/apis/consul/http/effects.hpp"
#include "protocols/apis/consul/http/forwarding.hpp"
#include "protocols/apis/consul/http/key_transfer.hpp"
#include "protocols/apis/consul/http/monitoring.hpp"
#include "protocols/apis/consul/http/wire.hpp"
#include "protocols/apis/consul/v1/acl/resolution.hpp"
#include "protocols/apis/consul/v1/acl/slow_tokens.hpp"
#include "protocols/apis/consul/v1/base/blocking.hpp"
#include "protocols/apis/consul/v1/endpoints.hpp"
#include "protocols/apis/consul/v1/services/datacenters.hpp"
#include "protocols/apis/consul/v1/services/namespaces.hpp"
#include "protocols/base/async/ask.hpp"
#include "protocols/base/async/offload.hpp"
#include "protocols/base/async/own_instances.hpp"
#include "protocols/base/async/worker_loop.hpp"
#include "protocols/frontend/pipeline/request_access.hpp"
#include "protocols/frontend/store/large_service.hpp"
#include "protocols/frontend/watch/watcher.hpp"

namespace muster::consul {

namespace {

using v1::handed_over;
using v1::reply;

/// The delay before a failed watch is retried.
constexpr milliseconds watch_pause{500};
/// How long a write that is aborted is decided and proposed again.
constexpr milliseconds conflict_timeout{60'000};
constexpr std::uint64_t jitter_part = 16;
/// Older data does not count as current, even while the leader is known.
constexpr milliseconds current_age_max{3'000};

/// Returns null also if the token's policies cannot be read. Returns nothing if
/// the token exists but must be resolved in a worker.
std::optional<std::shared_ptr<const v1::token>>
token_now(const api::node& node, const v1::api_context& at,
          std::string_view secret) {
  const common::params none;
  v1::call c{at, none};
  refresh(c, node);
  try {
    const v1::quick_tokens_only quick;
    return v1::resolve_token(c, secret);
  } catch (const v1::refused&) {
    return std::shared_ptr<const v1::token>();
  } catch (const v1::slow_token&) {
    return std::nullopt;
  }
}

bool is_unknown_token(const api::node& node, const v1::api_context& at,
                      std::string_view secret) {
  const auto known = token_now(node, at, secret);
  return known.has_value() && *known == nullptr;
}

/// Whether the request can make its handler compute for long, even without any
/// permission: by regular expressions, many conditions or a large JSON body.
bool is_expensive(const v1::endpoint& to, const v1::call& c,
                  std::string_view query) {
  constexpr std::size_t query_bytes_max = 1'024;
  constexpr std::size_t name_bytes_max = 256;
  constexpr std::size_t body_bytes_max = std::size_t{64} << 10U;
  if (to.pattern.starts_with("/v1/kv/"))
    return false;
  if (query.size() > query_bytes_max || c.name.size() > name_bytes_max
      || c.body.size() > body_bytes_max || c.get("filter").contains("matches"))
    return true;
  if (to.pattern == "/v1/txn") // the verb may be written with escapes
    return c.body.contains("get-tree") || c.body.contains("\\u");
  return to.pattern.starts_with("/v1/event/")
         || (to.pattern.starts_with("/v1/query") && to.method != "GET");
}

bool has_many_keys(const catalog::table_snapshot& in, std::string_view prefix) {
  std::size_t rows = 0;
  std::size_t bytes = 0;
  const auto are_many = [&] {
    return rows > common::large_list_rows
           || bytes > 4 * common::large_input_bytes;
  };
  in.keys().visit(prefix, [&](const catalog::key& one) {
    if (!one.name.starts_with(prefix))
      return false;
    ++rows;
    bytes += one.name.size() + one.record.value().size();
    return !are_many();
  });
  return are_many();
}

bool has_large_listing(const catalog::service& of) {
  // The other slots hold the responses of the health route and of DNS.
  constexpr std::size_t is_large_slot = 3;
  const auto bytes_of = [](const catalog::instance& one) {
    auto bytes = one.what->ByteSizeLong() + one.on->record->ByteSizeLong();
    for (const auto* check : catalog::checks_of(one))
      bytes += check->ByteSizeLong();
    return bytes;
  };
  return common::is_large_list(of.instances, bytes_of, of.rendered,
                               is_large_slot);
}

/// Whether a route that can block may have much to read. The listener leaves
/// these routes on the I/O thread, and chooses the thread of all others.
bool reads_many_rows(const v1::endpoint& to, const v1::call& c) {
  if (!to.is(v1::blocks) || to.pattern.starts_with("/v1/session/info/"))
    return false;
  if (to.pattern.starts_with("/v1/kv/"))
    return (c.has("recurse") || c.has("keys"))
           && has_many_keys(*c.stored, c.name);
  if (!to.pattern.starts_with("/v1/health/service/")
      && !to.pattern.starts_with("/v1/catalog/service/"))
    return true;
  const auto other = v1::find_datacenter(c, c.get("dc"));
  const auto& local = c.of_namespace ? *c.of_namespace : *c.merged;
  // Deriving the records of a large service is work for a worker too.
  if (!other
      && std::ranges::any_of(local.views_of(c.name), [](const auto& view) {
           return common::is_large_service(view.get());
         }))
    return true;
  const auto found = other ? other->services->find_service(c.name)
                           : local.find_service(c.name);
  // A name with a Nacos group is resolved by the handler.
  return found ? has_large_listing(*found) : c.name.contains("@@");
}

/// Batata's export and import need no parameter. On Consul's own port, such a
/// request has always meant the key `export` or `import`.
bool is_bare_transfer(const v1::endpoint& to, const v1::call& c) {
  constexpr std::string_view of_keys[] = {"raw", "recurse", "keys",    "index",
                                          "cas", "acquire", "release", "flags"};
  return to.pattern == (to.method == "GET" ? "/v1/kv/export" : "/v1/kv/import")
         && std::ranges::none_of(
             of_keys, [&c](std::string_view name) { return c.has(name); });
}

class exchange {
public:
  exchange(common::context& from, const v1::endpoint& to)
      : from_(from), to_(to),
        by_{from.node, from.dependencies<http_dependencies>(),
            from.request.meta.trace},
        call_{*by_.parts.api_context, query_} {}

  /// Parses the request, and returns a rejection if it is invalid.
  std::optional<reply> read();
  /// Call it after `read`, for a request on the main port.
  void apply_main_port_defaults() {
    if (is_bare_transfer(to_, call_))
      query_.add_view("target", "config"); // after the caller's own value
  }
  /// Whether the node has to do something before the handler may run.
  bool must_prepare() const {
    return !by_.parts.is_announced || needs_leader() || lacks_instances();
  }
  reply decide();
  /// Returns false if the handler must run in a worker.
  bool decide_if_cheap(reply& into);
  awaitable<reply> prepare_and_decide();
  /// Executes the reply's effects until there is a final response.
  awaitable<void> settle(reply& said);
  bool may_wait(const reply& said) const {
    return said.ends_wait == v1::wait_end::not_yet
           || (to_.is(v1::blocks) && options_.index != 0);
  }
  awaitable<void> hold(reply& said);
  std::uint64_t newest_issued_index(const reply& first) const;
  http::response respond(reply said);
  /// Whether `respond` has to compress or indent a large body.
  bool has_large_response(const reply& said) const;
  awaitable<http::response> respond_in_worker(reply said);

private:
  using inbox = common::actor_bridge::inbox;

  steady_time now() const { return from_.node.time().steady(); }
  api::group_facts group() const { return from_.node.group(partition_id{0}); }
  bool has_leader() const {
    return from_.node.facts().standalone || group().leader.value != 0;
  }
  bool follows_leader() const {
    if (from_.node.facts().standalone)
      return true;
    const auto replica = group();
    return replica.leader.value != 0 && replica.last_contact <= current_age_max;
  }
  bool is_lagging() const {
    return from_.node.state() == api::node_state::lagging;
  }
  bool exceeds_max_stale() const {
    return options_.is_stale && options_.stale_max > milliseconds{0}
           && group().last_contact > options_.stale_max;
  }
  bool enforce_max_stale();
  bool needs_leader() const;
  bool lacks_instances() const {
    return !to_.pattern.starts_with("/v1/kv/")
           && common::lacks_own_instances(from_.node);
  }
  /// Clients probe the leader without a token, and a login is how they get one.
  bool requires_token() const {
    return by_.parts.requires_token && to_.pattern != "/v1/status/leader"
           && to_.pattern != "/v1/acl/login";
  }
  bool has_unknown_token() const;
  void load_state();
  reply dispatch();
  awaitable<reply> decide_in_worker();
  awaitable<reply> serve_in_worker(decltype(&serve_config) serve);
  /// An aborted change is made again, and described then.
  void describe(const pb::CatalogChange& change,
                const result<model::outcome>& done) const {
    if (call_.changed != nullptr && (!done || done->code != errc::aborted))
      describe_change(change, *call_.changed);
  }
  reply go_on(const reply& after, const v1::outcome& done);
  reply after_change(const reply& said, result<model::outcome> done,
                     steady_time deadline);
  awaitable<reply> take_over(handed_over what);
  awaitable<bool> watch(inbox& with, std::vector<std::string> names);
  awaitable<bool> wait(inbox& with, steady_time until);
  void add_query_headers(reply& to) const;

  common::context& from_;
  const v1::endpoint& to_;
  const effects by_;
  common::params query_;
  v1::call call_;
  v1::query_options options_;
  /// For a stale read: how old the loaded state may be.
  milliseconds state_age_{};
  bool is_of_configs_ = false;
  bool is_expensive_ = false;
  std::shared_ptr<const http::streamed_response> live_;
  /// Replaces the inbox of a query that waits for another datacenter's copy.
  std::unique_ptr<frontend::watcher> of_copy_;
};

std::optional<reply> exchange::read() {
  const auto& request = from_.request;
  if (auto refused = refuse_target(request))
    return refused;
  if (const auto fine = query_.parse(request.query); !fine)
    return v1::text_reply(fine.error().message, 400);
  if (call_.at.has_namespaces) // added after the parameter, which wins
    query_.add_view("ns", request.header("X-Consul-Namespace"));
  if (!request.path_values.empty())
    call_.name = request.path_values.front().second;
  else if (constexpr std::string_view kv = "/v1/kv/";
           to_.pattern.starts_with(kv))
    call_.name = to_.pattern.substr(kv.size());
  call_.body = request.body;
  if (request.verb == http::method::del && call_.has("recurse"))
    from_.request.change_details.add("recurse");
  if (request.path_values.empty() && request.verb != http::method::get
      && !to_.is(v1::heartbeat))
    call_.changed = &from_.request.change_details;
  is_expensive_ = is_expensive(to_, call_, request.query);
  call_.accept = request.header("Accept");
  call_.is_forwarded = !request.forwarded_by.empty();
  call_.from = caller_of(request, by_.parts.proxies);
  if (call_.at.acl_enabled)
    call_.secret = secret_of(request, query_);
  // "anonymous" is the published secret of the anonymous token.
  if (requires_token() && (call_.secret.empty() || call_.secret == "anonymous"))
    return v1::text_reply("Permission denied: this request needs an ACL token "
                          "(security.mode=strict)",
                          403);
  try {
    if (!to_.is(v1::local))
      options_ = v1::read_query_options(call_, request.header("Cache-Control"));
  } catch (v1::refused& why) {
    return v1::text_reply(std::move(why.text), why.status);
  }
  call_.consistency = options_.is_stale        ? "stale"
                      : options_.is_consistent ? "consistent"
                                               : "leader";
  enforce_max_stale();
  return std::nullopt;
}

/// Turns a stale read into a default one if the data is too old for it, and
/// returns whether it did.
bool exchange::enforce_max_stale() {
  if (!exceeds_max_stale())
    return false;
  options_.is_stale = false;
  call_.consistency = "leader";
  return true;
}

/// A standalone node has applied every write that it has acknowledged.
bool exchange::needs_leader() const {
  if (from_.node.facts().standalone)
    return false;
  if (to_.is(v1::lenient))
    return has_leader() && (!is_lagging() || follows_leader());
  // A write is never authorized with stale permissions.
  if (call_.at.acl_enabled && to_.needs.what == v1::action::write
      && !to_.is(v1::local) && !to_.is(v1::blocks))
    return true;
  if (!options_.is_stale && !to_.is(v1::local) && !to_.is(v1::blind))
    return true;
  // The token may have just been created on another node.
  return !call_.secret.empty() && (!to_.is(v1::tokenless) || requires_token())
         && has_leader()
         && is_unknown_token(from_.node, call_.at, call_.secret);
}

/// Strict mode's check of routes on which the dispatcher accepts any token.
/// Call `load_state` first.
bool exchange::has_unknown_token() const {
  try {
    return to_.is(v1::tokenless) && requires_token()
           && !v1::resolve_token(call_, call_.secret);
  } catch (const v1::refused&) {
    return true;
  }
}

void exchange::load_state() {
  // The age comes first, because the node may catch up at any moment.
  if (options_.is_stale && !from_.node.facts().standalone)
    state_age_ = group().last_contact;
  refresh(call_, from_.node);
  if (const auto space = v1::other_namespace(call_); !space.empty())
    call_.of_namespace = from_.node.catalog_of(space);
}

reply exchange::dispatch() {
  if (has_unknown_token())
    return v1::text_reply("ACL not found", 403);
  auto said = v1::dispatch(to_, call_);
  from_.admission->is_checked = true;
  return said;
}

reply exchange::decide() {
  load_state();
  return dispatch();
}

bool exchange::decide_if_cheap(reply& into) {
  load_state();
  if (is_expensive_ || reads_many_rows(to_, call_))
    return false;
  try {
    const v1::quick_tokens_only quick;
    into = dispatch();
  } catch (const v1::slow_token&) {
    return false;
  }
  return true;
}

/// Handlers only read immutable snapshots, so any thread can run them. Work
/// that any caller can cause has its own queue, so that it does not delay
/// lists.
awaitable<reply> exchange::decide_in_worker() {
  reply said;
  result<void> ran;
  if (is_expensive_) {
    std::function<void()> job = [&] { said = decide(); };
    ran = co_await common::offload(std::move(job));
  } else {
    std::function<awaitable<void>()> task = [&]() -> awaitable<void> {
      said = decide();
      co_return;
    };
    ran = co_await common::run_in_worker_loop(std::move(task),
                                              from_.request.peer_ip);
  }
  if (!ran)
    co_return cluster_error_reply(ran.error());
  co_return said;
}

awaitable<reply> exchange::serve_in_worker(decltype(&serve_config) serve) {
  reply said;
  std::function<awaitable<void>()> task = [&]() -> awaitable<void> {
    said = co_await serve(by_, call_, from_.request.verb);
  };
  const auto ran = co_await common::run_in_worker_loop(std::move(task),
                                                       from_.request.peer_ip);
  if (!ran)
    co_return cluster_error_reply(ran.error());
  co_return said;
}

awaitable<reply> exchange::prepare_and_decide() {
  if (!by_.parts.is_announced)
    co_await by_.announce();
  if (lacks_instances())
    co_await common::await_own_instances(from_.node);
  if (needs_leader()) {
    if (is_lagging() && !follows_leader())
      co_return v1::text_reply(api::lagging_refusal, 503);
    const auto done = co_await by_.catch_up();
    if (!done && done.error().code == errc::resource_exhausted)
      co_return cluster_error_reply(done.error());
    if (!done)
      co_return v1::text_reply("No cluster leader", 500);
  }
  reply said;
  if (!decide_if_cheap(said))
    said = co_await decide_in_worker();
  co_return said;
}

reply exchange::go_on(const reply& after, const v1::outcome& done) {
  refresh(call_, from_.node);
  return v1::run([&] { return after.then(call_, done); });
}

/// The snapshot now shows what aborted the change, so the handler either fails
/// with the reason or makes a change that fits.
reply exchange::after_change(const reply& said, result<model::outcome> done,
                             steady_time deadline) {
  if (!done)
    return cluster_error_reply(done.error());
  if (done->code == errc::aborted && now() < deadline)
    return decide();
  return go_on(said, {done->code, std::move(done->message), done->existed,
                      std::move(done->data)});
}

awaitable<void> exchange::settle(reply& said) {
  const auto deadline = now() + conflict_timeout;
  if (said.unchanged_heartbeat) {
    const bool is_done = co_await by_.confirm(*said.unchanged_heartbeat);
    if (is_done)
      said = go_on(said, {.existed = true});
  }
  while (said.effect.index() != 0) {
    if (const auto* change = std::get_if<pb::CatalogChange>(&said.effect)) {
      auto done = co_await by_.change(*change);
      describe(*change, done);
      said = after_change(said, std::move(done), deadline);
    } else if (const auto* write =
                   std::get_if<v1::record_write>(&said.effect)) {
      auto done = co_await by_.write(write->command);
      describe(write->preview, done);
      said = after_change(said, std::move(done), deadline);
    } else if (const auto* order =
                   std::get_if<v1::membership_command>(&said.effect)) {
      from_.request.change_details.add("member", order->who.address());
      const auto done = co_await by_.order(*order);
      said = go_on(said, done);
    } else if (auto* work = std::get_if<v1::slow_work>(&said.effect)) {
      const auto done = co_await by_.work(std::move(*work));
      said = go_on(said, done);
    } else if (const auto* wanted = std::get_if<v1::download>(&said.effect)) {
      const auto done = co_await by_.download(*wanted);
      said = go_on(said, done);
    } else {
      said = co_await take_over(std::get<handed_over>(said.effect));
    }
  }
}

awaitable<reply> exchange::take_over(handed_over what) {
  try {
    if (what == handed_over::other_datacenter) {
      from_.request.change_details.add("forwarded-to", call_.remote->name);
      // Outside strict mode, the token only names the caller in the audit log.
      if (requires_token())
        call_.who = v1::resolve_token(call_, call_.secret);
      else if (call_.at.acl_enabled)
        call_.who =
            token_now(from_.node, call_.at, call_.secret).value_or(nullptr);
      if (requires_token() && !call_.who)
        v1::refuse(403, "ACL not found");
      co_return co_await forward(from_, call_, options_);
    }
    is_of_configs_ = what == handed_over::config;
    // The reported age is that of partition 0, which has no configs.
    if (is_of_configs_ && is_lagging())
      v1::refuse(503, api::lagging_refusal);
    if (is_of_configs_ && (call_.has("keys") || call_.has("recurse")))
      co_return co_await serve_in_worker(&serve_config);
    if (what == handed_over::key_transfer)
      co_return co_await serve_in_worker(&transfer_keys);
    if (is_of_configs_)
      co_return co_await serve_config(by_, call_, from_.request.verb);
    if (what == handed_over::machine)
      co_return show_machine(call_);
    if (what == handed_over::metrics)
      co_return show_metrics(from_, call_);
    live_ = stream(from_, call_, what, [&from = from_, &to = to_] {
              exchange repeated(from, to);
              return !repeated.read() && repeated.decide().status == 200;
            }).live;
    co_return v1::text_reply();
  } catch (v1::refused& why) {
    co_return v1::text_reply(std::move(why.text), why.status);
  }
}

awaitable<bool> exchange::watch(inbox& with, std::vector<std::string> names) {
  if (of_copy_) {
    for (auto& name : names)
      of_copy_->watch(api::memory_rows::remote_catalog(std::move(name)));
    co_return true;
  }
  if (!is_of_configs_) {
    const auto done =
        co_await with.watch(from_.node.catalog_manager(), std::move(names));
    co_return done.has_value();
  }
  const config_path path(call_);
  api::open_config_group open{make_request_meta(from_.node, by_.trace),
                              path.space, path.group};
  const auto opened =
      co_await common::ask(from_.node.namespaces(), std::move(open));
  if (!opened)
    co_return false;
  names.push_back(call_.has("keys") || call_.has("recurse") ? ""
                                                            : path.data_id);
  const auto done = co_await with.watch(*opened, std::move(names));
  co_return done.has_value();
}

/// Returns false if the watches are lost.
awaitable<bool> exchange::wait(inbox& with, steady_time until) {
  if (of_copy_) {
    co_await of_copy_->wait(until, &from_.client);
    co_return true;
  }
  co_await with.wait(until, from_.client);
  with.take_configs();
  with.take_overflow();
  co_return !with.take_lost();
}

/// Returns 0 if this node cannot tell, or if the client is not ahead of it.
std::uint64_t exchange::newest_issued_index(const reply& first) const {
  if (options_.index <= first.index || call_.remote || !follows_leader())
    return 0;
  return is_of_configs_ ? newest_config_index(by_, config_path(call_))
                        : from_.node.group(partition_id{0}).applied;
}

awaitable<void> exchange::hold(reply& said) {
  const v1::blocking_query query(options_.index, said, now(),
                                 newest_issued_index(said));
  if (query.should_return(said, now())) {
    said.index = query.index_to_report(said);
    co_return;
  }
  // Jitter keeps clients from all returning at once.
  const auto spread =
      static_cast<std::uint64_t>(options_.wait.count()) / jitter_part;
  const auto until =
      now() + options_.wait
      + milliseconds(1
                     + accounts::random_number<std::uint64_t>() % (spread + 1));
  const auto changes = common::actor_bridge::here().open_inbox();
  if (call_.remote)
    of_copy_ = std::make_unique<frontend::watcher>(by_.parts.watchers);
  const auto wake = [&] { of_copy_ ? of_copy_->wake() : changes->wake(); };
  // Each thread resolves a token to its own object; this is the I/O thread's.
  auto token = call_.who;
  std::optional<interval_hook> guard;
  if (call_.at.acl_enabled || needs_leader()
      || options_.stale_max > milliseconds{0})
    guard.emplace(*from_.admission->monitor(), [this, &wake, &token] {
      if (exceeds_max_stale() || (!follows_leader() && needs_leader())) {
        wake();
      } else if (call_.at.acl_enabled) {
        const auto current = token_now(from_.node, call_.at, call_.secret);
        if (!current.has_value() || *current != token)
          wake();
      }
    });
  bool is_watching = false;
  do {
    auto latest = std::min(until, query.returns_at(said).value_or(until));
    // A waiting request retains neither its response nor the snapshots.
    auto names = std::exchange(said, {}).watches;
    call_.stored = nullptr;
    call_.merged = call_.of_namespace = nullptr;
    call_.selected.clear();
    call_.remote = nullptr;
    if (!is_watching) { // register first, compare second
      is_watching = co_await watch(*changes, std::move(names));
      latest = is_watching ? now() : std::min(latest, now() + watch_pause);
    }
    const bool has_watches = co_await wait(*changes, latest);
    is_watching &= has_watches;
    const bool needs_preparing =
        (enforce_max_stale() || !follows_leader()) && !from_.client_gone();
    if (!needs_preparing && decide_if_cheap(said)) {
      token = call_.who;
    } else {
      if (call_.at.acl_enabled)
        token = token_now(from_.node, call_.at, call_.secret).value_or(nullptr);
      if (needs_preparing)
        said = co_await prepare_and_decide();
      else
        said = co_await decide_in_worker();
    }
    if (said.effect.index() != 0)
      co_await settle(said);
  } while (!query.should_return(said, now()) && now() < until
           && !from_.client_gone()
           && !(of_copy_ && of_copy_->group().is_stopped()));
  of_copy_.reset();
  said.index = query.index_to_report(said);
}

void exchange::add_query_headers(reply& to) const {
  auto& all = to.headers;
  all.reserve(all.size() + 10);
  all.emplace_back("X-Consul-Index", std::to_string(to.index));
  const auto& copy = call_.remote;
  const bool is_old_copy = copy && copy->is_stale;
  all.emplace_back("X-Consul-KnownLeader",
                   has_leader() && !is_old_copy ? "true" : "false");
  // For a read that is not stale, the leader has just confirmed the state.
  all.emplace_back("X-Consul-LastContact",
                   copy && (options_.is_stale || is_old_copy)
                       ? std::to_string(copy->lag_ms)
                   : options_.is_stale ? std::to_string(state_age_.count())
                                       : "0");
  all.emplace_back("X-Consul-Query-Backend", "blocking-query");
  if (!to_.is(v1::discovers) || to.status != 200)
    return;
  all.emplace_back("X-Consul-Effective-Consistency", call_.consistency);
  if (call_.has("cached"))
    all.emplace_back("X-Cache", "MISS");
}

http::response exchange::respond(reply said) {
  const auto& at = call_.at;
  if (call_.who) // for the audit log
    from_.request.caller.who = call_.who->caller.who;
  if (to_.is(v1::blocks) && said.index != 0)
    add_query_headers(said);
  if (call_.reports_filtered())
    said.headers.emplace_back("X-Consul-Results-Filtered-By-ACLs", "true");
  if (said.type == v1::json_type && call_.has("pretty")) {
    said.body = v1::pretty(said.kept ? *said.kept : said.body);
    said.kept = nullptr;
  }
  auto out =
      to_response(std::move(said), from_.request,
                  at.acl_enabled && at.otherwise == acl::default_policy::deny);
  out.live = std::move(live_);
  return out;
}

bool exchange::has_large_response(const reply& said) const {
  return (said.kept ? *said.kept : said.body).size() > common::large_input_bytes
         && (call_.has("pretty")
             || from_.request.header("Accept-Encoding").contains("gzip"));
}

awaitable<http::response> exchange::respond_in_worker(reply said) {
  http::response out;
  std::function<void()> job = [&] { out = respond(std::move(said)); };
  const auto ran = co_await common::offload(std::move(job));
  if (!ran)
    co_return respond(cluster_error_reply(ran.error()));
  co_return out;
}

} // namespace

awaitable<http::response>
exchange_with(common::context& from, const v1::endpoint& to, port_kind port) {
  exchange one(from, to);
  auto said = one.read();
  if (said) {
    from.admission->is_checked = true; // an error or a redirect, without data
    co_return one.respond(std::move(*said));
  }
  if (port == port_kind::main)
    one.apply_main_port_defaults();
  if (one.must_prepare() || !one.decide_if_cheap(said.emplace()))
    said = co_await one.prepare_and_decide();
  if (said->effect.index() != 0)
    co_await one.settle(*said);
  if (one.may_wait(*said))
    co_await one.hold(*said);
  if (one.has_large_response(*said))
    co_return co_await one.respond_in_worker(std::move(*said));
  co_return one.respond(std::move(*said));
}

} // namespace muster::consul
