// Conflux's API: fetches over REST, and changes as server-sent events.
#include <set>

#include <boost/json/serialize.hpp>
#include <boost/json/value.hpp>

#include "tools/client/source.hpp"

namespace muster::sdk {

namespace {

class conflux_api final : public source {
public:
  using source::source;

  std::optional<config> fetch(const std::string& endpoint,
                              const std::string& name,
                              bool may_be_stale) override {
    auto target = "/api/v1/fetch/config/" + key_of(name) + "?consistency=";
    // Otherwise a switch to a slower node would bring back an older version.
    target += may_be_stale ? "local" : "linearizable";
    for (const auto& [label, value] : chosen_.labels)
      target += "&label." + url_encoded(label) + '=' + url_encoded(value);
    const auto response = send(endpoint, {.target = target});
    response->read_all();
    if (response->status() == 404
        && field_of(response->body(), "error") == "NotFound")
      return std::nullopt;
    auto version = response->header("x-config-version");
    if (response->status() != 200 || version.empty())
      reject(*response);
    return config{std::move(response->body()), std::move(version)};
  }

  void watch(const std::string& endpoint, const watcher& to) override {
    // The server sends a comment every 15 seconds.
    constexpr std::chrono::seconds response_delay_max{35};
    // A node that is cut off from its cluster is silent. A fetch notices that.
    constexpr std::chrono::minutes lifetime{1};
    std::string target = "/api/v1/watch";
    for (const auto& name : chosen_.names)
      target += (target.ends_with("/watch") ? "?key=" : "&key=") + key_of(name);
    const auto stream = send(
        endpoint, {.target = target, .response_delay_max = response_delay_max});
    if (stream->status() != 200)
      reject(*stream);
    const auto end = std::chrono::steady_clock::now() + lifetime;
    do {
      if (const auto names = take_changes(stream->body()); !names.empty())
        to.update(names);
      if (std::chrono::steady_clock::now() > end)
        return;
    } while (stream->read());
    throw error(error::cause::unavailable, "the server has ended the watch");
  }

private:
  std::string key_of(const std::string& name) const {
    return url_encoded(chosen_.tenant) + '/' + url_encoded(chosen_.app) + '/'
           + url_encoded(chosen_.env) + '/' + url_encoded(name);
  }

  /// Removes the complete lines, and returns the configs that they concern.
  std::vector<std::string> take_changes(std::string& received) const {
    constexpr std::string_view data = "data:";
    const auto prefix =
        chosen_.tenant + '/' + chosen_.app + '/' + chosen_.env + '/';
    std::set<std::string> keys;
    bool concerns_all = false;
    std::size_t begin = 0;
    for (auto end = received.find('\n'); end != std::string::npos;
         begin = end + 1, end = received.find('\n', begin)) {
      const auto line = received.substr(begin, end - begin);
      if (!line.starts_with(data))
        continue;
      const auto event = line.substr(data.size());
      const auto type = field_of(event, "event_type");
      concerns_all = concerns_all || type == "SUBSCRIBED";
      if (type != "CLOSED")
        keys.insert(field_of(event, "key"));
    }
    received.erase(0, begin);
    std::vector<std::string> out;
    for (const auto& name : chosen_.names)
      if (concerns_all || keys.contains(prefix + name))
        out.push_back(name);
    return out;
  }

  std::string log_in(const std::string& endpoint) const override {
    const boost::json::object who{{"username", chosen_.user},
                                  {"password", chosen_.password}};
    transfer response(chosen_, endpoint,
                      {.target = "/api/v1/auth/login",
                       .headers = {"Content-Type: application/json"},
                       .form = boost::json::serialize(who)},
                      stop_);
    response.read_all();
    if (response.status() != 200)
      reject(response);
    return field_of(response.body(), "token");
  }
};

} // namespace

std::unique_ptr<source> conflux_source(const options& chosen,
                                       const std::stop_token& stop) {
  return std::make_unique<conflux_api>(chosen, stop);
}

} // namespace muster::sdk
