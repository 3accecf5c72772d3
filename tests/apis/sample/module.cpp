#include "tests/apis/sample/module.hpp"

#include <atomic>
#include <google/protobuf/wrappers.pb.h>

#include "protocols/frontend/module/api_module.hpp"
#include "protocols/frontend/watch/adapters.hpp"

namespace muster::sample {
namespace {

using boost::asio::awaitable;

/// Shared by the job and the handlers, on all threads.
struct counter : common::product_dependencies {
  std::atomic<std::uint64_t> ticks{0};
  milliseconds period{};
  std::shared_ptr<frontend::watch_group> streams;
};

awaitable<http::response> get_ticks(common::context& c) {
  const auto& state = c.dependencies<counter>();
  co_return http::reply(200, "text/plain", std::to_string(state.ticks));
}

awaitable<void> send_ticks(common::context& c, http::body_writer& to) {
  const auto& state = c.dependencies<counter>();
  frontend::watcher changes(state.streams);
  frontend::stream_source source =
      [&](frontend::stream_sink& sink) -> awaitable<frontend::next_call> {
    if (changes.group().is_stopped())
      co_return std::nullopt;
    sink.offer(std::to_string(state.ticks));
    co_return changes.now() + state.period;
  };
  co_await frontend::pump(changes, to, c.client, std::move(source), {});
}

awaitable<http::response> stream_ticks(common::context& c) {
  co_return frontend::sse_response(
      [&c](auto& to) { return send_ticks(c, to); });
}

awaitable<result<std::string>> get_by_grpc(pipeline::grpc_call& call,
                                           const rpc::unary_call& /*from*/) {
  google::protobuf::UInt64Value response;
  response.set_value(call.dependencies<counter>().ticks);
  co_return response.SerializeAsString();
}

constexpr common::permission logged_in{common::scope::accounts,
                                       common::action::read,
                                       common::resource::identity, "sample"};

constexpr common::route routes[] = {
    {http::method::get, "/sample/ticks", logged_in, {}, &get_ticks},
    {.verb = http::method::get,
     .pattern = "/sample/ticks/stream",
     .needs = logged_in,
     .call = &stream_ticks,
     .long_poll = true}};

constexpr pipeline::grpc_method methods[] = {
    {"Ticks", "Get", logged_in, &get_by_grpc}};

class sample_module final : public frontend::api_module {
public:
  result<void> start(const frontend::module_context& context) override {
    state_->period = milliseconds{context.settings.of<api_settings>().tick_ms};
    state_->streams = std::make_shared<frontend::watch_group>(context.watches);
    job_.emplace(context.jobs,
                 api::job_spec{.name = "sample_ticks",
                               .timing = {.interval = state_->period}});
    job_->start([state = state_](frontend::job_round&) -> awaitable<bool> {
      ++state->ticks;
      co_return true;
    });
    return {};
  }

  frontend::api_tables tables() const override {
    return {{{.name = "sample",
              .context_path = {},
              .routes = routes,
              .parts = state_}},
            {{"sample", "sample", methods, state_}}};
  }

  void stop() override {
    job_.value().stop();
    job_.reset();
    state_->streams->stop();
  }

private:
  const std::shared_ptr<counter> state_ = std::make_shared<counter>();
  std::optional<frontend::job> job_;
};

} // namespace

std::unique_ptr<frontend::api_module> make_module() {
  return std::make_unique<sample_module>();
}

} // namespace muster::sample
