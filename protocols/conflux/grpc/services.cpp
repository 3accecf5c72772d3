#include "protocols/conflux/grpc/services.hpp"

#include <algorithm>
#include <array>
#include <functional>
#include <map>
#include <optional>
#include <string>
#include <utility>
#include <vector>

#include "actors/core/base/utf8.hpp"
#include "actors/trace/propagation.hpp"
#include "doors/conflux_v1.pb.h"
#include "protocols/common/access/audit_record.hpp"
#include "protocols/common/calls/io_pool.hpp"
#include "protocols/common/calls/offload.hpp"
#include "protocols/common/text/words.hpp"
#include "protocols/conflux/http/answers.hpp"
#include "protocols/conflux/operations/given.hpp"
#include "protocols/conflux/watch/subscription.hpp"
#include "protocols/frontend/watch/adapters.hpp"

namespace muster::conflux {

namespace {

namespace v1 = ::conflux::v1;

constexpr milliseconds call_patience{5'000};
/// For a stream's one request.
constexpr milliseconds request_patience{10'000};
constexpr milliseconds idle_look_every{15'000};

struct service_parts {
  api::node& node;
  std::shared_ptr<const door> shared;
  std::shared_ptr<common::traffic_control> traffic;
};
using parts_ptr = std::shared_ptr<const service_parts>;

/// Of `ipv4:1.2.3.4:80` or `ipv6:%5B::1%5D:80`.
std::string address_of(std::string_view peer) {
  peer.remove_prefix(peer.find(':') + 1);
  auto out = common::path_decode(peer.substr(0, peer.rfind(':')));
  std::erase_if(out, [](char c) { return c == '[' || c == ']'; });
  return out;
}

/// A call as it arrives.
struct arrival {
  std::string_view method;
  const common::permission& needs;
  std::string_view address; ///< outlives the caller that is made of it
  std::string_view authorization;
};

void audit_stranger(const door& shared, const arrival& what) {
  if (!shared.audit)
    return;
  const access::caller nobody{
      .who = nullptr, .through = access::door::grpc, .from = what.address};
  auto record = common::audit_record(
      {what.needs, muster::pb::AuditRecord::DENIED, nobody}, {});
  record.set_door("grpc");
  record.set_request(std::string(what.method));
  record.set_code(std::to_underlying(errc::unauthenticated));
  shared.audit->add(std::move(record));
}

/// What the listener of HTTP does before a handler runs.
result<common::admitted> let_in(const service_parts& parts,
                                const arrival& what) {
  if (api::is_closed(parts.node))
    return fail(errc::unavailable,
                "this node is not serving requests; retry on another node");
  const bool is_limited = parts.traffic && parts.traffic->limits_requests();
  if (is_limited)
    if (auto over = parts.traffic->arrive({}, what.needs, what.address))
      return fail(errc::resource_exhausted, std::move(over->message));
  const auto& shared = *parts.shared;
  const common::authorizer auth(shared.auth, parts.node, shared.who_is);
  const auto stranger =
      fail(errc::unauthenticated, "missing or invalid token; send the metadata "
                                  "'authorization: Bearer TOKEN'");
  const auto no_names = [] { return std::vector<std::string>{}; };
  auto who = auth.recognise(what.needs.where, access::door::grpc, what.address,
                            {.token = common::bearer_token(what.authorization)})
                 .value_or(stranger);
  if (who && !auth.decide(what.needs, who->caller, no_names))
    who = stranger;
  if (!who && who.error().code == errc::unauthenticated)
    audit_stranger(shared, what);
  if (who && is_limited)
    if (auto over = parts.traffic->go_on({}, what.needs, who->caller))
      return fail(errc::resource_exhausted, std::move(over->message));
  return who;
}

template <class Message>
result<Message> parse(std::string_view bytes) {
  Message out;
  if (!out.ParseFromArray(bytes.data(), static_cast<int>(bytes.size())))
    return fail(errc::invalid_argument,
                "cannot parse the request as " + out.GetTypeName());
  return out;
}

// -- unary calls --------------------------------------------------------------

using method = awaitable<result<std::string>>(const call& by,
                                              const rpc::unary_call& asked);

result<std::vector<pb::Label>> labels_of(const v1::FetchConfigRequest& wanted,
                                         const rpc::unary_call& asked) {
  if (wanted.labels().size() > common::params::count_max)
    return fail(errc::invalid_argument, "too many labels");
  json::object all;
  auto& by_name = all["labels"].emplace_object();
  const auto add = [&](std::string_view name, std::string_view value) {
    std::string lower(name);
    std::ranges::transform(lower, lower.begin(), common::to_lower);
    by_name.emplace(lower, value);
  };
  for (const auto& [name, value] : wanted.labels())
    add(name, value);
  asked.each_header([&](std::string_view name, std::string_view value) {
    constexpr std::string_view prefix = "x-client-label-";
    if (name.starts_with(prefix))
      add(name.substr(prefix.size()), value);
  });
  return given::labels(all);
}

awaitable<result<std::string>> fetch_config(const call& by,
                                            const rpc::unary_call& asked) {
  const auto wanted = parse<v1::FetchConfigRequest>(asked.request());
  if (!wanted)
    co_return std::unexpected(wanted.error());
  pb::Name name;
  name.set_tenant(wanted->identifier().tenant());
  name.set_app(wanted->identifier().app());
  name.set_env(wanted->identifier().env());
  name.set_name(wanted->identifier().config_name());
  auto labels = labels_of(*wanted, asked);
  if (!labels)
    co_return std::unexpected(std::move(labels.error()));
  auto got = co_await fetch(by, std::move(name), std::move(*labels));
  if (!got)
    co_return std::unexpected(std::move(got.error()));
  v1::FetchConfigResponse out;
  out.set_content(std::move(*got->version.mutable_content()));
  out.set_format(got->version.format());
  out.set_version(got->version.id());
  out.set_hash(got->version.hash());
  out.set_config_id(got->config.id());
  co_return out.SerializeAsString();
}

json::object arguments_of(const v1::ConfigIdentifier& config) {
  json::object out;
  out["tenant"] = config.tenant();
  out["app"] = config.app();
  out["env"] = config.env();
  out["name"] = config.config_name();
  return out;
}

json::object arguments_of(const v1::PublishConfigRequest& wanted) {
  auto out = arguments_of(wanted.identifier());
  if (wanted.has_content())
    out["content"] = wanted.content();
  if (wanted.has_version())
    out["version_id"] = wanted.version();
  if (!wanted.format().empty())
    out["format"] = wanted.format();
  out["description"] = wanted.description();
  if (wanted.make_default_after_mins() != 0)
    out["make_default_after_mins"] = wanted.make_default_after_mins();
  auto& strategy = out["strategy"].emplace_object();
  strategy["type"] = wanted.canary_labels().empty() ? "stable" : "canary";
  // In order, so that a repeated call is the same request.
  const std::map<std::string, std::string> labels(
      wanted.canary_labels().begin(), wanted.canary_labels().end());
  if (!labels.empty()) {
    auto& listed = strategy["canary_labels"].emplace_object();
    for (const auto& [name, value] : labels)
      listed[name] = value;
  }
  return out;
}

json::object arguments_of(const v1::RollbackConfigRequest& wanted) {
  auto out = arguments_of(wanted.identifier());
  out["version_id"] = wanted.version();
  out["mode"] = wanted.emergency() ? "emergency" : "stable_only";
  out["comment"] = wanted.comment();
  return out;
}

template <class Request, operation& What>
awaitable<result<std::string>> release(const call& by,
                                       const rpc::unary_call& asked) {
  const auto wanted = parse<Request>(asked.request());
  if (!wanted)
    co_return std::unexpected(wanted.error());
  auto given = arguments_of(*wanted);
  const auto done = co_await What(by, std::move(given));
  if (!done)
    co_return std::unexpected(done.error());
  const json::object& body = done->body.as_object();
  v1::ReleaseResponse out;
  if (const auto* proposal = body.if_contains("proposal_id"))
    out.set_proposal_id(std::string(proposal->as_string()));
  else
    out.set_version(body.at("version_id").to_number<std::uint64_t>());
  co_return out.SerializeAsString();
}

/// Answers its call in any case, also if the coroutine is cut off.
class unary_job {
public:
  unary_job(parts_ptr parts, rpc::unary_call& asked)
      : parts_(std::move(parts)), asked_(&asked) {}
  unary_job(const unary_job&) = delete;
  ~unary_job() {
    if (asked_ != nullptr)
      asked_->fail({errc::unknown, "the outcome of the call is unknown"});
  }

  awaitable<void> run(std::string_view name, const common::permission& needs,
                      method& does) {
    const auto address = address_of(asked_->peer());
    const auto who = let_in(
        *parts_, {name, needs, address, asked_->header("authorization")});
    if (!who)
      co_return std::exchange(asked_, nullptr)->fail(who.error());
    const api::request_meta meta{
        trace::parse_traceparent(asked_->header("traceparent"))
            .value_or(trace_context{}),
        parts_->node.time().steady() + call_patience};
    const call by{parts_->node, *parts_->shared, meta, who->caller,
                  std::string(asked_->header("x-idempotency-key"))};
    auto done = co_await does(by, *asked_);
    auto* asked = std::exchange(asked_, nullptr);
    if (done)
      asked->finish({.text = std::move(*done)});
    else
      asked->fail(std::move(done.error()));
  }

private:
  const parts_ptr parts_;
  rpc::unary_call* asked_; ///< null once it is answered
};

void add_unary(rpc::method_table& to, const parts_ptr& parts,
               std::string_view name, const common::permission& needs,
               method& does) {
  to[std::string(name)] =
      rpc::unary_handler([parts, name, &needs, &does](rpc::unary_call& asked) {
        common::io_pool::spawn_here(
            [job = std::make_shared<unary_job>(parts, asked), name, &needs,
             &does] { return job->run(name, needs, does); });
      });
}

struct unary_method {
  std::string_view path;
  const common::permission& needs;
  method& does;
};

constexpr unary_method unary_methods[] = {
    {"/conflux.v1.ConfigService/FetchConfig", reads, fetch_config},
    {"/conflux.v1.ManagementService/PublishConfig", writes,
     release<v1::PublishConfigRequest, publish>},
    {"/conflux.v1.ManagementService/RollbackConfig", writes,
     release<v1::RollbackConfigRequest, rollback>}};

// -- Watch --------------------------------------------------------------------

constexpr std::string_view watch_method = "/conflux.v1.WatcherService/Watch";

std::string message_of(const notice& told) {
  constexpr std::array types{v1::ChangeEvent::UPSERT, v1::ChangeEvent::DELETE,
                             v1::ChangeEvent::LAGGED};
  const auto name = name_of_key(told.key).value_or(pb::Name{});
  v1::ChangeEvent out;
  out.set_event_type(types[std::to_underlying(told.what)]);
  auto& config = *out.mutable_identifier();
  config.set_tenant(name.tenant());
  config.set_app(name.app());
  config.set_env(name.env());
  config.set_config_name(name.name());
  out.set_new_version(told.version);
  out.set_description(to_utf8(told.description));
  if (told.time_ms != 0) {
    auto& time = *out.mutable_timestamp();
    time.set_seconds(static_cast<std::int64_t>(told.time_ms / 1'000));
    time.set_nanos(static_cast<std::int32_t>(told.time_ms % 1'000 * 1'000'000));
  }
  return out.SerializeAsString();
}

/// Used by the connection's thread.
class grpc_watch final : public rpc::stream_events {
public:
  grpc_watch(parts_ptr parts, std::shared_ptr<rpc::stream> to)
      : parts_(std::move(parts)), to_(std::move(to)),
        address_(address_of(to_->peer())) {}

  /// While the stream's handler runs. False: it was refused.
  bool open() {
    auto who = let_in(
        *parts_, {watch_method, reads, address_, to_->header("authorization")});
    if (who && parts_->traffic) {
      if (auto place = parts_->traffic->hold())
        place_.emplace(std::move(*place));
      else
        who = std::unexpected(std::move(place.error()));
    }
    if (!who) {
      to_->close(std::move(who.error()));
      return false;
    }
    watches_ = std::make_unique<subscription>(parts_->node, *parts_->shared,
                                              std::move(*who));
    return true;
  }

  awaitable<void> run() {
    auto why = co_await serve();
    to_->close(std::move(why));
    watches_.reset();
  }

private:
  void on_message(std::string_view message) override {
    if (std::exchange(has_request_, true))
      return to_->close(
          {errc::invalid_argument, "Watch accepts only one request"});
    request_ = message;
    wake();
  }
  bool on_half_close() override { return true; }
  void on_end() override {
    is_over_ = true;
    wake();
  }
  void wake() {
    if (watches_)
      watches_->wake();
  }

  awaitable<result<void>> subscribe() {
    const auto bytes = std::exchange(request_, {});
    result<void> parsed;
    std::vector<std::string> keys;
    bool confirms = false;
    std::function<void()> read_keys = [&] {
      const auto wanted = parse<v1::WatchRequest>(bytes);
      if (!wanted) {
        parsed = std::unexpected(wanted.error());
        return;
      }
      confirms = wanted->confirm();
      for (const auto& one : wanted->configs_to_watch())
        keys.push_back(one.tenant() + '/' + one.app() + '/' + one.env() + '/'
                       + one.config_name());
    };
    const auto ran =
        co_await common::offload_if_large(bytes.size(), std::move(read_keys));
    if (!ran || !parsed)
      co_return ran ? parsed : ran;
    auto added = co_await watches_->add(std::move(keys));
    if (added && confirms) {
      v1::ChangeEvent first;
      first.set_event_type(v1::ChangeEvent::SUBSCRIBED);
      to_->write({.text = first.SerializeAsString()});
    }
    co_return added;
  }

  /// Gives why the stream ends.
  awaitable<error> serve() {
    const auto& time = parts_->node.time();
    for (const auto last = time.steady() + request_patience; !has_request_;) {
      if (is_over_ || time.steady() >= last)
        co_return error{errc::invalid_argument, "no WatchRequest was received"};
      if (const auto allowed = watches_->may_go_on(); !allowed)
        co_return allowed.error();
      co_await watches_->wait(watches_->next_check(last - time.steady()));
    }
    const auto begun = co_await subscribe();
    if (!begun)
      co_return begun.error();
    frontend::stream_source source = [this](frontend::stream_sink& sink) {
      return step(sink);
    };
    co_await frontend::pump(*watches_, *to_, std::move(source));
    co_return ended_by_;
  }

  awaitable<frontend::next_call> step(frontend::stream_sink& sink) {
    // While the stream has no room, the subscription keeps what comes.
    const bool is_behind = !unsent_.empty();
    if (!is_behind)
      unsent_ = co_await watches_->take();
    if (is_over_)
      co_return std::nullopt;
    if (auto allowed = watches_->may_go_on(); !allowed) {
      ended_by_ = std::move(allowed.error());
      co_return std::nullopt;
    }
    auto sent = unsent_.begin();
    while (sent != unsent_.end() && !sink.is_full()
           && sink.offer(message_of(**sent)))
      ++sent;
    unsent_.erase(unsent_.begin(), sent);
    co_return is_behind&& unsent_.empty()
        ? watches_->now()
        : watches_->next_check(idle_look_every);
  }

  const parts_ptr parts_;
  const std::shared_ptr<rpc::stream> to_;
  const std::string address_;
  std::optional<common::traffic_control::place> place_;
  std::unique_ptr<subscription> watches_; ///< null: refused, or over
  std::string request_;
  std::vector<notice_ptr> unsent_;
  error ended_by_{errc::cancelled, {}};
  bool has_request_ = false;
  bool is_over_ = false;
};

} // namespace

void add_services(rpc::method_table& to, api::node& node,
                  std::shared_ptr<const door> shared,
                  std::shared_ptr<common::traffic_control> traffic) {
  const auto parts = std::make_shared<const service_parts>(
      service_parts{node, std::move(shared), std::move(traffic)});
  for (const auto& each : unary_methods)
    add_unary(to, parts, each.path, each.needs, each.does);
  to[std::string(watch_method)] =
      rpc::stream_handler([parts](std::shared_ptr<rpc::stream> opened) {
        auto one = std::make_shared<grpc_watch>(parts, std::move(opened));
        if (one->open())
          common::io_pool::spawn_here([one] { return one->run(); });
        return one;
      });
}

std::vector<std::string_view> grpc_method_paths() {
  std::vector<std::string_view> out;
  for (const auto& each : unary_methods)
    out.push_back(each.path);
  out.push_back(watch_method);
  return out;
}

} // namespace muster::conflux
