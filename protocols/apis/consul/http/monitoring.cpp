#include "protocols/apis/consul/http/monitoring.hpp"

#include <algorithm>
#include <atomic>
#include <cmath>
#include <thread>

#include <sys/sysinfo.h>
#include <sys/utsname.h>

#include "actors/api/node.hpp"
#include "actors/core/base/ascii.hpp"
#include "actors/core/base/utc_text.hpp"
#include "protocols/apis/consul/v1/base/json.hpp"
#include "protocols/base/async/batch_queue.hpp"
#include "protocols/base/async/delay.hpp"
#include "protocols/base/metrics/metrics.hpp"
#include "protocols/frontend/pipeline/request_access.hpp"

namespace muster::consul {

namespace {

namespace json = boost::json;
using prometheus::MetricType;

constexpr milliseconds poll_interval{200};
constexpr milliseconds metrics_every{10'000};
/// The buffer limit for a slow client. Further lines are dropped and counted.
constexpr std::size_t backlog_bytes_max = 1U << 20U;

/// The first letters of the log levels, which are the same in all spellings.
constexpr std::string_view levels = "tdiwec";

json::object metrics_of(const common::context& from) {
  json::array gauges, counters, samples;
  for (const auto& family : from.metrics->collect())
    for (const auto& each : family.metric) {
      json::object labels;
      for (const auto& label : each.label)
        labels[label.name] = label.value;
      const auto sampled = [&](std::uint64_t count, double sum) {
        return json::object{
            {"Name", family.name},
            {"Count", count},
            {"Sum", sum},
            {"Mean", count == 0 ? 0 : sum / static_cast<double>(count)},
            {"Labels", labels}};
      };
      if (family.type == MetricType::Counter)
        counters.push_back(sampled(1, each.counter.value));
      else if (family.type == MetricType::Histogram)
        samples.push_back(
            sampled(each.histogram.sample_count, each.histogram.sample_sum));
      else if (family.type == MetricType::Summary)
        samples.push_back(
            sampled(each.summary.sample_count, each.summary.sample_sum));
      else if (std::isfinite(each.gauge.value))
        gauges.push_back({{"Name", family.name},
                          {"Value", each.gauge.value},
                          {"Labels", labels}});
    }
  return {{"Timestamp", rfc3339_millis(to_unix_ms(from.node.time().wall()))},
          {"Gauges", gauges},
          {"Points", json::array()},
          {"Counters", counters},
          {"Samples", samples}};
}

/// Passes log lines from any thread to the one that sends them.
class backlog {
public:
  void add(const std::string& line) {
    if (text_.push_all(line + '\n') == common::push_result::full)
      ++dropped_;
  }
  std::string take() {
    const auto text = text_.take_all();
    std::string out(text.begin(), text.end());
    if (const auto dropped = dropped_.exchange(0); dropped > 0)
      out += std::to_string(dropped) + " lines were dropped\n";
    return out;
  }

private:
  common::batch_queue<char> text_{backlog_bytes_max};
  std::atomic<std::size_t> dropped_{0};
};

std::string log_line(wall_time at, std::string_view level,
                     std::string_view text, bool as_json) {
  const auto when = rfc3339_millis(to_unix_ms(at));
  const std::string name(level == "warning" ? "warn" : level);
  if (as_json)
    return json::serialize(json::object{
        {"@level", name}, {"@message", text}, {"@timestamp", when}});
  auto line = when + " [" + ascii::upper(name) + "] " + std::string(text);
  std::ranges::replace_if(
      line, [](unsigned char c) { return c < ' '; }, ' ');
  return line;
}

std::function<std::string()> log_source(const common::context& from,
                                        const v1::call& c) {
  static constexpr std::string_view names[] = {"trace", "debug", "info",
                                               "warn",  "err",   "error"};
  const auto given = c.get("loglevel");
  const auto least = given.empty() ? "info" : v1::groups::lower(given);
  if (std::ranges::count(names, least) == 0)
    v1::refuse(400, "Unknown log level: " + std::string(given));
  const auto lines = std::make_shared<backlog>();
  const auto listener = std::make_shared<const log_listener>(
      [lines, least, &time = from.node.time(), as_json = c.has("logjson")](
          std::string_view level, std::string_view text) {
        if (levels.find(level.front()) >= levels.find(least.front()))
          lines->add(log_line(time.wall(), level, text, as_json));
      });
  from.dependencies<http_dependencies>().listen_to_log(listener);
  return [lines, listener] { return lines->take(); };
}

std::function<std::string()> metrics_source(const common::context& from) {
  return [&from, due = steady_time{}]() mutable {
    const auto now = from.node.time().steady();
    if (now < due)
      return std::string{};
    due = now + metrics_every;
    return json::serialize(metrics_of(from)) + '\n';
  };
}

boost::asio::awaitable<void> pump(common::context& from, http::body_writer& to,
                                  std::function<std::string()> next,
                                  std::function<bool()> may) {
  bool is_allowed = true;
  const interval_hook recheck(*from.admission->monitor(),
                              [&] { is_allowed = is_allowed && may(); });
  while (!from.client_gone() && is_allowed) {
    if (const auto part = next(); !part.empty()) {
      if (!may()) // the part may be newer than a revocation
        break;
      const bool is_there = co_await to.write(part);
      if (!is_there)
        break;
    }
    co_await common::delay_until(from.node.time().steady() + poll_interval,
                                 &from.client);
  }
}

} // namespace

v1::reply show_machine(const v1::call& c) {
  struct sysinfo memory {};
  utsname names{};
  if (sysinfo(&memory) != 0 || uname(&names) != 0)
    v1::refuse(500, "cannot read host information from the operating system");
  json::array cores;
  while (cores.size() < std::thread::hardware_concurrency())
    cores.push_back({{"cpu", cores.size()}, {"cores", 1}});
  return v1::answer(
      {{"Memory",
        {{"total", memory.totalram * memory.mem_unit},
         {"free", memory.freeram * memory.mem_unit}}},
       {"CPU", cores},
       {"Host",
        {{"hostname", std::string(names.nodename)},
         {"uptime", memory.uptime},
         {"os", "linux"},
         {"kernelVersion", std::string(names.release)},
         {"kernelArch", std::string(names.machine)}}},
       {"Disk", nullptr},
       {"CollectionTime", v1::nanoseconds(c.now.time_since_epoch()).count()},
       {"Errors", nullptr}});
}

v1::reply show_metrics(const common::context& from, const v1::call& c) {
  if (c.get("format") == "prometheus"
      || c.accept.contains("application/openmetrics-text")
      || c.accept.contains("version=0.0.4"))
    return v1::text_reply(from.metrics->text());
  return v1::answer(metrics_of(from));
}

http::response stream(common::context& from, const v1::call& c,
                      v1::handed_over what, std::function<bool()> may) {
  const auto next =
      what == v1::handed_over::log ? log_source(from, c) : metrics_source(from);
  return http::stream(200, v1::text_type,
                      [&from, next, may](http::body_writer& to) {
                        return pump(from, to, next, may);
                      });
}

} // namespace muster::consul
