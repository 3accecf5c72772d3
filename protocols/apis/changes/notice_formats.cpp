#include "protocols/apis/changes/notice_formats.hpp"

#include <algorithm>
#include <optional>
#include <utility>

#include "actors/core/base/base64.hpp"
#include "actors/core/base/utc_text.hpp"
#include "actors/core/base/utf8.hpp"
#include "actors/core/model/policy/rules.hpp"
#include "actors/support/crypto/primitives.hpp"
#include "protocols/apis/changes/change_views.hpp"
#include "protocols/base/http/params.hpp"
#include "protocols/base/text/json.hpp"

namespace muster::changes {

namespace {
namespace formatting {

using pb::changes::Notice;
using pb::policies::Webhook;

/// The last attempt is about 34 minutes after the first.
constexpr std::uint32_t tries_max = 12;
constexpr std::uint64_t first_delay_ms = 1'000;
/// Three such texts fit in WeCom's 2,048 bytes, also after escaping.
constexpr std::size_t quoted_bytes_max = 300;
/// WeCom has the lowest limit of the chats.
constexpr std::size_t combined_bytes_max = 1'900;
/// The range that the Standard Webhooks specification recommends.
constexpr std::size_t key_bytes_min = 24;
constexpr std::size_t key_bytes_max = 64;

struct message {
  Webhook webhook;
  Notice notice;
  std::string id;
  std::string datacenter;
};

std::optional<std::string> key_in(std::string_view secret) {
  if (!secret.starts_with(secret_prefix))
    return std::nullopt;
  secret.remove_prefix(secret_prefix.size());
  return decode(base64::plain,
                secret.substr(0, secret.find_last_not_of('=') + 1));
}

std::string sign(std::string_view key, std::string_view text) {
  return encode(base64::plain, crypto::hmac(EVP_sha256(), key, text));
}

// -- Standard Webhooks --------------------------------------------------------

void fill_standard(const message& from, outbound::request& out,
                   std::uint64_t now_ms) {
  const auto& notice = from.notice;
  common::json_out json(out.body);
  json.object()
      .member("type", notice.type())
      .member("timestamp", rfc3339_millis(notice.time_ms()))
      .key("data")
      .object();
  const auto add_text = [&json](const char* name, const std::string& text) {
    if (!text.empty())
      json.member(name, text);
  };
  if (notice.has_scope())
    add_scope(json, notice.scope());
  add_text("datacenter", from.datacenter);
  add_text(notice.type().starts_with("service.") ? "service" : "config",
           notice.subject());
  add_text("change", notice.change());
  add_text("actor", notice.actor());
  add_text("note", notice.comment());
  if (!notice.change().empty())
    json.member("approvals", notice.approvals());
  if (!notice.change().empty() || notice.type().starts_with("policy."))
    json.member("approvalsNeeded", notice.approvals_needed());
  json.end().end();
  const auto seconds = std::to_string(now_ms / 1'000);
  out.set_header("webhook-id", from.id);
  out.set_header("webhook-timestamp", seconds);
  out.set_header("webhook-signature",
                 "v1,"
                     + sign(key_in(from.webhook.secret()).value_or(""),
                            from.id + '.' + seconds + '.' + out.body));
}

// -- chat ---------------------------------------------------------------------

/// Keeps a user's text on its line, and keeps it from mentioning anyone or
/// becoming a link with another label. All of that markup starts with `<`.
std::string quoted(std::string_view text, Webhook::Format format) {
  const bool is_slack = format == Webhook::SLACK;
  std::string out;
  for (const char c : to_utf8(text)) {
    if (out.size() >= quoted_bytes_max)
      return out.substr(0, utf8_prefix(out)) + "...";
    if (c == '<')
      out += is_slack ? "&lt;" : "\xEF\xBC\x9C"; // its full-width form
    else if (is_slack && (c == '>' || c == '&'))
      out += c == '>' ? "&gt;" : "&amp;";
    else
      out += static_cast<unsigned char>(c) < 0x20 ? ' ' : c;
  }
  return out;
}

constexpr std::pair<std::string_view, std::string_view> predicates[] = {
    {"change.created", "was requested"},
    {"change.approved", "was approved"},
    {"change.emergency", "skipped its approval as an EMERGENCY"},
    {"change.completed", "was completed"},
    {"change.rejected", "was rejected"},
    {"change.canceled", "was canceled"},
    {"change.stale", "is stale and must be requested again"},
    {"change.failed", "has failed"},
    {"change.stage_started", "has begun a stage"},
    {"change.paused", "was paused"},
    {"change.resumed", "was resumed"},
    {"change.promoted", "was promoted to its next stage"},
    {"change.rolled_back", "was ROLLED BACK"},
    {"config.published", "was published"},
    {"config.deleted", "was deleted"},
    {"policy.changed", "was set"},
    {"policy.removed", "was removed"},
    {"service.unavailable", "has no healthy instance"},
    {"service.recovered", "has healthy instances again"}};

std::string sentence_of(const Notice& notice, Webhook::Format format) {
  const auto* known =
      std::ranges::find(predicates, notice.type(),
                        &std::pair<std::string_view, std::string_view>::first);
  if (known == std::end(predicates))
    return "This is a test of the webhook.";
  const auto& type = notice.type();
  const auto scope =
      quoted(model::policies::scope_in_words(notice.scope()), format);
  const auto subject = quoted(notice.subject(), format) + " in " + scope;
  std::string out = "The policy of " + scope;
  if (type.starts_with("change."))
    out = "The change " + notice.change() + " of " + subject;
  else if (!type.starts_with("policy."))
    out = "The " + type.substr(0, type.find('.')) + ' ' + subject;
  out.append(" ").append(known->second);
  if (!notice.actor().empty() && known->second.starts_with("was"))
    out += " by " + quoted(notice.actor(), format);
  else if (!notice.actor().empty())
    out += " (" + quoted(notice.actor(), format) + ')';
  return out + '.';
}

std::string chat_text(const Notice& notice, Webhook::Format format) {
  auto out = sentence_of(notice, format);
  if (!notice.comment().empty())
    out += "\nNote: " + quoted(notice.comment(), format);
  if (!notice.change().empty() && notice.approvals_needed() != 0)
    out += "\nApprovals: " + std::to_string(notice.approvals()) + " of "
           + std::to_string(notice.approvals_needed());
  if (!notice.change().empty())
    out += "\nmusterctl change show " + notice.change();
  return out;
}

/// Returns the message without its sender, and how many notices it has.
std::pair<std::string, std::size_t>
combined_text(std::span<const queued_notice> notices, Webhook::Format format) {
  std::string list;
  std::size_t count = 0;
  for (; count < notices.size(); ++count) {
    // They are late, and urgent ones come first, so each has its time.
    const auto& notice = notices[count].delivery->notice();
    auto entry = '\n' + rfc3339_seconds(notice.time_ms()) + ' '
                 + sentence_of(notice, format);
    if (!notice.comment().empty())
      entry += " Note: " + quoted(notice.comment(), format);
    if (list.size() + entry.size() > combined_bytes_max)
      break;
    list += entry;
  }
  if (count < 2)
    return {chat_text(notices.front().delivery->notice(), format), 1};
  return {std::to_string(count) + " events" + list, count};
}

void fill_chat(const Webhook& webhook, const std::string& text,
               outbound::request& out, std::uint64_t now_ms) {
  const auto format = webhook.format();
  const auto& secret = webhook.secret();
  common::json_out json(out.body);
  json.object();
  if (format == Webhook::SLACK) {
    json.member("text", text).member("mrkdwn", false);
  } else if (format == Webhook::FEISHU) {
    json.member("msg_type", "text").key("content").object();
    json.member("text", text).end();
    // Feishu's key is the text that DingTalk signs.
    if (const auto seconds = std::to_string(now_ms / 1'000); !secret.empty())
      json.member("timestamp", seconds)
          .member("sign", sign(seconds + '\n' + secret, {}));
  } else {
    json.member("msgtype", "text").key("text").object();
    json.member("content", text).end();
    if (const auto time = std::to_string(now_ms); !secret.empty())
      out.url.query +=
          (out.url.query.empty() ? "timestamp=" : "&timestamp=") + time
          + "&sign=" + common::url_encode(sign(secret, time + '\n' + secret));
  }
  json.end();
}

/// DingTalk and WeCom accept 20 messages a minute, Feishu 100 and Slack 60.
/// DingTalk blocks a robot for ten minutes if it sends more.
milliseconds spacing_of(Webhook::Format format) {
  if (format == Webhook::STANDARD)
    return milliseconds{0};
  const bool is_slow = format == Webhook::DINGTALK || format == Webhook::WECOM;
  return milliseconds{is_slow ? 3'100 : 1'000};
}

/// DingTalk, Feishu and WeCom refuse a message with status 200 and a code.
result<void> check_code(std::string_view body) {
  const auto response = common::parse_json(body);
  if (response)
    for (const auto& [code, text] : {std::pair{"errcode", "errmsg"},
                                     {"code", "msg"},
                                     {"StatusCode", "StatusMessage"}}) {
      const auto value = (**response)[code].text();
      if (value == "0")
        return {};
      if (!value.empty())
        return fail(errc::unavailable,
                    "the message was refused with the code "
                        + quoted(value, Webhook::STANDARD) + ": "
                        + quoted((**response)[text].text(), Webhook::STANDARD));
    }
  return fail(errc::unavailable, "the response has no result code; check the "
                                 "webhook's URL and format");
}

} // namespace formatting
} // namespace

result<void> check_secret(const pb::policies::Webhook& webhook) {
  using namespace formatting;
  const auto format = webhook.format();
  if ((format == Webhook::SLACK || format == Webhook::WECOM)
      && !webhook.secret().empty())
    return fail(errc::invalid_argument,
                "Slack and WeCom check no signature, so pass no secret");
  const auto key = key_in(webhook.secret()).value_or("");
  if (format == Webhook::STANDARD
      && (key.size() < key_bytes_min || key.size() > key_bytes_max))
    return fail(errc::invalid_argument,
                "the secret must be whsec_ and 24 to 64 bytes in base64; omit "
                "it to have one generated");
  return {};
}

frontend::webhook_call call_for(const pb::policies::Webhook& webhook,
                                std::span<const queued_notice> notices,
                                const std::string& datacenter) {
  using namespace formatting;
  const auto& [first, partition] = notices.front();
  const auto& notice = first->notice();
  const auto format = webhook.format();
  frontend::webhook_call out{.webhook = webhook.id(),
                             .deliveries = {},
                             .due_ms = first->due_ms(),
                             .spacing = spacing_of(format),
                             .name = webhook.name(),
                             .subject = notice.type(),
                             .url = webhook.url()};
  if (format == Webhook::STANDARD) {
    // A restore repeats the IDs of deliveries, but not their times.
    const auto id = "msg_" + std::to_string(notice.time_ms()) + '_'
                    + std::to_string(partition.value) + '_'
                    + std::to_string(first->id());
    out.fill = std::bind_front(&fill_standard,
                               message{webhook, notice, id, datacenter});
    notices = notices.first(1);
  } else {
    const auto [text, count] = combined_text(notices, format);
    // A DingTalk robot can require the fixed first word.
    out.fill = std::bind_front(
        &fill_chat, webhook,
        "Muster" + (datacenter.empty() ? "" : ' ' + datacenter) + ": " + text);
    notices = notices.first(count);
  }
  for (const auto& [delivery, home] : notices)
    out.deliveries.push_back(
        {home, delivery->id(),
         frontend::retry_delay(tries_max, first_delay_ms, delivery->tries())});
  if (format != Webhook::STANDARD && format != Webhook::SLACK)
    out.check_response = &check_code;
  return out;
}

} // namespace muster::changes
