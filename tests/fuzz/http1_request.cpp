// Pipelined HTTP/1.1 requests. The server must find the same requests however
// the stream is split, or a proxy and Muster could disagree about them.
#include <cstddef>
#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "protocols/transport/http/head_parser.hpp"
#include "tests/fuzz/pieces.hpp"

using namespace muster;
using fuzz::require;

namespace {

constexpr std::size_t head_size_max = 512;
constexpr std::size_t header_count_max = 12;
constexpr std::size_t body_size_max = 512;

/// Drives the parser as `http::session` does.
class request_reader {
public:
  /// Returns false once a request was refused.
  bool receive(std::string_view bytes) {
    // A new buffer each time exposes pointers into the old one.
    input_ = input_ + std::string(bytes);
    auto state = step::done;
    while (state == step::done && !input_.empty())
      state = advance();
    return state != step::refused;
  }

  std::vector<std::string> requests;

private:
  using step = http::head_parser::step;

  step advance() {
    if (!parser_)
      parser_.emplace(head_, body_, head_size_max, header_count_max);
    if (!has_head_) {
      const auto state = parser_->read_head(input_.data(), input_.size());
      if (state != step::done)
        return state;
      has_head_ = true;
      parser_->body_max(body_size_max);
    }
    const auto state = read_body();
    if (state == step::done)
      finish();
    return state;
  }

  step read_body() {
    const auto start = parser_->head_size();
    auto state = step::done;
    std::size_t consumed = parser_->length();
    if (parser_->chunked())
      state = parser_->read_chunks(input_.data() + start, input_.size() - start,
                                   consumed);
    else if (consumed > body_size_max)
      return step::refused;
    else if (input_.size() - start < consumed)
      return step::more;
    else
      body_ = input_.substr(start, consumed);
    require(consumed <= input_.size() - start);
    input_.erase(start, consumed);
    return state;
  }

  std::string text_of(http::piece part) const {
    require(part.offset + part.size <= parser_->head_size());
    std::string out(part.in(input_.data()));
    require(!out.contains('\r') && !out.contains('\n') && !out.contains('\0'));
    return out;
  }

  void finish() {
    require(head_.fields.size() <= header_count_max);
    require(body_.size() <= body_size_max);
    require(head_.has_coding == parser_->chunked());
    require(!parser_->chunked() || parser_->length() == 0);
    auto text = std::to_string(static_cast<int>(head_.verb))
                + (parser_->keeps_alive() ? " keep " : " close ")
                + text_of(head_.target) + '\n';
    for (const auto& [name, value] : head_.fields)
      text += text_of(name) + ':' + text_of(value) + '\n';
    requests.push_back(text + '\n' + body_);
    input_.erase(0, parser_->head_size());
    parser_.reset();
    head_.reset();
    body_.clear();
    has_head_ = false;
  }

  std::string input_;
  http::raw_head head_;
  std::string body_;
  std::optional<http::head_parser> parser_;
  bool has_head_ = false;
};

std::vector<std::string> requests_in(const fuzz::pieces& stream) {
  request_reader reader;
  for (const auto bytes : stream)
    if (!reader.receive(bytes))
      break;
  return reader.requests;
}

} // namespace

extern "C" int LLVMFuzzerTestOneInput(const std::uint8_t* data,
                                      std::size_t size) {
  const std::string_view stream(reinterpret_cast<const char*>(data), size);
  require(requests_in({stream}) == requests_in(fuzz::split_randomly(stream)));
  return 0;
}
