#include "protocols/apis/apollo/clients/client_request.hpp"

#include <algorithm>
#include <array>
#include <atomic>
#include <utility>

#include <openssl/hmac.h>
#include <openssl/sha.h>
#include <spdlog/spdlog.h>

#include "actors/core/audit/text.hpp"
#include "actors/core/base/base64.hpp"
#include "actors/core/base/text.hpp"
#include "actors/core/base/utf8.hpp"
#include "actors/support/crypto/primitives.hpp"
#include "protocols/base/text/words.hpp"
#include "protocols/frontend/pipeline/request_access.hpp"

namespace muster::apollo {

namespace {

bool signs(std::string_view shown, const std::string& secret,
           const std::string& text) {
  std::array<unsigned char, SHA_DIGEST_LENGTH> sum{};
  const auto* done =
      HMAC(EVP_sha1(), secret.data(), static_cast<int>(secret.size()),
           crypto::bytes_of(text), text.size(), sum.data(), nullptr);
  if (done == nullptr)
    return false;
  const auto right = encode(
      base64::plain, {reinterpret_cast<const char*>(sum.data()), sum.size()});
  return crypto::constant_time_equal(shown, right);
}

/// Returns Apollo's message for an invalid signature; empty if it is valid.
std::string_view fault_of(const http::request& request, const cl::Guard& guard,
                          std::uint64_t now_ms) {
  const auto stamp = request.header("Timestamp");
  const auto sent_ms = parse_number<std::uint64_t>(stamp);
  if (!sent_ms
      || std::max(now_ms, *sent_ms) - std::min(now_ms, *sent_ms)
             >= guard.tolerance_ms())
    return "RequestTimeTooSkewed";
  const auto header = request.header("Authorization");
  const auto colon = header.find(':');
  if (colon == std::string_view::npos)
    return "Unauthorized";
  auto text = std::string(stamp).append("\n").append(request.raw_path);
  if (!request.query.empty())
    text.append("?").append(request.query);
  const bool is_signed =
      std::ranges::any_of(guard.secrets(), [&](const std::string& secret) {
        return signs(header.substr(colon + 1), secret, text);
      });
  return is_signed ? "" : "Unauthorized";
}

/// Logs at most once a second, because every client of an app may be affected.
void log_observed(const http::request& request, std::string_view fault,
                  std::uint64_t now_ms) {
  static std::atomic<std::uint64_t> last_second{0};
  if (last_second.exchange(now_ms / 1'000) != now_ms / 1'000)
    spdlog::warn(
        "Apollo: an access key in observe mode would reject {} from {}: {}",
        audit::clip(request.raw_path), request.peer_ip, fault);
}

awaitable<result<cl::Found>> refuse_while_closed() {
  co_return fail(errc::unavailable, "this server is starting or cannot write "
                                    "to its storage; retry on another node");
}

} // namespace

value_or_rejection<std::string> env_of(const common::context& c) {
  const auto& envs = api_context_of(c).envs;
  const auto written = c.request.path_value("env");
  if (written.empty())
    return envs.front();
  auto name = model::apollo::env_named(written);
  if (std::ranges::find(envs, name) != envs.end())
    return name;
  return std::unexpected(framework_error(
      404, "apollo.envs has no environment " + name, c.request));
}

value_or_rejection<client_request>
parse_client_request(const common::context& c, const common::params& query,
                     std::string_view app, std::string_view cluster) {
  auto env = env_of(c);
  MUSTER_TRY(env);
  if (!model::apollo::is_name(app))
    return std::unexpected(framework_error(400, "InvalidAppId", c.request));
  client_request out{std::move(*env), {}};
  out.client.set_app(std::string(app));
  out.client.set_cluster(to_utf8(cluster));
  out.client.set_data_center(std::string(query.get("dataCenter")));
  const auto ip = query.get("ip");
  out.client.set_ip(to_utf8(ip.empty() ? c.request.source_ip() : ip));
  return out;
}

std::string_view without_suffix(std::string_view name) {
  constexpr std::string_view suffix = ".properties";
  const auto rest = name.size() - std::min(name.size(), suffix.size());
  return common::same_letters(name.substr(rest), suffix) ? name.substr(0, rest)
                                                         : name;
}

// Not a coroutine, because every read of a config would allocate its frame.
awaitable<result<cl::Found>> look_up(api::node& node, const cl::Read& query,
                                     trace_context trace) {
  if (api::is_closed(node))
    return refuse_while_closed();
  const auto meta = frontend::with_timeout(node, client_read_timeout, trace);
  return read<clients_domain>(node, meta, query, consistency::local);
}

std::optional<http::response> check_access_key(const common::context& c,
                                               const cl::Guard& guard) {
  c.admission->is_checked = true;
  // In strict mode the route states a permission.
  const bool requires_key =
      c.row != nullptr && c.row->needs.what != common::action::none;
  if (guard.secrets().empty() && !requires_key)
    return std::nullopt;
  if (requires_key
      && (guard.secrets().empty() || !c.request.has_header("Authorization")))
    return framework_error(401,
                           "Unauthorized: sign the request with an access key "
                           "of the app (security.mode=strict)",
                           c.request);
  const auto now_ms = to_unix_ms(c.node.time().wall());
  const auto fault = fault_of(c.request, guard, now_ms);
  if (fault.empty())
    return std::nullopt;
  if (!guard.only_observes() || requires_key)
    return framework_error(401, fault, c.request);
  log_observed(c.request, fault, now_ms);
  return std::nullopt;
}

http::response not_ready(const error& why) {
  return respond({errc::unavailable, why.message});
}

http::response not_modified() {
  return http::reply(304, {}, {});
}

} // namespace muster::apollo
