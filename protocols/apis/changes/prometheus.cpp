#include "protocols/apis/changes/prometheus.hpp"

#include <algorithm>
#include <cmath>
#include <set>
#include <string_view>
#include <utility>

#include "actors/core/audit/text.hpp"
#include "actors/core/base/join.hpp"
#include "actors/core/base/percent.hpp"
#include "actors/core/base/text.hpp"
#include "protocols/apis/changes/context.hpp"
#include "protocols/base/text/json.hpp"
#include "protocols/outbound/client.hpp"
#include "protocols/outbound/report.hpp"

namespace muster::changes {

namespace {
namespace querying {

constexpr milliseconds query_timeout{4'000};
constexpr std::size_t response_bytes_max = std::size_t{1} << 20U;
constexpr std::string_view placeholder = "$selected";

constexpr const char* token_setting = "rollouts.prometheus.token";
constexpr const char* password_setting = "rollouts.prometheus.password";

constexpr std::size_t addresses_max = 1'000;

/// Keys have no other special character. A class works in all of PromQL's
/// kinds of quotes, unlike a backslash.
std::string pattern_of(std::string_view key) {
  std::string out;
  for (const char c : key)
    out += c == '.' ? std::string("[.]") : std::string(1, c);
  return out;
}

std::string expanded(std::string_view text,
                     const pb::rollouts::Roster& roster) {
  std::set<std::string_view> keys;
  for (const auto& client : roster.selected())
    if (keys.size() < addresses_max)
      keys.insert(client.key());
  // An empty pattern would match the series that lack the label.
  const auto clients =
      keys.empty() ? "(nobody)" : '(' + join(keys, "|", pattern_of) + ')';
  std::string out;
  for (auto at = text.find(placeholder); at != std::string_view::npos;
       at = text.find(placeholder)) {
    out.append(text.substr(0, at)).append(clients);
    text.remove_prefix(at + placeholder.size());
  }
  return out.append(text);
}

rollout::check_result without_value(std::string problem) {
  return {std::nullopt, std::move(problem)};
}

/// `sample` is a time and a value.
double value_of(const common::json_value& sample) {
  auto text = sample.items().size() == 2 ? sample.items()[1].text() : "";
  text.remove_prefix(text.starts_with('+') ? 1 : 0);
  return parse_number<double>(text).value_or(NAN);
}

rollout::check_result result_of(const outbound::response& got) {
  const auto document = common::parse_json(got.body);
  if (!document || (**document)["status"].text() != "success") {
    const auto why = document ? (**document)["error"].text() : "";
    return {std::nullopt,
            "Prometheus returned HTTP " + std::to_string(got.status)
                + (why.empty() ? "" : ": " + audit::clip(why)),
            document && (**document)["errorType"].text() == "bad_data"};
  }
  const auto& data = (**document)["data"];
  const auto type = data["resultType"].text();
  std::vector<double> values;
  if (type == "scalar")
    values.push_back(value_of(data["result"]));
  else if (type != "vector")
    return without_value("the result is neither a number nor a vector");
  else
    for (const auto& series : data["result"].items())
      values.push_back(value_of(series["value"]));
  if (values.empty())
    return without_value("the result is empty");
  const auto unknown =
      std::erase_if(values, [](double value) { return std::isnan(value); });
  if (values.empty())
    return without_value("the result is NaN");
  return {std::ranges::max(values), unknown == 0 ? "" : "a series is NaN"};
}

} // namespace querying
} // namespace

prometheus_client::prometheus_client(const prometheus_server& server)
    : user_(server.user),
      remote_({.title = "Prometheus",
               .credentials = {{querying::token_setting, server.token},
                               {querying::password_setting, server.password}},
               .bound_to = {"rollouts.prometheus.url",
                            "rollouts.prometheus.user"}}) {}

result<std::shared_ptr<const prometheus_client>>
prometheus_client::read(const prometheus_server& server) {
  auto base = server.url;
  if (base.empty())
    return nullptr;
  while (base.ends_with('/'))
    base.pop_back();
  auto url = parse_http_url(base + "/api/v1/query");
  if (!url)
    return fail(errc::invalid_argument, "rollouts.prometheus.url is invalid");
  auto out = std::make_shared<prometheus_client>(server);
  out->url_ = std::move(*url);
  const auto& user = server.user;
  const auto& password = server.password;
  if (user.contains(':') || user.empty() != password.empty())
    return fail(errc::invalid_argument,
                "set both rollouts.prometheus.user, without a colon, and "
                "rollouts.prometheus.password");
  if (!user.empty() && !server.token.empty())
    return fail(errc::invalid_argument, "set either rollouts.prometheus.token "
                                        "or rollouts.prometheus.user");
  if (out->url_.is_secure) {
    auto trusted =
        outbound::trust_store::read("rollouts.prometheus.ca", server.ca_file);
    MUSTER_TRY(trusted);
    out->trusted_ = std::move(*trusted);
  }
  return out;
}

boost::asio::awaitable<rollout::check_result>
prometheus_client::query(const std::string& text,
                         const pb::rollouts::Roster& roster,
                         std::stop_token stop) const {
  using namespace querying;
  outbound::request request{.url = url_, .method = "POST", .marker = "rollout"};
  request.body = "query=" + percent_encode(expanded(text, roster));
  request.set_header("Content-Type", "application/x-www-form-urlencoded");
  if (!user_.empty())
    request.url.credentials =
        user_ + ':' + remote_.credential(password_setting);
  else if (const auto token = remote_.credential(token_setting); !token.empty())
    request.set_header("Authorization", "Bearer " + token);
  outbound::call_options how;
  how.timeout = query_timeout;
  how.body = outbound::body_use::self_delimiting;
  how.body_bytes_max = response_bytes_max;
  how.tls.trusted = trusted_;
  how.stop = std::move(stop);
  const auto got = co_await outbound::fetch(std::move(request), std::move(how));
  outbound::report(remote_, got);
  co_return got ? result_of(*got) : without_value(got.error().message);
}

async<void> check_queries(const common::context& call,
                          const pb::rollouts::Plan& plan) {
  MUSTER_CO_TRY(rollout::check_plan(plan));
  const auto& server = call.dependencies<api_context>().prometheus;
  const pb::rollouts::Roster nobody;
  for (const auto& check : plan.checks()) {
    if (!server)
      co_return fail(errc::failed_precondition,
                     "a query needs the setting rollouts.prometheus.url on all "
                     "nodes");
    // A server that is down now can be back before the rollout.
    const auto tried = co_await server->query(check.query(), nobody, {});
    if (tried.is_malformed)
      co_return fail(errc::invalid_argument,
                     "a query is invalid: " + tried.problem);
  }
  co_return result<void>{};
}

} // namespace muster::changes
