#include "tools/client/transfer.hpp"

#include <array>
#include <new>
#include <utility>

#include <curl/curl.h>

namespace muster::sdk {

namespace {

constexpr std::size_t received_bytes_max = std::size_t{128} << 20U;

std::size_t collect(char* bytes, std::size_t /*one*/, std::size_t count,
                    void* to) {
  auto& text = *static_cast<std::string*>(to);
  if (text.size() + count > received_bytes_max)
    return 0;
  try {
    text.append(bytes, count);
  } catch (const std::bad_alloc&) {
    return 0;
  }
  return count;
}

template <class Value>
void set_option(CURL* easy, CURLoption option, Value value) {
  if (const auto code = curl_easy_setopt(easy, option, value); code != CURLE_OK)
    throw error(error::cause::unavailable, curl_easy_strerror(code));
}

} // namespace

struct transfer::handles {
  handles() {
    static const auto started = curl_global_init(CURL_GLOBAL_DEFAULT);
    if (started != CURLE_OK)
      throw error(error::cause::unavailable, curl_easy_strerror(started));
    multi = curl_multi_init();
    easy = curl_easy_init();
  }
  handles(const handles&) = delete;
  handles& operator=(const handles&) = delete;
  ~handles() {
    curl_multi_remove_handle(multi, easy);
    curl_easy_cleanup(easy);
    curl_multi_cleanup(multi);
    curl_slist_free_all(headers);
  }

  CURLM* multi = nullptr;
  CURL* easy = nullptr;
  curl_slist* headers = nullptr;
  std::array<char, CURL_ERROR_SIZE> problem{};
};

transfer::transfer(const options& chosen, const std::string& endpoint,
                   const request& request, std::stop_token stop)
    : curl_(std::make_unique<handles>()), stop_(std::move(stop)),
      silence_max_(chosen.timeout + request.response_delay_max) {
  auto* easy = curl_->easy;
  set_option(easy, CURLOPT_URL, (endpoint + request.target).c_str());
  set_option(easy, CURLOPT_USERAGENT, "muster-client");
  set_option(easy, CURLOPT_PROXY, "");
  set_option(easy, CURLOPT_NOSIGNAL, 1L);
  set_option(easy, CURLOPT_CONNECTTIMEOUT_MS,
             static_cast<long>(chosen.timeout.count()));
  set_option(easy, CURLOPT_ERRORBUFFER, curl_->problem.data());
  set_option(easy, CURLOPT_WRITEFUNCTION, &collect);
  set_option(easy, CURLOPT_WRITEDATA, &body_);
  set_option(easy, CURLOPT_HEADERFUNCTION, &collect);
  set_option(easy, CURLOPT_HEADERDATA, &head_);
  for (const auto& [option, value] :
       {std::pair{CURLOPT_CAINFO, &chosen.ca_file},
        {CURLOPT_SSLCERT, &chosen.client_certificate},
        {CURLOPT_SSLKEY, &chosen.client_key},
        {CURLOPT_COPYPOSTFIELDS, &request.form}})
    if (!value->empty())
      set_option(easy, option, value->c_str());
  if (!chosen.ca_file.empty()) // otherwise the system's CAs would count too
    set_option(easy, CURLOPT_CAPATH, static_cast<const char*>(nullptr));
  for (const auto& each : request.headers) {
    if (each.find_first_of("\r\n") != std::string::npos)
      throw error(error::cause::invalid_options,
                  "a token or label has a line break");
    curl_->headers = curl_slist_append(curl_->headers, each.c_str());
  }
  set_option(easy, CURLOPT_HTTPHEADER, curl_->headers);
  if (const auto code = curl_multi_add_handle(curl_->multi, easy);
      code != CURLM_OK)
    throw error(error::cause::unavailable, curl_multi_strerror(code));
}

transfer::~transfer() = default;

bool transfer::read() {
  constexpr int poll_ms = 1'000;
  const auto deadline = std::chrono::steady_clock::now() + silence_max_;
  const std::stop_callback wake(stop_,
                                [this] { curl_multi_wakeup(curl_->multi); });
  const auto known = body_.size();
  while (!has_ended_) {
    int count = 0;
    curl_multi_perform(curl_->multi, &count);
    if (const auto* end = curl_multi_info_read(curl_->multi, &count)) {
      has_ended_ = true;
      if (end->data.result != CURLE_OK)
        throw error(error::cause::unavailable,
                    curl_->problem[0] != '\0'
                        ? curl_->problem.data()
                        : curl_easy_strerror(end->data.result));
    }
    if (stop_.stop_requested())
      throw error(error::cause::unavailable, "the client is shut down");
    if (has_ended_ || body_.size() > known)
      break;
    if (std::chrono::steady_clock::now() > deadline)
      throw error(error::cause::unavailable,
                  "no response for " + std::to_string(silence_max_.count())
                      + " ms");
    curl_multi_poll(curl_->multi, nullptr, 0, poll_ms, nullptr);
  }
  return body_.size() > known;
}

void transfer::read_all() {
  while (!has_ended_)
    read();
}

long transfer::status() const {
  long out = 0;
  curl_easy_getinfo(curl_->easy, CURLINFO_RESPONSE_CODE, &out);
  return out;
}

std::string transfer::header(const std::string& name) const {
  const auto at = lower_case(head_).find('\n' + name + ':');
  if (at == std::string::npos)
    return {};
  const auto begin = head_.find_first_not_of(' ', at + name.size() + 2);
  return head_.substr(begin, head_.find_first_of("\r\n", begin) - begin);
}

std::string url_encoded(const std::string& text) {
  const std::unique_ptr<char, decltype(&curl_free)> made(
      curl_easy_escape(nullptr, text.c_str(), static_cast<int>(text.size())),
      &curl_free);
  if (!made)
    throw std::bad_alloc();
  return made.get();
}

std::string lower_case(std::string text) {
  for (auto& c : text)
    if (c >= 'A' && c <= 'Z')
      c = static_cast<char>(c - 'A' + 'a');
  return text;
}

} // namespace muster::sdk
