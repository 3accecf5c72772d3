#pragma once

#include <chrono>
#include <fstream>
#include <string>
#include <utility>

#include <doctest/doctest.h>

#include "actors/core/base/clock.hpp"
#include "actors/support/tls/certificates.hpp"
#include "tests/harness/support/temporary_directory.hpp"

namespace muster::test {

template <class T>
T made(result<T> what) {
  REQUIRE_MESSAGE(what.has_value(), what.error().message);
  return std::move(*what);
}

/// A CA and what it signs, in files of their own.
class test_authority {
public:
  static tls::validity from_to(int first_day, int last_day) {
    const auto now = system_clock().wall();
    return {now + std::chrono::days(first_day),
            now + std::chrono::days(last_day)};
  }

  tls::identity signs(const tls::subject& whom,
                      const tls::validity& when = from_to(-1, 10)) const {
    return made(tls::issue(whom, when, &ca_));
  }

  std::string file(const std::string& text) const {
    auto path = (at_.path() / std::to_string(++files_)).string();
    std::ofstream(path, std::ios::binary) << text;
    return path;
  }
  std::string own_file() const {
    return file(made(tls::to_pem(*ca_.certificate)));
  }
  std::string certificate_file(const tls::identity& of) const {
    return file(made(tls::to_pem(*of.certificate)));
  }
  std::string key_file(const tls::identity& of) const {
    return file(made(tls::to_pem(*of.key)));
  }

private:
  temporary_directory at_;
  mutable int files_ = 0;
  tls::identity ca_ = made(tls::make_authority("CA", from_to(-30, 30)));
};

} // namespace muster::test
