// Nacos' HTTP API: fetches, and changes by long polling.
#include "tools/client/source.hpp"

namespace muster::sdk {

namespace {

class nacos_api final : public source {
public:
  using source::source;

  std::optional<config> fetch(const std::string& endpoint,
                              const std::string& name,
                              bool /*may_be_stale*/) override {
    const auto response = send(
        endpoint, {.target = "/v1/cs/configs?dataId=" + url_encoded(name)
                             + "&group=" + url_encoded(chosen_.group)
                             + "&tenant=" + url_encoded(chosen_.namespace_id),
                   .headers = label_headers()});
    response->read_all();
    if (response->status() == 404
        && response->body().starts_with("config data not exist"))
      return std::nullopt;
    auto md5 = response->header("content-md5");
    if (response->status() != 200 || md5.empty())
      reject(*response);
    return config{std::move(response->body()), std::move(md5)};
  }

  void watch(const std::string& endpoint, const watcher& to) override {
    constexpr std::chrono::milliseconds response_delay_max{30'000};
    std::string known;
    for (const auto& [name, one] : to.current())
      known += name + '\2' + chosen_.group + '\2' + (one ? one->version : "")
               + '\2' + chosen_.namespace_id + '\1';
    auto headers = label_headers();
    headers.push_back("Long-Pulling-Timeout: "
                      + std::to_string(response_delay_max.count()));
    const auto response =
        send(endpoint, {.target = "/v1/cs/configs/listener",
                        .headers = std::move(headers),
                        .form = "Listening-Configs=" + url_encoded(known),
                        .response_delay_max = response_delay_max});
    response->read_all();
    if (response->status() != 200)
      reject(*response);
    const auto listed = "%01" + lower_case(response->body());
    std::vector<std::string> changed;
    for (const auto& name : chosen_.names)
      if (listed.find("%01" + lower_case(url_encoded(name)) + "%02")
          != std::string::npos)
        changed.push_back(name);
    to.update(changed);
  }

private:
  std::vector<std::string> label_headers() const {
    std::string all;
    for (const auto& [label, value] : chosen_.labels)
      all.append(all.empty() ? "" : ",")
          .append(label)
          .append("=")
          .append(value);
    if (all.empty())
      return {};
    return {"Client-Labels: " + all};
  }

  std::string log_in(const std::string& endpoint) const override {
    transfer response(chosen_, endpoint,
                      {.target = "/v1/auth/login",
                       .form = "username=" + url_encoded(chosen_.user)
                               + "&password=" + url_encoded(chosen_.password)},
                      stop_);
    response.read_all();
    if (response.status() != 200)
      reject(response);
    return field_of(response.body(), "accessToken");
  }
};

} // namespace

std::unique_ptr<source> nacos_source(const options& chosen,
                                     const std::stop_token& stop) {
  return std::make_unique<nacos_api>(chosen, stop);
}

} // namespace muster::sdk
