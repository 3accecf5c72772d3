#include "protocols/transport/grpc/core.hpp"

#include <array>
#include <span>
#include <string>

#include <boost/asio/post.hpp>
#include <boost/container/small_vector.hpp>

#include "protocols/transport/grpc/framing.hpp"
#include "protocols/transport/grpc/stream_exchange.hpp"

namespace muster::rpc {

namespace {

std::string code_text(errc code) {
  return std::to_string(static_cast<unsigned>(code));
}

/// Combines gRPC's own header fields with a product's.
class fields {
public:
  explicit fields(std::span<const http2::field> own)
      : all_(own.begin(), own.end()) {}

  fields& add(const http2::field_list& more) {
    more.each([this](const http2::field& one) {
      all_.push_back(one);
      return true;
    });
    return *this;
  }
  operator std::span<const http2::field>() const { return all_; }

private:
  boost::container::small_vector<http2::field, 8> all_;
};

} // namespace

void respond(http2::stream& to, const http2::field_list& more) {
  to.respond(fields(ok_response_headers).add(more));
}

void finish_with(http2::stream& to, const error& status,
                 const http2::field_list& more) {
  const auto code = code_text(status.code);
  const auto text = encode_status_text(status.message);
  const std::array<http2::field, 2> end{
      {{"grpc-status", code}, {"grpc-message", text}}};
  to.finish(fields(std::span(end).first(text.empty() ? 1 : 2)).add(more));
}

void refuse(http2::stream& to, const error& status,
            std::string_view http_status, const response_metadata* more) {
  const auto code = code_text(status.code);
  const auto text = encode_status_text(status.message);
  const std::array<http2::field, 5> head{{{":status", http_status},
                                          {"content-type", "application/grpc"},
                                          {"grpc-status", code},
                                          {"grpc-message", text},
                                          {"grpc-accept-encoding", "gzip"}}};
  // A client that sent an unsupported encoding gets the supported ones.
  const auto size = status.code == errc::unimplemented ? 5U : 4U;
  fields all(std::span<const http2::field>(head).first(size));
  if (more != nullptr)
    all.add(more->head).add(more->end);
  to.respond_only(all);
}

void outbox::add(std::shared_ptr<stream_exchange> target) {
  if (waiting_.push(std::move(target)) == common::push_result::completed_batch)
    boost::asio::post(thread_, [me = shared_from_this()] { me->send_all(); });
}

void outbox::send_all() {
  for (const auto& each : waiting_.take_all())
    each->flush_pending();
}

} // namespace muster::rpc
