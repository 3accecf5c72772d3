#pragma once

#include <csignal>
#include <string>
#include <thread>

#include <arpa/inet.h>
#include <doctest/doctest.h>
#include <openssl/ssl.h>
#include <sys/socket.h>
#include <unistd.h>

#include "actors/support/tls/certificates.hpp"

namespace muster::test {

/// A port on loopback that is the test's own, and refuses until it serves.
class target {
public:
  explicit target(int kind = SOCK_STREAM) : fd_(socket(AF_INET, kind, 0)) {
    std::signal(SIGPIPE, SIG_IGN);
    at_.sin_family = AF_INET;
    at_.sin_addr.s_addr = htonl(INADDR_LOOPBACK);
    socklen_t size = sizeof at_;
    REQUIRE(bind(fd_, place(), size) == 0);
    REQUIRE(getsockname(fd_, place(), &size) == 0);
  }
  ~target() {
    heard();
    close(fd_);
  }

  std::string at(const std::string& host = "127.0.0.1") const {
    return host + ':' + std::to_string(ntohs(at_.sin_port));
  }

  void refuse_datagrams() { REQUIRE(connect(fd_, place(), sizeof at_) == 0); }

  /// Answers the first bytes of each connection, and reads until its end.
  void serve(const std::string& answer, const tls::identity* tls = nullptr) {
    REQUIRE(listen(fd_, 16) == 0);
    thread_ = std::jthread([this, answer, tls] {
      for (int fd = 0; (fd = accept(fd_, nullptr, nullptr)) >= 0;) {
        auto* wire = BIO_new_socket(fd, BIO_CLOSE);
        talk(tls ? BIO_push(tls_as(*tls), wire) : wire, answer);
      }
    });
  }

  /// Ends serving. With TLS, the name that was asked for follows each request.
  const std::string& heard() {
    shutdown(fd_, SHUT_RDWR);
    thread_ = {};
    return heard_;
  }

private:
  sockaddr* place() { return reinterpret_cast<sockaddr*>(&at_); }

  static BIO* tls_as(const tls::identity& who) {
    auto* context = SSL_CTX_new(TLS_server_method());
    SSL_CTX_use_certificate(context, who.certificate.get());
    SSL_CTX_use_PrivateKey(context, who.key.get());
    auto* out = BIO_new_ssl(context, 0);
    SSL_CTX_free(context);
    return out;
  }

  void talk(BIO* wire, std::string answer) {
    char bytes[4096];
    for (int n = 0; (n = BIO_read(wire, bytes, sizeof bytes)) > 0;) {
      heard_.append(bytes, static_cast<std::size_t>(n));
      BIO_write(wire, answer.data(), static_cast<int>(answer.size()));
      answer.clear();
    }
    SSL* ssl = nullptr;
    BIO_get_ssl(wire, &ssl);
    if (const auto* name =
            ssl ? SSL_get_servername(ssl, TLSEXT_NAMETYPE_host_name) : nullptr)
      heard_ += name;
    BIO_free_all(wire);
  }

  int fd_;
  sockaddr_in at_{};
  std::string heard_;
  std::jthread thread_;
};

} // namespace muster::test
