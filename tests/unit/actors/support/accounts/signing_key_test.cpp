// Keys of tokens as people set them.
#include <doctest/doctest.h>

#include <string>

#include <openssl/evp.h>
#include <openssl/hmac.h>

#include "actors/core/base/base64.hpp"
#include "actors/support/accounts/signing_key.hpp"

using namespace muster;
using namespace muster::accounts;

namespace {

std::string key_text(std::size_t bytes) {
  std::string out;
  for (std::size_t i = 1; i <= bytes; ++i)
    out += static_cast<char>(i);
  return encode(base64::plain, out);
}

/// Why a key is refused; empty if it is not.
std::string refusal(std::string_view text) {
  const auto key = signing_key::read("token.key", text);
  if (key)
    return "";
  CHECK(key.error().code == errc::failed_precondition);
  CHECK(key.error().message.starts_with("token.key: "));
  if (text.size() > 3)
    CHECK(key.error().message.find(text) == std::string::npos);
  return key.error().message;
}

bool says(const std::string& text, std::string_view part) {
  return text.find(part) != std::string::npos;
}

} // namespace

TEST_CASE("signing key: base64 in both forms") {
  // RFC 4648, section 10.
  const std::pair<std::string_view, std::string_view> rows[] = {
      {"", ""},
      {"f", "Zg"},
      {"fo", "Zm8"},
      {"foo", "Zm9v"},
      {"foob", "Zm9vYg"},
      {"fooba", "Zm9vYmE"},
      {"foobar", "Zm9vYmFy"}};
  for (const auto& [bytes, text] : rows) {
    CHECK(encode(base64::url, bytes) == text);
    CHECK(decode(base64::url, text) == bytes);
    CHECK(decode(base64::plain, text) == bytes);
  }
  CHECK(encode(base64::plain, "f") == "Zg==");
  CHECK(encode(base64::plain, "\xFB\xFF") == "+/8=");
  CHECK(encode(base64::url, "\xFB\xFF") == "-_8");
  CHECK_FALSE(decode(base64::url, "+/8"));
  CHECK_FALSE(decode(base64::plain, "-_8"));
  CHECK_FALSE(decode(base64::plain, "Zg=="));
  CHECK_FALSE(decode(base64::url, "Zm 9v"));
}

TEST_CASE("signing key: its length decides how tokens are signed") {
  const auto usual = [](std::size_t bytes) {
    return signing_key::read("x", key_text(bytes)).value().usual();
  };
  CHECK(usual(32) == signature::hs256);
  CHECK(usual(47) == signature::hs256);
  CHECK(usual(48) == signature::hs384);
  CHECK(usual(63) == signature::hs384);
  CHECK(usual(64) == signature::hs512);
  CHECK(usual(200) == signature::hs512);
  const auto middle = signing_key::read("x", key_text(48)).value();
  CHECK(middle.allows(signature::hs256));
  CHECK_FALSE(middle.allows(signature::hs512));
}

TEST_CASE("signing key: surrounding whitespace is ignored") {
  const auto signed_with = [](const std::string& text) {
    return signing_key::read("x", text).value().sign(signature::hs256, "text");
  };
  const auto whole = key_text(32); // with one =
  const auto expected = signed_with(whole);
  CHECK(signed_with(whole.substr(0, whole.size() - 1)) == expected);
  CHECK(signed_with('"' + whole + "\"\n") == expected);
  CHECK(signed_with(key_text(33)) != expected);
}

TEST_CASE("signing key: bad ones are refused by the setting's name") {
  CHECK(says(refusal(key_text(31)), "31 bytes"));
  for (const auto* text :
       {"", "=", "\"\"", "not-a-key-but-a-text-that-is-long-enough-for-one",
        "AQIDBAUGBwgJCgsMDQ4PEBESExQVFhcYGRobHB0eHyA==",
        "AQIDBAUGBwgJCgsMDQ4P=BESExQVFhcYGRobHB0eHyA="}) {
    CAPTURE(text);
    CHECK(says(refusal(text), "not valid base64"));
  }
}

TEST_CASE("signing key: samples that everybody knows are refused") {
  const std::string old_default =
      "SecretKey012345678901234567890123456789012345678901234567890123456789";
  for (const auto& text :
       {old_default, encode(base64::plain, old_default),
        encode(base64::plain, "ThisIsMyCustomSecretKey012345678"),
        std::string("VGhpc0lzTXlDdXN0b21TZWNyZXRLZXkwMTIzNDU2Nzg")}) {
    CAPTURE(text);
    CHECK(says(refusal(text), "publicly known example"));
  }
}

TEST_CASE("signing key: generated keys are valid and unique") {
  const auto text = signing_key::generate();
  CHECK(refusal(text).empty());
  CHECK(signing_key::generate() != text);
}

TEST_CASE("signing key: keys for other purposes are RFC 5869's") {
  const std::string secret(32, 'k');
  const auto key =
      signing_key::read("x", encode(base64::plain, secret)).value();
  const auto hmac = [](const std::string& with, const std::string& text) {
    std::string out(32, '\0');
    HMAC(EVP_sha256(), with.data(), static_cast<int>(with.size()),
         reinterpret_cast<const unsigned char*>(text.data()), text.size(),
         reinterpret_cast<unsigned char*>(out.data()), nullptr);
    return out;
  };
  CHECK(key.derive("one")
        == hmac(hmac(std::string(32, '\0'), secret), "one\1"));
  CHECK(key.derive("one") != key.derive("two"));
}
