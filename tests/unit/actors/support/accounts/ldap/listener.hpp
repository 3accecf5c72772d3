#pragma once

#include <cstdint>
#include <string>
#include <vector>

#include <arpa/inet.h>
#include <doctest/doctest.h>
#include <netinet/in.h>
#include <poll.h>
#include <sys/socket.h>
#include <unistd.h>

namespace muster::test {

/// Takes connections on loopback and says nothing.
class listener {
public:
  listener() : at_(::socket(AF_INET, SOCK_STREAM | SOCK_CLOEXEC, 0)) {
    sockaddr_in address{};
    address.sin_family = AF_INET;
    address.sin_addr.s_addr = htonl(INADDR_LOOPBACK);
    socklen_t size = sizeof address;
    auto* const any = reinterpret_cast<sockaddr*>(&address);
    REQUIRE(::bind(at_, any, size) == 0);
    REQUIRE(::listen(at_, 16) == 0);
    REQUIRE(::getsockname(at_, any, &size) == 0);
    port_ = ntohs(address.sin_port);
  }
  listener(const listener&) = delete;
  listener& operator=(const listener&) = delete;
  ~listener() {
    hang_up();
    ::close(at_);
  }

  std::uint16_t port() const { return port_; }
  std::string address() const { return "127.0.0.1:" + std::to_string(port_); }

  /// Blocks until somebody has connected and sent something.
  void wait_for_request() {
    clients_.push_back(::accept(at_, nullptr, nullptr));
    char first = 0;
    CHECK(::recv(clients_.back(), &first, 1, MSG_PEEK) == 1);
  }
  void hang_up() {
    for (const int client : clients_)
      ::close(client);
    clients_.clear();
  }
  /// Whether somebody is connected beside those who were waited for.
  bool has_more() const {
    pollfd one{at_, POLLIN, 0};
    return ::poll(&one, 1, 0) == 1;
  }

private:
  int at_;
  std::uint16_t port_ = 0;
  std::vector<int> clients_;
};

} // namespace muster::test
