#include "protocols/apis/nacos/grpc/bi_stream.hpp"

#include <charconv>
#include <utility>

#include <spdlog/spdlog.h>

#include "protocols/base/async/ask.hpp"
#include "protocols/base/text/json.hpp"
#include "protocols/apis/nacos/codec/json_fields.hpp"

namespace muster::nacos::remote {

namespace {

constexpr common::json_limits stream_json{
  .text_bytes_max = 1U << 20U,
  .depth_max = 64,
  .memory_bytes_max = 4U << 20U,
  .ignore_rest = true};
constexpr std::size_t labels_max = 256;
constexpr std::size_t client_ip_bytes_max = 1'024;

/// Who is there, from the set-up's body.
api::client_info read_info(json_fields& in, const envelope& wire) {
  api::client_info info;
  info.client_ip = wire.client_ip;
  info.version = in.text_or("clientVersion");
  if (const auto* labels = in.object("labels")) {
    for (const auto& [name, value] : labels->members()) {
      if (value.is(common::json_kind::null) || value.is_structure()
          || info.labels.size() >= labels_max)
        continue;
      info.labels.emplace_back(name, value.text());
      if (name == "AppName")
        info.app = value.text();
    }
  }
  return info;
}

cache_report read_cache(json_fields& in) {
  cache_report out;
  if (const auto* metrics = in.object("metrics"))
    for (const auto& [name, value] : metrics->members())
      out.emplace(name, value.text());
  return out;
}

} // namespace

void bi_stream::on_message(std::string_view message) {
  // Its body would be ignored as too long; do not spend time on its envelope.
  if (message.size() > 2 * stream_json.text_bytes_max)
    return;
  const auto wire = parse_envelope(message);
  if (!wire)
    return;
  // It is stored with the client's changes.
  if (wire->client_ip.size() > client_ip_bytes_max)
    return stream_->close(
        {errc::invalid_argument, "clientIp is longer than 1024 bytes"});
  if (wire->type == connection_setup)
    set_up(*wire);
  else if (client_ && wire->type.ends_with("Response"))
    answered(*wire);
}

void bi_stream::on_unread_input() {
  if (client_)
    client_->touch(parts_.node.time().steady());
}

/// False: there are too many clients, and the stream ends as Nacos ends it.
bool bi_stream::take_place(const api::client_info& who) {
  if (!parts_.traffic)
    return true;
  auto place = parts_.traffic->connect(who.remote_address);
  if (!place) {
    spdlog::debug("rejected the SDK client at {}: {}", stream_->peer(),
                  place.error().message);
    stream_->close({errc::ok, {}});
    return false;
  }
  place_.emplace(std::move(*place));
  return true;
}

void bi_stream::set_up(const envelope& wire) {
  const auto body = common::parse_json(wire.body, stream_json);
  if (!body || !(*body)->is(common::json_kind::object))
    return;
  json_fields in(**body);
  auto info = read_info(in, wire);
  const auto wants_ack = in.object("abilityTable") != nullptr;
  if (!in.good())
    return;
  // A second set-up on the same stream is answered, but changes nothing.
  if (client_) {
    if (wants_ack)
      client_->send_setup_ack();
    return;
  }
  info.connection_id
    = parts_.clients.id_of(stream_->peer(), parts_.node.time().wall());
  info.remote_address = parse_peer(stream_->peer()).ip;
  if (info.client_ip.empty())
    info.client_ip = info.remote_address;
  if (!take_place(info))
    return;
  const auto fresh = std::make_shared<client>(
      info, stream_, parts_.node.facts().advertised_ip, parts_.node.time(),
      parts_.auth,
      [&clients = parts_.clients](client& one) { clients.remove(one); });
  auto actor = parts_.node.connect(std::move(info), fresh);
  if (!actor) {
    place_.reset();
    stream_->close(actor.error());
    return;
  }
  fresh->attach(std::move(*actor));
  client_ = fresh;
  // The newest stream of a transport wins.
  if (const auto before = parts_.clients.add(fresh))
    before->close("replaced by a newer stream on the same connection");
  if (wants_ack)
    fresh->send_setup_ack();
}

void bi_stream::answered(const envelope& wire) {
  const auto body = common::parse_json(wire.body, stream_json);
  if (!body || !(*body)->is(common::json_kind::object))
    return;
  json_fields in(**body);
  // Only the id and the code count: some clients answer with another type, or
  // say `success: false` and mean it well.
  const auto id = in.text_or("requestId");
  const auto ok = in.number("resultCode", 200) == 200;
  api::push_answered answer{0, ok && in.good()};
  std::from_chars(id.data(), id.data() + id.size(), answer.request_id);
  if (const auto reader = client_->take_reader(answer.request_id))
    reader(read_cache(in));
  else
    common::tell(client_->actor(), answer);
}

void bi_stream::on_end() {
  drop_client();
  stream_.reset();
}

void bi_stream::drop_client() {
  place_.reset();
  const auto last = std::exchange(client_, nullptr);
  if (!last)
    return;
  parts_.clients.remove(*last);
  last->mark_ended();
  parts_.limits.release_all(last.get());
  common::tell(last->actor(), api::stream_closed{});
}

} // namespace muster::nacos::remote
