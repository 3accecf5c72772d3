#include "protocols/outbound/otlp/configuration.hpp"

#include <algorithm>
#include <initializer_list>
#include <string_view>

#include <boost/url/parse.hpp>
#include <boost/url/pct_string_view.hpp>

#include "actors/core/base/ascii.hpp"
#include "actors/core/base/join.hpp"
#include "actors/core/base/split.hpp"
#include "actors/core/base/text.hpp"
#include "actors/core/base/utf8.hpp"
#include "protocols/base/text/words.hpp"

namespace muster::otlp {

namespace {

constexpr std::uint16_t grpc_port = 4317;
constexpr std::uint16_t http_port = 4318;
constexpr std::size_t spans_max = 1'000'000;
constexpr std::size_t time_ms_max = 3'600'000;

using ascii::lower;
using common::trim;

/// Reads settings by their names without the `otel.` prefix.
class reader {
public:
  reader(const texts& given, std::vector<std::string>& warnings)
      : given_(given), warnings_(warnings) {}

  std::string text(const std::string& name) const {
    const auto found = given_.find("otel." + name);
    return std::string(found == given_.end() ? "" : trim(found->second));
  }
  /// A setting for traces takes precedence over the one for all signals.
  std::string of_exporter(const std::string& name) const {
    const auto own = "exporter.otlp.traces." + name;
    return text(own).empty() ? "exporter.otlp." + name : own;
  }
  void warn(const std::string& name, const std::string& what) const {
    warnings_.push_back("otel." + name + ": " + what);
  }

  std::string choice(const std::string& name,
                     std::initializer_list<std::string_view> known) const {
    auto value = lower(text(name));
    if (value.empty() || std::ranges::count(known, value) != 0)
      return value;
    warn(name, "ignored; expected one of " + join(known, ", "));
    return {};
  }

  std::optional<bool> flag(const std::string& name) const {
    const auto value =
        choice(name, {"true", "false", "yes", "no", "on", "off", "1", "0"});
    if (value.empty())
      return std::nullopt;
    return value == "true" || value == "yes" || value == "on" || value == "1";
  }

  template <class Number>
  void number(const std::string& name, std::size_t most, Number& into) const {
    const auto value = parse_number<std::size_t>(text(name)).value_or(0);
    if (value >= 1 && value <= most)
      into = Number(value);
    else if (!text(name).empty())
      warn(name,
           "ignored; expected a number from 1 to " + std::to_string(most));
  }

  /// Parses percent-encoded pairs such as `a=b,c=d`.
  texts pairs(const std::string& name) const {
    texts out;
    const auto all = text(name);
    for (std::string_view rest = all; !rest.empty();) {
      const auto one = take_until(rest, ',');
      const auto key = trim(one.substr(0, one.find('=')));
      const auto value = trim(one.substr(one.find('=') + 1));
      const auto encoded = boost::urls::make_pct_string_view(value);
      if (one.contains('=') && !key.empty())
        out[to_utf8(key)] =
            to_utf8(encoded ? encoded->decode() : std::string(value));
      else if (!trim(one).empty())
        warn(name,
             "an entry is ignored; expected comma-separated name=value pairs");
    }
    return out;
  }

private:
  const texts& given_;
  std::vector<std::string>& warnings_;
};

bool is_wanted(const reader& in) {
  const auto exporter = lower(in.text("traces.exporter"));
  const bool is_set_up =
      !exporter.empty() || !in.text(in.of_exporter("endpoint")).empty();
  if (exporter == "none" || in.flag("sdk.disabled").value_or(false)
      || !in.flag("enabled").value_or(is_set_up))
    return false;
  // Jaeger accepts OTLP.
  if (exporter.empty() || exporter.contains("otlp") || exporter == "jaeger")
    return true;
  in.warn("traces.exporter", "tracing is disabled; expected otlp or none");
  return false;
}

/// gRPC aborts the process on a header that it cannot send.
texts headers_of(const reader& in) {
  constexpr std::string_view letters =
      "abcdefghijklmnopqrstuvwxyz0123456789-_.";
  const auto setting = in.of_exporter("headers");
  texts out;
  for (const auto& [name, value] : in.pairs(setting))
    if (lower(name).find_first_not_of(letters) == std::string::npos
        && std::ranges::all_of(value,
                               [](char c) { return c >= ' ' && c <= '~'; }))
      out[lower(name)] = value;
    else
      in.warn(setting,
              "a header is ignored; its name must consist of letters, digits, "
              "'-', '_' and '.', and its value of printable ASCII");
  return out;
}

std::optional<receiver> receiver_of(const reader& in) {
  const auto setting = in.of_exporter("endpoint");
  // A receiver that accepts JSON also accepts protobuf at the same address.
  const auto protocol = in.choice(in.of_exporter("protocol"),
                                  {"grpc", "http/protobuf", "http/json"});
  receiver out{.ca = in.text(in.of_exporter("certificate")),
               .certificate = in.text(in.of_exporter("client.certificate")),
               .key = in.text(in.of_exporter("client.key"))};
  auto text = in.text(setting);
  if (text.empty())
    text = "http://localhost:"
           + std::to_string(protocol.contains('/') ? http_port : grpc_port);
  if (!text.contains("://"))
    text.insert(0, in.flag(in.of_exporter("insecure")).value_or(false)
                       ? "http://"
                       : "https://");
  using boost::urls::scheme;
  const auto url = boost::urls::parse_absolute_uri(text);
  out.uses_tls = url && url->scheme_id() == scheme::https;
  if (!url || (!out.uses_tls && url->scheme_id() != scheme::http)
      || url->has_userinfo()
      || url->encoded_host().empty()
      // port_number() lets 99999 wrap around.
      || (url->has_port() && !parse_number<std::uint16_t>(url->port()))) {
    in.warn(setting, "tracing is disabled; expected http://host:port or "
                     "https://host:port, without credentials");
    return std::nullopt;
  }
  out.host = url->host_address();
  out.port = url->has_port() ? url->port_number() : out.uses_tls ? 443 : 80;
  out.target =
      url->encoded_path().empty() ? "/" : std::string(url->encoded_path());
  out.is_grpc = protocol.empty() ? out.port != http_port && out.target == "/"
                                 : protocol == "grpc";
  if (!setting.contains("traces") && !out.target.ends_with("/v1/traces"))
    out.target += out.target.ends_with('/') ? "v1/traces" : "/v1/traces";
  if (url->has_query())
    out.target += "?" + std::string(url->encoded_query());
  out.is_gzipped =
      in.choice(in.of_exporter("compression"), {"gzip", "none"}) == "gzip";
  out.headers = headers_of(in);
  return out;
}

batching batching_of(const reader& in) {
  batching out;
  in.number("bsp.max.queue.size", spans_max, out.queue_max);
  in.number("bsp.max.export.batch.size", spans_max, out.batch_max);
  out.batch_max = std::min(out.batch_max, out.queue_max);
  in.number("bsp.schedule.delay", time_ms_max, out.delay);
  in.number("bsp.export.timeout", time_ms_max, out.batch_timeout);
  auto seconds = std::chrono::floor<std::chrono::seconds>(out.try_timeout);
  in.number("export-timeout-secs", time_ms_max / 1000, seconds);
  out.try_timeout = seconds;
  in.number(in.of_exporter("timeout"), time_ms_max, out.try_timeout);
  return out;
}

trace::rules rules_of(const reader& in) {
  trace::rules out;
  const auto sampler = in.choice(
      "traces.sampler",
      {"always_on", "always_off", "traceidratio", "parentbased_always_on",
       "parentbased_always_off", "parentbased_traceidratio"});
  out.follows_parent = sampler.empty() || sampler.starts_with("parentbased");
  const auto argument = in.text("traces.sampler.arg");
  const auto ratio = parse_number<double>(argument).value_or(-1);
  if (sampler.contains("always"))
    out.ratio = sampler.ends_with("on") ? 1 : 0;
  else if (ratio >= 0 && ratio <= 1)
    out.ratio = ratio;
  else if (!argument.empty())
    in.warn("traces.sampler.arg",
            "ignored; expected a number from 0 to 1, such as 0.01");
  const auto propagators = lower(in.text("propagators"));
  out.reads_parent =
      propagators.empty() || propagators.contains("tracecontext");
  if (!out.reads_parent && propagators != "none")
    in.warn(
        "propagators",
        "incoming trace context is ignored; only tracecontext is supported");
  out.has_sensitive = in.flag("record-names").value_or(false);
  return out;
}

} // namespace

std::string receiver::authority() const {
  return (host.contains(':') ? "[" + host + "]" : host) + ":"
         + std::to_string(port);
}

std::optional<configuration> configure(const texts& input,
                                       std::vector<std::string>& warnings) {
  const reader in(input, warnings);
  auto to = is_wanted(in) ? receiver_of(in) : std::nullopt;
  if (!to)
    return std::nullopt;
  configuration out{std::move(*to), batching_of(in), rules_of(in),
                    in.pairs("resource.attributes")};
  for (const auto* name : {"service.name", "service.version"})
    if (const auto value = in.text(name); !value.empty())
      out.resource[name] = to_utf8(value);
  return out;
}

} // namespace muster::otlp
