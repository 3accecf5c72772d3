#include "protocols/consul/checks/prober.hpp"

#include <algorithm>
#include <array>
#include <utility>

#include <boost/asio/executor_work_guard.hpp>
#include <boost/asio/io_context.hpp>
#include <boost/asio/ip/tcp.hpp>
#include <boost/asio/ip/udp.hpp>
#include <boost/asio/ssl/stream.hpp>
#include <boost/asio/steady_timer.hpp>

#include "actors/core/cluster/members.hpp"
#include "actors/trace/propagation.hpp"
#include "actors/trace/span.hpp"
#include "protocols/common/text/words.hpp"
#include "protocols/consul/checks/dialogue.hpp"
#include "protocols/outbound/trust_store.hpp"
#include "protocols/probing/name_cache.hpp"

namespace muster::consul::checks {

namespace {

namespace asio = boost::asio;
using asio::ip::tcp;
using asio::ip::udp;
using boost::system::error_code;
using probing::is_loopback;
using probing::name_cache;

constexpr std::size_t heard_bytes_max = 256U << 10;
constexpr milliseconds usual_timeout{10'000};
constexpr milliseconds name_pause_min{5};
constexpr milliseconds name_pause_max{100};

steady_time now() {
  return system_clock().steady();
}

bool is_ip(const std::string& host) {
  error_code ec;
  asio::ip::make_address(host, ec);
  return !ec;
}

/// Whether a connection there would stay on the machine of a Consul agent.
bool is_local_target(const std::string& host) {
  static const auto unspecified = *networks::parse("0.0.0.0, ::");
  return is_loopback(host) || unspecified.contains(host);
}

/// As Go writes it.
std::string text_of(error_code ec) {
  if (ec == asio::error::eof)
    return "EOF";
  auto out = ec.message();
  if (!out.empty())
    out[0] = common::to_lower(out[0]);
  return out;
}

bool is_own_shortage(error_code ec) {
  return ec == asio::error::no_descriptors || ec == asio::error::no_buffer_space
         || ec == asio::error::no_memory
         || ec == boost::system::errc::too_many_files_open_in_system;
}

/// Who the server has to be. False: OpenSSL does not take the name.
bool expect(SSL* at, const std::string& name) {
  auto* rules = SSL_get0_param(at);
  X509_VERIFY_PARAM_set_hostflags(rules, X509_CHECK_FLAG_NO_PARTIAL_WILDCARDS);
  if (is_ip(name))
    return X509_VERIFY_PARAM_set1_ip_asc(rules, name.c_str()) == 1;
  return parse_host(name) && SSL_set1_host(at, name.c_str()) == 1
         && SSL_set_tlsext_host_name(at, name.c_str()) == 1;
}

/// What all probes share.
struct surroundings {
  explicit surroundings(prober::settings with)
      : settings(std::move(with)), names(settings.names) {}

  prober::settings settings;
  name_cache names;
  outbound::trust_store_ptr trusted; ///< read when it is first needed
  asio::io_context io{1};
};

/// One run of a check; each step starts the next, and keeps it alive.
class probe : public std::enable_shared_from_this<probe> {
public:
  probe(surroundings& in, plan what, const pb::Probe& how,
        std::string host_address, prober::listener tell)
      : in_(in), plan_(std::move(what)), tell_(std::move(tell)),
        name_(plan_.to.host), host_address_(std::move(host_address)),
        server_name_(how.tls_server_name().empty() ? name_
                                                   : how.tls_server_name()),
        verifies_(!how.tls_skip_verify()),
        timeout_(how.timeout_ms() == 0 ? usual_timeout
                                       : span_of(how.timeout_ms())) {}

  void begin() {
    deadline_.expires_after(timeout_);
    deadline_.async_wait(then(&probe::on_deadline));
    if (is_local_target(name_))
      turn_to_host();
    else
      resolve();
  }

private:
  /// One type for all steps, so that asio's templates are compiled once.
  struct next_step {
    std::shared_ptr<probe> of;
    void (probe::*step)(error_code);
    void operator()(error_code ec) const {
      if (of->tell_)
        ((*of).*step)(ec);
    }
    void operator()(error_code ec, std::size_t bytes) const {
      of->moved_ = bytes;
      (*this)(ec);
    }
  };
  next_step then(void (probe::*step)(error_code)) {
    return {shared_from_this(), step};
  }

  void turn_to_host() {
    const auto host = parse_host(host_address_);
    if (!host)
      return break_off("the check's node has no address");
    is_of_host_ = true;
    name_ = *host;
    resolve();
  }

  void resolve(error_code = {}) {
    auto found = is_ip(name_) ? name_cache::answer{{name_}, true}
                              : in_.names.find(name_, now());
    // Time must be left for the probe itself.
    const auto waited = now() - begun_;
    if (!found.is_final && waited < timeout_ * (is_of_host_ ? 3 : 2) / 4) {
      pause_.expires_after(std::clamp(waited, name_pause_min, name_pause_max));
      return pause_.async_wait(then(&probe::resolve));
    }
    untried_ = std::move(found.addresses);
    if (!is_of_host_) {
      std::erase_if(untried_, is_local_target);
      if (untried_.empty())
        return turn_to_host();
    }
    if (untried_.empty())
      return break_off("lookup " + name_ + ": no such host");
    name_ = untried_.front();
    std::erase_if(untried_, [&](const std::string& ip) {
      return !may_be_checked(in_.settings.allowed, ip);
    });
    if (untried_.empty())
      return break_off(dialing() + "not in a network that may be checked");
    connect();
  }

  void connect() {
    name_ = untried_.front();
    untried_.erase(untried_.begin());
    error_code ec;
    const auto address = asio::ip::make_address(name_, ec);
    if (ec)
      return on_connected(ec);
    close();
    if (plan_.is_udp) {
      udp_.connect({address, plan_.to.port}, ec);
      return on_connected(ec);
    }
    tcp_.async_connect({address, plan_.to.port}, then(&probe::on_connected));
    if (untried_.empty())
      return;
    // A silent address must not use up the time of the others.
    pause_.expires_after((begun_ + timeout_ - now()) / 2);
    pause_.async_wait(then(&probe::on_slow_address));
  }

  void on_slow_address(error_code ec) {
    if (!ec && !is_connected_ && !untried_.empty())
      tcp_.cancel(ec);
  }

  void on_connected(error_code ec) {
    if (is_own_shortage(ec))
      return end(std::nullopt);
    if (ec)
      return untried_.empty() ? break_off(dialing() + "connect: " + text_of(ec))
                              : connect();
    is_connected_ = true;
    if (!plan_.is_udp)
      tcp_.set_option(tcp::no_delay(true), ec);
    if (plan_.uses_tls)
      shake_hands();
    else
      open();
  }

  void shake_hands() {
    if (!in_.trusted) {
      const auto store =
          outbound::trust_store::read("tls", in_.settings.ca_file);
      if (!store)
        return break_off(store.error().message);
      in_.trusted = *store;
    }
    auto* ssl = tls_.emplace(tcp_, in_.trusted->context()).native_handle();
    if (!verifies_)
      SSL_set_verify(ssl, SSL_VERIFY_NONE, nullptr);
    if (!expect(ssl, server_name_))
      return break_off("tls: invalid server name");
    constexpr unsigned char h2[] = {2, 'h', '2'};
    if (plan_.is_http2)
      SSL_set_alpn_protos(ssl, h2, sizeof h2);
    tls_->async_handshake(asio::ssl::stream_base::client,
                          then(&probe::on_shaken));
  }

  void on_shaken(error_code ec) {
    if (!ec)
      return open();
    const auto verified = SSL_get_verify_result(tls_->native_handle());
    if (verifies_ && verified != X509_V_OK)
      return break_off(std::string("tls: failed to verify certificate: ")
                       + X509_verify_cert_error_string(verified));
    break_off("tls: " + text_of(ec));
  }

  void open() { go_on(plan_.talk->connected()); }

  void go_on(std::optional<finding> found) {
    if (found)
      return end(std::move(found));
    unsent_ += plan_.talk->say();
    if (unsent_.empty())
      return read();
    const auto bytes = asio::buffer(std::as_const(unsent_));
    if (plan_.is_udp)
      udp_.async_send(bytes, then(&probe::on_written));
    else if (tls_)
      tls_->async_write_some(bytes, then(&probe::on_written));
    else
      tcp_.async_write_some(bytes, then(&probe::on_written));
  }

  void on_written(error_code ec) {
    if (ec)
      return break_off(text_of(ec));
    unsent_.erase(0, moved_);
    go_on(std::nullopt);
  }

  void read() {
    if (plan_.is_udp)
      udp_.async_receive(asio::buffer(buffer_), then(&probe::on_read));
    else if (tls_)
      tls_->async_read_some(asio::buffer(buffer_), then(&probe::on_read));
    else
      tcp_.async_read_some(asio::buffer(buffer_), then(&probe::on_read));
  }

  void on_read(error_code ec) {
    if (ec)
      return break_off(plan_.is_udp ? dialing() + text_of(ec) : text_of(ec));
    heard_ += moved_;
    if (heard_ > heard_bytes_max)
      return break_off("the answer is too long");
    go_on(plan_.talk->hear({buffer_.data(), moved_}));
  }

  void on_deadline(error_code) {
    if (is_connected_)
      end(plan_.talk->unanswered());
    else
      break_off(dialing() + "i/o timeout");
  }

  std::string dialing() const {
    return std::string(plan_.is_udp ? "dial udp " : "dial tcp ")
           + cluster::address_text(name_, plan_.to.port) + ": ";
  }

  void break_off(const std::string& why) { end(plan_.talk->broken(why)); }

  void end(std::optional<finding> with) {
    deadline_.cancel();
    pause_.cancel();
    close();
    std::exchange(tell_, nullptr)(std::move(with));
  }

  void close() {
    error_code ignored;
    tcp_.close(ignored);
    udp_.close(ignored);
  }

  surroundings& in_;
  plan plan_;
  prober::listener tell_; ///< none: it has ended
  std::string name_;      ///< what is looked up, then what is connected
  std::string host_address_;
  std::string server_name_;
  bool verifies_;
  milliseconds timeout_;
  steady_time begun_ = now();
  bool is_of_host_ = false;
  bool is_connected_ = false;
  ip_addresses untried_;
  asio::steady_timer deadline_{in_.io};
  asio::steady_timer pause_{in_.io};
  tcp::socket tcp_{in_.io};
  udp::socket udp_{in_.io};
  std::optional<asio::ssl::stream<tcp::socket&>> tls_;
  std::string unsent_;
  std::array<char, 4096> buffer_{};
  std::size_t moved_ = 0; ///< by the last read or write
  std::size_t heard_ = 0;
};

/// A listener that also ends the check's span.
prober::listener ending(trace::span traced, const pb::CheckRecord& check,
                        prober::listener tell) {
  traced.name("check " + check.type())
      .set("muster.door", "consul")
      .set_sensitive("muster.resource", check.id());
  return [open = std::make_shared<trace::span>(std::move(traced)),
          tell = std::move(tell)](std::optional<finding> found) {
    if (!found || found->status == critical)
      open->fail(found ? "critical" : "not_run");
    open->end();
    tell(std::move(found));
  };
}

pb::CheckRecord with_context(pb::CheckRecord check, const trace_context& own) {
  auto& header = *check.mutable_probe()->add_headers();
  header.set_name("traceparent");
  header.set_value(trace::format_traceparent(own));
  return check;
}

class asio_prober final : public prober {
public:
  explicit asio_prober(settings with) : shared_(std::move(with)) {}

  void begin(const pb::CheckRecord& check, const std::string& host_address,
             listener tell) override {
    trace_context context;
    if (auto traced = trace::span::enter(context, trace::kind::client))
      tell = ending(std::move(traced), check, std::move(tell));
    auto what = context.is_sampled() ? plan_of(with_context(check, context))
                                     : plan_of(check);
    if (!what)
      return tell(finding{critical, what.error().message});
    std::make_shared<probe>(shared_, std::move(*what), check.probe(),
                            host_address, std::move(tell))
        ->begin();
  }
  void run_for(milliseconds time) override { shared_.io.run_for(time); }
  void stop() override { shared_.io.stop(); }

private:
  surroundings shared_;
  asio::executor_work_guard<asio::io_context::executor_type> waits_when_idle_{
      shared_.io.get_executor()};
};

} // namespace

std::unique_ptr<prober> prober::make(settings with) {
  return std::make_unique<asio_prober>(std::move(with));
}

} // namespace muster::consul::checks
