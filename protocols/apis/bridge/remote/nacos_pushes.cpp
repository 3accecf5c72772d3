#include "protocols/apis/bridge/remote/nacos_pushes.hpp"

#include <map>
#include <optional>
#include <set>
#include <utility>
#include <vector>

#include <boost/asio/redirect_error.hpp>
#include <boost/asio/steady_timer.hpp>
#include <boost/asio/use_awaitable.hpp>

#include "bridge/nacos_payload.pb.h"
#include "protocols/base/async/run_all.hpp"
#include "protocols/base/text/json_out.hpp"
#include "protocols/outbound/http2/client_session.hpp"
#include "protocols/outbound/urls.hpp"

namespace muster::bridge {

namespace {

class push_session final : public outbound::http2_client_session {
public:
  push_session(const boost::asio::any_io_executor& executor,
               nacos_client& client,
               const nacos_format::service_counts& services,
               push_receiver& receiver, bool& is_complete)
      : client_(client), services_(services), receiver_(receiver),
        is_complete_(is_complete), url_(client.endpoint().url()),
        link_(executor, silence_max, client.endpoint().options().stop),
        wakeup_(executor) {
    url_.port = static_cast<std::uint16_t>(url_.port + grpc_port_offset);
  }

  async<void> run();

private:
  static constexpr unsigned grpc_port_offset = 1'000;
  static constexpr milliseconds tick{250};
  static constexpr milliseconds health_check_interval{3'000};
  static constexpr milliseconds silence_max{10'000};
  static constexpr std::size_t message_bytes_max = 64U << 20U;
  /// A new connection drops the subscriptions of services that are gone.
  static constexpr std::size_t obsolete_subscriptions_max = 10'000;

  struct open_call {
    std::string received;
    std::optional<service_key> subscription;
  };

  stream_id start(std::string_view path) {
    const auto stream = start_grpc_call(
        url_.is_secure, outbound::authority(url_.host, url_.port), path);
    calls_.try_emplace(stream);
    return stream;
  }
  void send(stream_id stream, std::string type, std::string json);
  void subscribe(service_key key);
  void send_due_requests();
  void on_data(stream_id stream, std::string_view bytes) override;
  void on_stream_end(stream_id stream) override {
    calls_.erase(stream);
    if (stream == pushes_)
      end("Nacos closed the stream");
  }
  void on_push(const std::string& type, const common::json_value& body);
  void on_response(const open_call& call, const common::json_value& body);
  /// An empty reason means that a new connection is all it takes.
  void end(std::string reason) {
    if (!end_reason_)
      end_reason_ = std::move(reason);
    link_.cancel();
    wakeup_.cancel();
  }
  async<void> read_loop();
  async<void> write_loop();

  nacos_client& client_;
  const nacos_format::service_counts& services_;
  push_receiver& receiver_;
  bool& is_complete_;
  const std::size_t server_ = client_.endpoint().server_in_use();
  http_url url_;
  outbound::connection link_;
  boost::asio::steady_timer wakeup_;
  stream_id pushes_ = 0;
  std::map<stream_id, open_call> calls_;
  std::set<service_key> requested_;
  std::vector<service_key> queued_;
  steady_time next_tick_, next_health_check_;
  bool is_registered_ = false, has_refusal_ = false;
  std::optional<std::string> end_reason_;
};

void push_session::send(stream_id stream, std::string type, std::string json) {
  wire::NacosPayload payload;
  auto& metadata = *payload.mutable_metadata();
  metadata.set_type(std::move(type));
  metadata.set_client_ip("127.0.0.1");
  const auto add_header = [&metadata](const char* name, std::string value) {
    auto& header = *metadata.add_headers();
    header.set_name(name);
    header.set_value(std::move(value));
  };
  add_header("app", std::string(nacos_format::client_name));
  add_header("accessToken", client_.token());
  payload.mutable_body()->set_json(std::move(json));
  send_grpc_message(stream, payload.SerializeAsString(), stream != pushes_);
}

void push_session::subscribe(service_key key) {
  std::string json;
  common::json_out out(json);
  out.object().member("namespace", key.space).member("groupName", key.group);
  out.member("serviceName", key.service).member("clusters", "");
  out.member("subscribe", true).end();
  const auto stream = start("/Request/request");
  calls_[stream].subscription = std::move(key);
  send(stream, "SubscribeServiceRequest", std::move(json));
}

void push_session::send_due_requests() {
  if (client_.endpoint().server_in_use() != server_)
    return end({});
  const auto now = client_.now();
  // Requests fail until Nacos has registered the connection.
  if (now >= next_health_check_) {
    send(start("/Request/request"), "HealthCheckRequest", "{}");
    next_health_check_ = now + (is_registered_ ? health_check_interval : tick);
  }
  if (!is_registered_)
    return;
  if (now >= next_tick_) {
    next_tick_ = now + tick;
    for (const auto& [key, counts] : services_)
      if (requested_.insert(key).second)
        queued_.push_back(key);
    if (requested_.size() > services_.size() + obsolete_subscriptions_max)
      end({});
  }
  for (; !queued_.empty() && calls_.size() <= parallel_requests;
       queued_.pop_back())
    subscribe(std::move(queued_.back()));
  is_complete_ = !has_refusal_;
}

void push_session::on_data(stream_id stream, std::string_view bytes) {
  constexpr std::size_t prefix_bytes = 5;
  auto& call = calls_[stream];
  call.received += bytes;
  while (call.received.size() >= prefix_bytes) {
    std::size_t size = 0;
    for (const char byte : std::string_view(call.received).substr(1, 4))
      size = size << 8U | static_cast<unsigned char>(byte);
    if (size > message_bytes_max)
      return end("a message is larger than 64 MiB");
    if (call.received.size() < prefix_bytes + size)
      return;
    wire::NacosPayload payload;
    const bool is_payload =
        payload.ParseFromString(call.received.substr(prefix_bytes, size));
    call.received.erase(0, prefix_bytes + size);
    const auto body = common::parse_json(payload.body().json(),
                                         {.text_bytes_max = message_bytes_max});
    if (!is_payload || !body)
      return end("a message is malformed");
    if (stream == pushes_)
      on_push(payload.metadata().type(), **body);
    else
      on_response(call, **body);
  }
}

void push_session::on_push(const std::string& type,
                           const common::json_value& body) {
  if (type == "ConnectResetRequest")
    return end({});
  if (type == "NotifySubscriberRequest") {
    // A push does not name its namespace.
    const auto& info = body["serviceInfo"];
    service_key key{{},
                    std::string(info["groupName"].text()),
                    std::string(info["name"].text())};
    std::vector<service_key> namesakes;
    for (auto at = requested_.begin(); at != requested_.end();
         at = requested_.lower_bound({key.space + '\0', {}, {}})) {
      key.space = at->space;
      if (requested_.contains(key))
        namesakes.push_back(key);
    }
    for (const auto& namesake : namesakes)
      receiver_.on_push(namesake, namesakes.size() == 1 ? &info : nullptr,
                        false);
  }
  std::string json;
  common::json_out out(json);
  out.object().member("resultCode", 200);
  out.member("requestId", body["requestId"].text()).end();
  send(pushes_, type.substr(0, type.rfind("Request")) + "Response",
       std::move(json));
}

void push_session::on_response(const open_call& call,
                               const common::json_value& body) {
  const auto code = body["errorCode"].text();
  if (body["resultCode"].text() == "200") {
    is_registered_ = true;
    if (call.subscription)
      receiver_.on_push(*call.subscription, &body["serviceInfo"], true);
  } else if (call.subscription && code == "400") {
    has_refusal_ = true;
  } else if (is_registered_ && (call.subscription || code != "301")) {
    end("Nacos refused a request with the code " + std::string(code));
  }
}

async<void> push_session::read_loop() {
  for (std::string bytes; !end_reason_; bytes.clear()) {
    const auto size = co_await link_.read(bytes);
    if (!size)
      end(size.error().detail);
    else if (*size == 0 || !receive(bytes))
      end("the connection was closed");
    if (is_registered_)
      link_.expires_after(silence_max);
    wakeup_.cancel();
  }
  co_return result<void>();
}

async<void> push_session::write_loop() {
  while (!end_reason_) {
    send_due_requests();
    const auto bytes = unsent();
    if (end_reason_)
      break;
    if (bytes.empty()) {
      boost::system::error_code ignored;
      wakeup_.expires_after(tick);
      co_await wakeup_.async_wait(
          boost::asio::redirect_error(boost::asio::use_awaitable, ignored));
    } else if (const auto sent = co_await link_.write(bytes); !sent) {
      end(sent.error().detail);
    }
  }
  co_return result<void>();
}

async<void> push_session::run() {
  auto options = client_.endpoint().options();
  options.tls.alpn = "h2";
  auto opened = co_await link_.connect(url_.host, url_.port, options.addresses);
  if (opened && url_.is_secure)
    opened = co_await link_.start_tls(url_.host, options.tls);
  if (!opened)
    end(opened.error().detail);
  pushes_ = start("/BiRequestStream/requestBiStream");
  std::string setup;
  common::json_out out(setup);
  out.object().member("clientVersion", nacos_format::client_name);
  out.key("labels").object().member("source", "sdk").member("module", "naming");
  out.member("AppName", nacos_format::client_name).end().end();
  send(pushes_, "ConnectionSetupRequest", std::move(setup));
  const common::numbered_step loop = [this](std::size_t number) {
    return number == 0 ? read_loop() : write_loop();
  };
  co_await common::run_all(2, loop);
  is_complete_ = false;
  const auto reason = end_reason_.value_or("");
  if (reason.empty())
    co_return result<void>();
  co_return fail(errc::unavailable,
                 "no pushes from " + outbound::authority(url_.host, url_.port)
                     + ": " + reason);
}

} // namespace

async<void> receive_pushes(nacos_client& client,
                           const nacos_format::service_counts& services,
                           push_receiver& receiver, bool& is_complete) {
  const auto executor = co_await boost::asio::this_coro::executor;
  push_session session(executor, client, services, receiver, is_complete);
  co_return co_await session.run();
}

} // namespace muster::bridge
