#include <memory>
#include <utility>

#include <boost/asio/ssl/context.hpp>

#include "actors/support/breakers/breaker.hpp"
#include "actors/support/tls/pem.hpp"
#include "protocols/base/text/gzip.hpp"
#include "protocols/outbound/blocking.hpp"
#include "protocols/outbound/otlp/transport.hpp"
#include "protocols/outbound/retry_after.hpp"

namespace muster::otlp {

namespace {

using enum delivery::verdict;

class http_transport final : public transport {
public:
  http_transport(const receiver& to, outbound::trust_store_ptr trusted)
      : is_gzipped_(to.is_gzipped), sent_{.url = {.is_secure = to.uses_tls,
                                                  .host = to.host,
                                                  .port = to.port,
                                                  .path = to.target},
                                          .method = "POST"},
        options_{.tls = {.trusted = std::move(trusted)},
                 // Any header can be a credential, so no other host is allowed.
                 .redirects = outbound::redirect_policy::safe,
                 .body = outbound::body_use::optional,
                 .breaker = std::make_shared<breakers::breaker>("collector")} {
    for (const auto& [name, value] : to.headers)
      sent_.set_header(name, value);
    sent_.set_header("Content-Type", "application/x-protobuf");
    if (is_gzipped_)
      sent_.set_header("Content-Encoding", "gzip");
  }

  delivery send(const std::string& request, milliseconds at_most,
                const std::stop_token& stop) override {
    sent_.body = is_gzipped_ ? common::gzip(request) : request;
    options_.timeout = at_most;
    options_.stop = stop;
    auto got = outbound::fetch_blocking(sent_, options_);
    if (!got)
      return {got.error().code == errc::data_loss
                      || got.error().code == errc::invalid_argument
                  ? refused
                  : try_again,
              got.error().message};
    if (got->status / 100 == 2)
      return {taken, std::move(got->body)};
    const bool passes =
        got->status == 429 || (got->status >= 502 && got->status <= 504);
    return {passes ? try_again : refused,
            "HTTP status " + std::to_string(got->status),
            outbound::retry_after(*got)};
  }

private:
  const bool is_gzipped_;
  outbound::request sent_;
  outbound::call_options options_;
};

result<outbound::trust_store_ptr> read_papers(const receiver& of) {
  constexpr tls::pem_names names{"otel.exporter.otlp.certificate",
                                 "otel.exporter.otlp.client.certificate",
                                 "otel.exporter.otlp.client.key"};
  if (!of.uses_tls)
    return nullptr;
  auto out = outbound::trust_store::read(names.ca, of.ca);
  if (!out || (of.certificate.empty() && of.key.empty()))
    return out;
  const auto read = tls::read_files((*out)->context().native_handle(),
                                    {{}, of.certificate, of.key, {}}, names);
  MUSTER_TRY(read);
  return out;
}

} // namespace

result<std::unique_ptr<transport>> open_transport(const receiver& to) {
  // Read the TLS files for gRPC too, which would not explain an error in them.
  auto papers = read_papers(to);
  MUSTER_TRY(papers);
  if (to.is_grpc)
    return grpc_transport(to);
  return std::make_unique<http_transport>(to, std::move(*papers));
}

} // namespace muster::otlp
