#include "protocols/apis/conflux/grpc/services.hpp"

#include <array>
#include <functional>
#include <map>
#include <string>
#include <utility>
#include <vector>

#include "actors/core/base/ascii.hpp"
#include "actors/core/base/utf8.hpp"
#include "doors/conflux_v1.pb.h"
#include "protocols/apis/conflux/http/responses.hpp"
#include "protocols/apis/conflux/operations/request_fields.hpp"
#include "protocols/apis/conflux/watch/subscription.hpp"
#include "protocols/base/async/io_pool.hpp"
#include "protocols/base/async/offload.hpp"
#include "protocols/frontend/watch/adapters.hpp"

namespace muster::conflux {

namespace {

namespace v1 = ::conflux::v1;

/// The timeout for a stream's only request message.
constexpr milliseconds grpc_request_timeout{10'000};
constexpr milliseconds idle_poll_interval{15'000};

const api_context& shared_by(const pipeline::grpc_call& of) {
  return of.dependencies<api_context>();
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
    by_name.emplace(ascii::lower(name), value);
  };
  for (const auto& [name, value] : wanted.labels())
    add(name, value);
  asked.each_header([&](std::string_view name, std::string_view value) {
    constexpr std::string_view prefix = "x-client-label-";
    if (name.starts_with(prefix))
      add(name.substr(prefix.size()), value);
  });
  return extract::labels(all);
}

awaitable<result<std::string>> fetch_config(const call& by,
                                            const rpc::unary_call& asked) {
  const auto wanted = parse<v1::FetchConfigRequest>(asked.request());
  MUSTER_CO_TRY(wanted);
  pb::Name name;
  name.set_tenant(wanted->identifier().tenant());
  name.set_app(wanted->identifier().app());
  name.set_env(wanted->identifier().env());
  name.set_name(wanted->identifier().config_name());
  auto labels = labels_of(*wanted, asked);
  MUSTER_CO_TRY(labels);
  auto got = co_await fetch(by, std::move(name), std::move(*labels));
  MUSTER_CO_TRY(got);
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
  // Sort the labels so that a retried call yields the same request.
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
  MUSTER_CO_TRY(wanted);
  auto given = arguments_of(*wanted);
  const auto done = co_await What(by, std::move(given));
  MUSTER_CO_TRY(done);
  const json::object& body = done->body.as_object();
  v1::ReleaseResponse out;
  if (const auto* proposal = body.if_contains("proposal_id"))
    out.set_proposal_id(std::string(proposal->as_string()));
  else
    out.set_version(body.at("version_id").to_number<std::uint64_t>());
  co_return out.SerializeAsString();
}

template <method& Does>
awaitable<result<std::string>> serve_unary(pipeline::grpc_call& admitted,
                                           const rpc::unary_call& asked) {
  const call by{admitted.node(),
                shared_by(admitted),
                admitted.meta(),
                admitted.caller(),
                std::string(asked.header("x-idempotency-key")),
                &admitted.is_checked,
                admitted.client_ip()};
  auto done = co_await Does(by, asked);
  co_return done;
}

// -- Watch --------------------------------------------------------------------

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
  explicit grpc_watch(std::shared_ptr<pipeline::grpc_call> admitted)
      : call_(std::move(admitted)), to_(call_->stream()),
        watches_(std::make_unique<subscription>(
            call_->node(), shared_by(*call_), call_->monitor(),
            call_->is_checked, call_->client_ip())) {}

  awaitable<void> run() {
    auto why = co_await serve();
    call_->close(std::move(why));
    watches_.reset();
  }

private:
  void on_message(std::string_view message) override {
    if (std::exchange(has_request_, true))
      return call_->close(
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

  /// Returns the reason why the stream ends.
  awaitable<error> serve() {
    const auto& time = call_->node().time();
    for (const auto last = time.steady() + grpc_request_timeout;
         !has_request_;) {
      if (is_over_ || time.steady() >= last)
        co_return error{errc::invalid_argument, "no WatchRequest was received"};
      if (const auto allowed = watches_->check_can_continue(); !allowed)
        co_return allowed.error();
      co_await watches_->wait(last);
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
    // While the stream is full, the subscription buffers new notices.
    const bool is_behind = !unsent_.empty();
    if (!is_behind)
      unsent_ = co_await watches_->take();
    if (is_over_)
      co_return std::nullopt;
    if (auto allowed = watches_->check_can_continue(); !allowed) {
      ended_by_ = std::move(allowed.error());
      co_return std::nullopt;
    }
    auto sent = unsent_.begin();
    while (sent != unsent_.end() && !sink.is_full()
           && sink.offer(message_of(**sent)))
      ++sent;
    unsent_.erase(unsent_.begin(), sent);
    const bool has_caught_up = is_behind && unsent_.empty();
    co_return watches_->now()
        + (has_caught_up ? milliseconds{0} : idle_poll_interval);
  }

  const std::shared_ptr<pipeline::grpc_call> call_;
  const std::shared_ptr<rpc::stream> to_;
  std::unique_ptr<subscription> watches_; ///< null after the end
  std::string request_;
  std::vector<notice_ptr> unsent_;
  error ended_by_{errc::cancelled, {}};
  bool has_request_ = false;
  bool is_over_ = false;
};

std::shared_ptr<rpc::stream_events>
open_watch(const std::shared_ptr<pipeline::grpc_call>& admitted) {
  auto one = std::make_shared<grpc_watch>(admitted);
  common::io_pool::spawn_here([one] { return one->run(); });
  return one;
}

constexpr auto changes_config =
    in_tenant(common::action::write, common::audited::by_action,
              common::audit_subject::config);

constexpr pipeline::grpc_method grpc_methods[] = {
    {"conflux.v1.ConfigService", "FetchConfig", reads,
     &serve_unary<fetch_config>},
    {"conflux.v1.ManagementService", "PublishConfig", changes_config,
     &serve_unary<release<v1::PublishConfigRequest, publish>>},
    {"conflux.v1.ManagementService", "RollbackConfig", changes_config,
     &serve_unary<release<v1::RollbackConfigRequest, rollback>>},
    {.service = "conflux.v1.WatcherService",
     .name = "Watch",
     .needs = reads,
     .stream = &open_watch}};

} // namespace

pipeline::grpc_api grpc_services(std::shared_ptr<const api_context> shared) {
  return {.product = "conflux",
          .package = {},
          .methods = grpc_methods,
          .parts = std::move(shared),
          .audits_itself = true,
          .audits_paths = true};
}

} // namespace muster::conflux
