#include "actors/support/accounts/tokens.hpp"

#include <algorithm>
#include <array>
#include <atomic>
#include <cstring>
#include <utility>
#include <vector>

#include "actors/core/base/base64.hpp"
#include "actors/core/base/hash.hpp"
#include "actors/support/crypto/primitives.hpp"

namespace muster::accounts {

namespace {

/// `{"alg":"HS256"}` and so on, exactly: Nacos compares the text.
constexpr std::array<std::string_view, 3> heads{
    "eyJhbGciOiJIUzI1NiJ9", "eyJhbGciOiJIUzM4NCJ9", "eyJhbGciOiJIUzUxMiJ9"};

std::unexpected<error> refuse(std::string why) {
  return fail(errc::unauthenticated, std::move(why));
}

/// A per-thread cache of verified tokens, indexed by signature. It needs no
/// lock, and a new token overwrites the old one in its slot.
class seen_tokens {
public:
  static seen_tokens& here() {
    thread_local seen_tokens mine;
    return mine;
  }

  claims_ptr find(std::uint64_t by, std::string_view token) const {
    const auto& at = all_[place(token)];
    return at.by == by && crypto::constant_time_equal(at.token, token)
               ? at.says
               : nullptr;
  }
  void keep(std::uint64_t by, std::string_view token, claims_ptr says) {
    all_[place(token)] = {by, std::string(token), std::move(says)};
  }

private:
  struct seen {
    std::uint64_t by = 0;
    std::string token;
    claims_ptr says;
  };
  static constexpr std::size_t count = 4096;

  /// The end of a signature is effectively random.
  static std::size_t place(std::string_view token) {
    std::uint64_t end = 0;
    if (token.size() >= sizeof end)
      std::memcpy(&end, token.data() + token.size() - sizeof end, sizeof end);
    return mix(end) % count;
  }

  std::vector<seen> all_ = std::vector<seen>(count);
};

std::uint64_t next_id() {
  static std::atomic<std::uint64_t> last = 0;
  return ++last;
}

} // namespace

tokens::tokens(signing_key key, std::optional<signing_key> previous,
               std::chrono::seconds ttl)
    : key_(std::move(key)), previous_(std::move(previous)), ttl_(ttl),
      id_(next_id()) {}

std::string tokens::make(std::string_view user, log_index credentials,
                         wall_time now) const {
  const auto end = std::chrono::floor<std::chrono::seconds>(now) + ttl_;
  const auto how = key_.usual();
  auto out =
      std::string(heads[static_cast<std::size_t>(how)]) + '.'
      + encode(base64::url, to_json({std::string(user), end, credentials}));
  const auto signed_by = key_.sign(how, out);
  return out + '.' + signed_by;
}

result<claims_ptr> tokens::read(std::string_view token, wall_time now) const {
  auto& seen = seen_tokens::here();
  auto says = seen.find(id_, token);
  if (!says) {
    auto verified = verify(token);
    MUSTER_TRY(verified);
    says = std::move(*verified);
    seen.keep(id_, token, says);
  }
  if (std::chrono::floor<std::chrono::seconds>(now) > says->end)
    return refuse("token expired!");
  return says;
}

result<claims_ptr> tokens::verify(std::string_view token) const {
  const auto first = token.find('.');
  const auto last = token.rfind('.');
  if (token.size() > token_bytes_max || first == token.npos
      || token.find('.', first + 1) != last)
    return refuse("token invalid!");
  const auto front = token.substr(0, last);
  const auto head = std::ranges::find(heads, front.substr(0, first));
  if (head == heads.end())
    return refuse("unsupported signature algorithm");
  const auto how = static_cast<signature>(head - heads.begin());
  const auto made_by = [&](const signing_key& key) {
    return key.allows(how)
           && crypto::constant_time_equal(key.sign(how, front),
                                          token.substr(last + 1));
  };
  if (!made_by(key_) && !(previous_ && made_by(*previous_)))
    return refuse("Invalid signature");
  const auto json = decode(base64::url, front.substr(first + 1));
  auto says = json ? read_claims(*json) : std::nullopt;
  if (!says)
    return refuse("token invalid!");
  return std::make_shared<const claims>(std::move(*says));
}

bool tokens::made_since(const claims& token,
                        const password_change& last) const {
  if (token.credentials)
    return *token.credentials >= last.at;
  return !last.time || token.end - ttl_ > *last.time;
}

std::vector<std::string> tokens::derive_keys(std::string_view purpose) const {
  std::vector<std::string> out{key_.derive(purpose)};
  if (previous_)
    out.push_back(previous_->derive(purpose));
  return out;
}

} // namespace muster::accounts
