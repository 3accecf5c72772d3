#include "protocols/conflux/guards/sealer.hpp"

#include <algorithm>
#include <array>
#include <deque>
#include <functional>
#include <map>
#include <mutex>
#include <utility>
#include <vector>

#include <boost/asio/thread_pool.hpp>
#include <openssl/sha.h>

#include "actors/core/base/base64.hpp"
#include "protocols/common/calls/wait_for.hpp"
#include "protocols/common/text/digest.hpp"
#include "protocols/conflux/guards/key_holders.hpp"

namespace muster::conflux {

namespace {

namespace asio = boost::asio;

constexpr std::string_view of_file = "file:";
constexpr std::string_view of_kms = "kms:";
constexpr std::size_t key_name_bytes_max = 128;
constexpr std::size_t kms_threads = 4;
constexpr std::size_t jobs_max = 256;
constexpr std::size_t remembered_max = 10'000;
constexpr std::chrono::minutes remembered_for{5};
constexpr milliseconds patience{3'000};

std::string_view name_in(std::string_view kek) {
  return kek.substr(kek.find(':') + 1);
}

/// The name becomes a path segment of the KMS URL.
bool is_key_name(std::string_view name) {
  return !name.empty() && name.size() <= key_name_bytes_max
         && name.find_first_not_of('.') != name.npos
         && std::ranges::all_of(name, [](char c) {
              return c == '.' || is_letter(base64::url, c);
            });
}

sealing::sealing_key cipher_of(std::string data_key) {
  return {{{}, std::move(data_key)}, "conflux versions"};
}

/// No part can contain a slash.
std::string place_of(const pb::Name& of) {
  return of.tenant() + '/' + of.app() + '/' + of.env() + '/' + of.name();
}

std::string hash_of(std::string_view text) {
  std::array<std::uint8_t, SHA256_DIGEST_LENGTH> sum{};
  SHA256(reinterpret_cast<const unsigned char*>(text.data()), text.size(),
         sum.data());
  std::string out;
  common::append_hex(out, sum.data(), sum.size());
  return out;
}

/// Vault's ciphertexts start with the key's version, as in `vault:v2:`.
bool is_same_key(const pb::Envelope& a, const pb::Envelope& b) {
  const auto version = [](std::string_view wrapped) {
    return wrapped.substr(0, wrapped.rfind(':'));
  };
  return a.kek() == b.kek()
         && (a.kek().starts_with(of_file)
             || version(a.wrapped_dek()) == version(b.wrapped_dek()));
}

} // namespace

/// Wraps and unwraps data keys on threads that it owns. It can be called on any
/// thread. Callbacks can run on any thread, including immediately on the
/// caller's.
class sealer {
public:
  template <class T>
  using answer_to = std::function<void(result<T>)>;

  sealer() = default;
  sealer(const sealer&) = delete;
  sealer& operator=(const sealer&) = delete;
  ~sealer() { stop(); }

  result<void> take(const key_sources& from) {
    if (!from.key_file.empty()) {
      auto opened = key_file::open(from.key_file);
      if (!opened)
        return std::unexpected(opened.error());
      file_ = std::move(*opened);
      file_lane_.threads.emplace(1);
    }
    if (!from.kms_url.empty())
      if (auto taken = take_kms(from); !taken)
        return taken;
    if (from.default_kek.empty()) {
      default_kek_ = file_ ? of_file : "";
      return {};
    }
    const auto kek = kek_named(from.default_kek);
    // No other thread uses the file yet.
    const auto known = kek && file_ && kek->starts_with(of_file)
                           ? file_->wrap(name_in(*kek), {})
                           : kek;
    if (!known)
      return fail(errc::invalid_argument,
                  "conflux.encryption.default-kek: " + known.error().message);
    default_kek_ = *kek;
    return {};
  }

  /// Returns the key's name with its source prefix. `file:` alone means the
  /// file's first key.
  result<std::string> kek_named(std::string_view said) const {
    if (!file_ && !kms_)
      return fail(errc::invalid_argument,
                  "encryption requires conflux.encryption.key-file or "
                  "conflux.kms.url, and neither is set");
    if (said.empty() && default_kek_.empty())
      return fail(errc::invalid_argument,
                  "kek_id is required because conflux.encryption.default-kek "
                  "is not set");
    if (said.empty())
      return default_kek_;
    std::string kek(said);
    if (!said.starts_with(of_file) && !said.starts_with(of_kms))
      kek.insert(0, kms_ ? of_kms : of_file);
    if (!is_key_name(name_in(kek)))
      return fail(errc::invalid_argument,
                  "kek_id must be file:NAME, kms:NAME or NAME, where NAME has "
                  "up to 128 letters, digits, '-', '_' and '.'");
    if (auto there = has_holder(kek); !there)
      return fail(errc::invalid_argument, there.error().message);
    return kek;
  }

  void wrap(const std::string& kek, const std::string& data_key,
            const answer_to<pb::Envelope>& done) {
    const auto started = start(kek, [=, this](milliseconds left) {
      done(wrap_now(kek, data_key, left));
    });
    if (!started)
      done(std::unexpected(started.error()));
  }

  /// Concurrent requests for one key share one call, because every watcher asks
  /// for it after a release.
  void unwrap(const pb::Envelope& stored, answer_to<std::string> done) {
    const auto id = id_of(stored);
    std::unique_lock alone(mutex_);
    forget_old();
    if (const auto known = keys_.find(id); known != keys_.end()) {
      auto key = known->second;
      alone.unlock();
      done(std::move(key));
      return;
    }
    auto& waiting = waiting_[id];
    waiting.push_back(std::move(done));
    if (waiting.size() > 1)
      return;
    alone.unlock();
    const auto started = start(stored.kek(), [=, this](milliseconds left) {
      unwrapped(id, unwrap_now(stored, left));
    });
    if (!started)
      unwrapped(id, std::unexpected(started.error()));
  }

  void stop() {
    {
      const std::lock_guard alone(mutex_);
      stop_.request_stop();
    }
    for (auto* each : {&file_lane_, &kms_lane_})
      if (each->threads)
        each->threads->join();
  }

private:
  /// One per key source, so that a slow KMS does not delay the file's keys.
  struct lane {
    std::optional<asio::thread_pool> threads;
    std::atomic<std::size_t> jobs{0};
  };

  static std::string id_of(const pb::Envelope& stored) {
    return hash_of(stored.kek() + ' ' + stored.wrapped_dek());
  }

  result<void> take_kms(const key_sources& from) {
    auto where = oidc::parse_url(from.kms_url);
    if (!where || !where->query.empty())
      return fail(errc::invalid_argument,
                  "conflux.kms.url: expected a URL such as "
                  "https://vault:8200/v1/transit");
    if (!where->is_secure && !where->is_loopback())
      return fail(errc::invalid_argument,
                  "conflux.kms.url: a KMS on another host must use https://");
    if (!std::ranges::all_of(from.kms_token,
                             [](char c) { return c > ' ' && c <= '~'; }))
      return fail(errc::invalid_argument,
                  "conflux.kms.token: must be printable ASCII without spaces");
    where->path.erase(where->path.find_last_not_of('/') + 1);
    if (where->path.empty())
      where->path = "/v1/transit";
    transit_engine engine{*where, from.kms_token, {}, stop_.get_token()};
    if (where->is_secure) {
      auto cas = http_client::trust_store::read("conflux.kms.ca", from.kms_ca);
      if (!cas)
        return std::unexpected(cas.error());
      engine.trusted = std::move(*cas);
    }
    kms_ = std::move(engine);
    kms_lane_.threads.emplace(kms_threads);
    return {};
  }

  result<void> has_holder(const std::string& kek) const {
    const bool is_local = kek.starts_with(of_file);
    if (is_local ? file_.has_value() : kms_.has_value())
      return {};
    return fail(
        errc::unavailable,
        "the key " + kek + " needs "
            + (is_local ? "conflux.encryption.key-file" : "conflux.kms.url")
            + ", which is not set on this node");
  }

  /// The job receives the time that is left after waiting in the queue.
  result<void> start(const std::string& kek,
                     std::function<void(milliseconds)> job) {
    if (auto there = has_holder(kek); !there)
      return there;
    auto& on = kek.starts_with(of_file) ? file_lane_ : kms_lane_;
    const std::lock_guard alone(mutex_);
    if (stop_.stop_requested() || !on.threads)
      return fail(errc::unavailable, "the node is stopping");
    if (on.jobs >= jobs_max)
      return fail(
          errc::unavailable,
          "too many requests are waiting for an encryption key; retry later");
    ++on.jobs;
    const auto latest = system_clock().steady() + patience;
    asio::post(*on.threads, [&on, latest, job = std::move(job)] {
      job(std::max(milliseconds{1}, std::chrono::duration_cast<milliseconds>(
                                        latest - system_clock().steady())));
      --on.jobs;
    });
    return {};
  }

  result<pb::Envelope> wrap_now(std::string kek, const std::string& data_key,
                                milliseconds left) {
    result<std::string> wrapped;
    if (file_ && kek.starts_with(of_file)) {
      if (kek == of_file)
        kek += file_->newest();
      wrapped = file_->wrap(name_in(kek), data_key);
    } else if (kms_) {
      wrapped = kms_->wrap(name_in(kek), data_key, left);
    }
    if (!wrapped)
      return std::unexpected(wrapped.error());
    pb::Envelope out;
    out.set_kek(std::move(kek));
    out.set_wrapped_dek(std::move(*wrapped));
    return out;
  }

  result<std::string> unwrap_now(const pb::Envelope& stored,
                                 milliseconds left) {
    const auto name = name_in(stored.kek());
    if (file_ && stored.kek().starts_with(of_file))
      return file_->unwrap(name, stored.wrapped_dek());
    if (kms_ && is_key_name(name))
      return kms_->unwrap(name, stored.wrapped_dek(), left);
    return fail(errc::data_loss, "the encrypted version has no valid key ID");
  }

  void unwrapped(const std::string& id, const result<std::string>& key) {
    std::unique_lock alone(mutex_);
    if (key && keys_.emplace(id, *key).second)
      ages_.emplace_back(system_clock().steady(), id);
    const auto waiting = waiting_.extract(id);
    alone.unlock();
    for (const auto& each : waiting.mapped())
      each(key);
  }

  void forget_old() {
    const auto oldest = system_clock().steady() - remembered_for;
    while (!ages_.empty()
           && (ages_.front().first < oldest || ages_.size() > remembered_max)) {
      keys_.erase(ages_.front().second);
      ages_.pop_front();
    }
  }

  std::optional<key_file> file_;
  std::optional<transit_engine> kms_;
  std::string default_kek_;
  std::stop_source stop_;
  lane file_lane_, kms_lane_;

  std::mutex mutex_;
  std::map<std::string, std::string> keys_;
  std::deque<std::pair<steady_time, std::string>> ages_;
  std::map<std::string, std::vector<answer_to<std::string>>> waiting_;
};

namespace {

awaitable<result<pb::Envelope>> wrap(sealer& with, const std::string& kek,
                                     const std::string& data_key) {
  return common::wait_for<pb::Envelope>(
      [&with, kek, data_key](auto done) { with.wrap(kek, data_key, done); });
}

awaitable<result<std::string>> unwrap(sealer& with,
                                      const pb::Envelope& stored) {
  return common::wait_for<std::string>(
      [&with, stored](auto done) { with.unwrap(stored, std::move(done)); });
}

} // namespace

result<std::shared_ptr<sealer>> make_sealer(const key_sources& from) {
  auto out = std::make_shared<sealer>();
  if (const auto taken = out->take(from); !taken)
    return std::unexpected(taken.error());
  return out;
}

awaitable<result<pb::Version>> seal(sealer& with, pb::Name of,
                                    pb::Version clear, std::string kek) {
  const auto named = with.kek_named(kek);
  if (!named)
    co_return std::unexpected(named.error());
  const auto data_key = sealing::draw_salt() + sealing::draw_salt();
  auto envelope = co_await wrap(with, *named, data_key);
  if (!envelope)
    co_return std::unexpected(envelope.error());
  std::string sealed;
  cipher_of(data_key).seal(sealed, place_of(of), clear.content());
  clear.set_size(clear.content().size());
  clear.set_content(std::move(sealed));
  clear.clear_hash();
  *clear.mutable_envelope() = std::move(*envelope);
  co_return clear;
}

awaitable<result<pb::Version>> unseal(sealer& with, pb::Name of,
                                      pb::Version stored) {
  if (!stored.has_envelope())
    co_return stored;
  auto data_key = co_await unwrap(with, stored.envelope());
  if (!data_key)
    co_return std::unexpected(data_key.error());
  std::string clear;
  if (!cipher_of(std::move(*data_key))
           .open(clear, place_of(of), stored.content()))
    co_return fail(errc::data_loss, "cannot decrypt the version with its key");
  stored.set_hash(hash_of(clear));
  stored.set_content(std::move(clear));
  co_return stored;
}

awaitable<result<std::optional<pb::Envelope>>>
rewrap(sealer& with, pb::Envelope stored, std::string kek) {
  result<std::string> named = stored.kek();
  if (!kek.empty())
    named = with.kek_named(kek);
  else if (stored.kek().starts_with(of_file))
    named = std::string(of_file);
  if (!named)
    co_return std::unexpected(named.error());
  const auto data_key = co_await unwrap(with, stored);
  if (!data_key)
    co_return std::unexpected(data_key.error());
  auto fresh = co_await wrap(with, *named, *data_key);
  if (!fresh)
    co_return std::unexpected(fresh.error());
  if (is_same_key(*fresh, stored))
    co_return std::nullopt;
  co_return std::move(*fresh);
}

void stop_sealer(sealer& which) {
  which.stop();
}

} // namespace muster::conflux
