#pragma once

#include <chrono>
#include <memory>
#include <stop_token>
#include <string>
#include <vector>

#include "muster/client.hpp"

namespace muster::sdk {

struct request {
  std::string target; ///< the path and query
  std::vector<std::string> headers = {};
  std::string form = {}; ///< if it is not empty, the method is POST
  /// How long the server may hold back its response, or each part of it.
  std::chrono::milliseconds response_delay_max{0};
};

/// One HTTP request, whose response can be read as it arrives. It blocks, until
/// `stop` at the latest, and throws `error`.
class transfer {
public:
  transfer(const options& chosen, const std::string& endpoint,
           const request& request, std::stop_token stop);
  transfer(const transfer&) = delete;
  transfer& operator=(const transfer&) = delete;
  ~transfer();

  /// Waits until `body` has grown, or returns false at the response's end.
  bool read();
  void read_all();

  std::string& body() { return body_; }
  long status() const;
  /// Takes a name in lower case. Returns "" if there is no such header.
  std::string header(const std::string& name) const;

private:
  struct handles;

  std::unique_ptr<handles> curl_;
  std::stop_token stop_;
  std::chrono::milliseconds silence_max_;
  std::string head_, body_;
  bool has_ended_ = false;
};

std::string url_encoded(const std::string& text);
std::string lower_case(std::string text);

} // namespace muster::sdk
