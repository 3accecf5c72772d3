#include "protocols/apis/conflux/guards/sealer.hpp"

#include <algorithm>
#include <array>
#include <atomic>
#include <deque>
#include <exception>
#include <functional>
#include <map>
#include <stop_token>
#include <utility>
#include <vector>

#include <boost/asio/co_spawn.hpp>
#include <boost/asio/detached.hpp>
#include <boost/asio/post.hpp>
#include <boost/asio/thread_pool.hpp>

#include "actors/core/base/ascii.hpp"
#include "actors/core/base/base64.hpp"
#include "actors/core/base/ip_ranges.hpp"
#include "actors/support/accounts/sha256.hpp"
#include "actors/support/breakers/breaker.hpp"
#include "protocols/apis/conflux/guards/key_holders.hpp"
#include "protocols/apis/conflux/guards/token_renewal.hpp"
#include "protocols/base/async/wait_for.hpp"

namespace muster::conflux {

namespace {

namespace asio = boost::asio;

constexpr std::string_view of_file = "file:";
constexpr std::string_view of_kms = "kms:";
constexpr std::string_view of_aws = "aws:";
/// Conflux's own way to name a key of AWS KMS.
constexpr std::string_view of_arn = "arn:";
constexpr std::size_t key_name_bytes_max = 128;
/// The ARN of the longest alias fits.
constexpr std::size_t aws_key_id_bytes_max = 320;
constexpr std::size_t jobs_max = 256;
constexpr std::size_t service_thread_count = 4;
constexpr std::size_t remembered_max = 10'000;
constexpr std::chrono::minutes remembered_for{5};
constexpr milliseconds kms_timeout{3'000};

std::string_view name_in(std::string_view kek) {
  return kek.substr(kek.find(':') + 1);
}

bool is_of_aws(std::string_view kek) {
  return kek.starts_with(of_aws) || kek.starts_with(of_arn);
}

std::string_view aws_key_id_in(std::string_view kek) {
  return kek.starts_with(of_aws) ? name_in(kek) : kek;
}

bool is_aws_key_id(std::string_view id) {
  return !id.empty() && id.size() <= aws_key_id_bytes_max
         && ascii::is_made_of(id, ":/_-");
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

/// Vault's ciphertexts start with the key's version, as in `vault:v2:`, and
/// the data keys that AWS KMS has wrapped start with the key's ARN.
bool is_same_key(const pb::Envelope& a, const pb::Envelope& b) {
  // A module's ciphertext is opaque, so any difference may be a new version.
  if (sealing::is_module_key(a.kek()))
    return a.kek() == b.kek() && a.wrapped_dek() == b.wrapped_dek();
  const auto version = [](std::string_view wrapped) {
    return wrapped.substr(0, wrapped.rfind(':'));
  };
  return a.kek() == b.kek()
         && (a.kek().starts_with(of_file)
             || version(a.wrapped_dek()) == version(b.wrapped_dek()));
}

struct data_key_entry {
  std::string key;
  steady_time until;
};

/// The data keys that this thread used last, so that reading a version again
/// needs neither a lock nor the sealer's thread.
struct recent_data_key {
  std::uint64_t sealer = 0;
  std::string id;
  data_key_entry entry;
};
recent_data_key& recent_slot(const std::string& id) {
  thread_local std::array<recent_data_key, 256> slots;
  return slots[std::hash<std::string>{}(id) % slots.size()];
}

std::atomic<std::uint64_t> sealers_created{0};

} // namespace

/// Wraps and unwraps data keys. It has one thread, which owns the key file and
/// the cache, and runs the calls to the KMS concurrently. Any thread may call
/// it; results arrive on any thread, also at once.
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
      MUSTER_TRY(opened);
      file_ = std::move(*opened);
    }
    if (!from.kms_url.empty())
      MUSTER_TRY(take_kms(from));
    if (from.aws_kms)
      MUSTER_TRY(take_aws(*from.aws_kms));
    services_ = from.services;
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

  /// Follows `take`, which contacts nothing.
  void start() {
    if (!services_.empty())
      service_threads_.emplace(service_thread_count);
    if (file_ || kms_ || aws_ || service_threads_)
      thread_.emplace(1);
    if (kms_)
      asio::co_spawn(*thread_, keep_token_valid(*kms_), asio::detached);
  }

  /// Returns the key's name with its source prefix. `file:` alone means the
  /// file's first key.
  result<std::string> kek_named(std::string_view said) const {
    if (sealing::is_module_key(said)) {
      MUSTER_TRY(services_.check(said));
      return std::string(said);
    }
    if (!file_ && !kms_ && !aws_ && services_.empty())
      return fail(
          errc::invalid_argument,
          "encryption requires conflux.encryption.key-file, "
          "conflux.kms.url or conflux.kms.aws.enabled, and none is set");
    if (said.empty() && default_kek_.empty())
      return fail(errc::invalid_argument,
                  "kek_id is required because conflux.encryption.default-kek "
                  "is not set");
    if (said.empty())
      return default_kek_;
    std::string kek(said);
    if (!said.starts_with(of_file) && !said.starts_with(of_kms)
        && !is_of_aws(said))
      kek.insert(0, kms_ ? of_kms : of_file);
    if (is_of_aws(kek) ? !is_aws_key_id(aws_key_id_in(kek))
                       : !is_key_name(name_in(kek)))
      return fail(errc::invalid_argument,
                  "kek_id must be file:NAME, kms:NAME or NAME, where NAME has "
                  "up to 128 letters, digits, '-', '_' and '.'. A key of AWS "
                  "KMS is aws:alias/NAME, aws:KEY-ID or an ARN");
    if (auto there = has_holder(kek); !there)
      return fail(errc::invalid_argument, there.error().message);
    return kek;
  }

  void wrap(const std::string& kek, const std::string& data_key,
            const answer_to<pb::Envelope>& done) {
    const auto posted = post(kek, [=, this] {
      start<pb::Envelope>(kek, wrap_now(kek, data_key), done);
    });
    if (!posted)
      done(std::unexpected(posted.error()));
  }

  /// All who ask for one key meanwhile share one call: after a release that is
  /// every watcher.
  void unwrap(const std::string& id, const pb::Envelope& stored,
              const answer_to<data_key_entry>& done) {
    const auto posted = post(stored.kek(), [=, this] {
      forget_old();
      if (const auto known = keys_.find(id); known != keys_.end())
        return done(known->second);
      auto& waiting = waiting_[id];
      waiting.push_back(done);
      if (waiting.size() == 1)
        start<std::string>(
            stored.kek(), unwrap_now(stored),
            [this, id](const result<std::string>& key) { unwrapped(id, key); });
    });
    if (!posted)
      done(std::unexpected(posted.error()));
  }

  /// Unique in this process.
  std::uint64_t serial() const { return serial_; }

  void stop() {
    is_stopped_ = true;
    stop_.request_stop();
    // Work that is posted after the join would never get a result.
    for (auto count = posting_.load(); count != 0; count = posting_.load())
      posting_.wait(count);
    if (thread_)
      thread_->join();
    if (service_threads_)
      service_threads_->join();
  }

private:
  result<void> take_kms(const key_sources& from) {
    auto where = parse_http_url(from.kms_url);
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
    transit_engine engine{
        *where,
        external::remote_system(
            {.title = "the KMS",
             .credentials = {{token_setting, from.kms_token}},
             .bound_to = {"conflux.kms.url"}}),
        {.timeout = kms_timeout,
         .stop = stop_.get_token(),
         .breaker = std::make_shared<breakers::breaker>("kms")}};
    const auto networks = ip_ranges::parse(from.kms_redirect_networks);
    MUSTER_TRY(networks);
    if (!networks->empty())
      engine.options.redirect_allows = [allowed =
                                            *networks](const std::string& ip) {
        return allowed.contains(ip);
      };
    if (where->is_secure) {
      auto cas = outbound::trust_store::read("conflux.kms.ca", from.kms_ca);
      MUSTER_TRY(cas);
      engine.options.tls.trusted = std::move(*cas);
    }
    kms_ = std::move(engine);
    return {};
  }

  result<void> take_aws(const aws::kms_settings& settings) {
    auto client = aws::kms_client::open(
        settings, {.title = "AWS KMS",
                   .purpose = "conflux",
                   .options = {.timeout = kms_timeout,
                               .stop = stop_.get_token(),
                               .breaker = std::make_shared<breakers::breaker>(
                                   "aws-kms")}});
    MUSTER_TRY(client);
    aws_ = aws_keys{std::move(*client)};
    return {};
  }

  result<void> has_holder(const std::string& kek) const {
    if (sealing::is_module_key(kek)) {
      auto known = services_.check(kek);
      // Another member may have the module.
      if (!known)
        known.error().code = errc::unavailable;
      return known;
    }
    const auto needs = [&kek](bool is_set,
                              const char* setting) -> result<void> {
      if (is_set)
        return {};
      return fail(errc::unavailable, "the key " + kek + " needs " + setting
                                         + ", which is not set on this node");
    };
    if (kek.starts_with(of_file))
      return needs(file_.has_value(), "conflux.encryption.key-file");
    if (is_of_aws(kek))
      return needs(aws_.has_value(), "conflux.kms.aws.enabled");
    return needs(kms_.has_value(), "conflux.kms.url");
  }

  /// Runs `job` on the sealer's thread.
  result<void> post(const std::string& kek, std::function<void()> job) {
    MUSTER_TRY(has_holder(kek));
    ++posting_;
    const bool is_running = !is_stopped_;
    if (is_running)
      asio::post(*thread_, std::move(job));
    --posting_;
    posting_.notify_all();
    if (!is_running)
      return fail(errc::unavailable, "the node is stopping");
    return {};
  }

  /// Each key holder has its own limit, so a slow KMS blocks no key of the
  /// file.
  template <class T>
  void start(const std::string& kek, awaitable<result<T>> job,
             answer_to<T> done) {
    auto& running = kek.starts_with(of_file)      ? file_jobs_
                    : is_of_aws(kek)              ? aws_jobs_
                    : sealing::is_module_key(kek) ? service_jobs_
                                                  : kms_jobs_;
    if (running >= jobs_max)
      return done(fail(
          errc::unavailable,
          "too many requests are waiting for an encryption key; retry later"));
    ++running;
    asio::co_spawn(*thread_, std::move(job),
                   [&running, done = std::move(done)](
                       const std::exception_ptr& thrown, result<T> out) {
                     --running;
                     if (thrown)
                       out = fail(errc::unavailable,
                                  "cannot access the encryption key");
                     done(std::move(out));
                   });
  }

  using service_call = std::function<result<std::string>()>;

  /// A module's key service blocks, so it must stay off the sealer's thread.
  /// `job` must live until the call has ended.
  awaitable<result<std::string>> on_service_thread(const service_call& job) {
    const auto deadline = system_clock().steady() + kms_timeout;
    return common::wait_for<std::string>([this, &job, deadline](auto done) {
      asio::post(*service_threads_, [&job, deadline, done] {
        if (system_clock().steady() < deadline)
          done(job());
        else
          done(fail(errc::unavailable,
                    "the key service is too slow or busy; retry later"));
      });
    });
  }

  awaitable<result<pb::Envelope>> wrap_now(std::string kek,
                                           std::string data_key) {
    result<std::string> wrapped;
    if (file_ && kek.starts_with(of_file)) {
      if (kek == of_file)
        kek += file_->newest();
      wrapped = file_->wrap(name_in(kek), data_key);
    } else if (aws_ && is_of_aws(kek)) {
      const auto chooser = kek == default_kek_ ? aws::key_chooser::administrator
                                               : aws::key_chooser::user;
      wrapped = co_await aws_->wrap(aws_key_id_in(kek), data_key, chooser);
    } else if (sealing::is_module_key(kek)) {
      const service_call job = [&] {
        return services_.wrap(kek, data_key, stop_.get_token());
      };
      wrapped = co_await on_service_thread(job);
    } else if (kms_) {
      wrapped = co_await kms_->wrap(name_in(kek), data_key);
    }
    MUSTER_CO_TRY(wrapped);
    pb::Envelope out;
    out.set_kek(std::move(kek));
    out.set_wrapped_dek(std::move(*wrapped));
    co_return out;
  }

  awaitable<result<std::string>> unwrap_now(pb::Envelope stored) {
    const auto name = name_in(stored.kek());
    if (file_ && stored.kek().starts_with(of_file))
      co_return file_->unwrap(name, stored.wrapped_dek());
    if (aws_ && is_of_aws(stored.kek()))
      co_return co_await aws_->unwrap(stored.wrapped_dek());
    if (sealing::is_module_key(stored.kek())) {
      const service_call job = [&] {
        return services_.unwrap(stored.kek(), stored.wrapped_dek(),
                                stop_.get_token());
      };
      co_return co_await on_service_thread(job);
    }
    if (kms_ && is_key_name(name))
      co_return co_await kms_->unwrap(name, stored.wrapped_dek());
    co_return fail(errc::data_loss,
                   "the encrypted version has no valid key ID");
  }

  void unwrapped(const std::string& id, const result<std::string>& key) {
    result<data_key_entry> entry;
    if (key) {
      const auto now = system_clock().steady();
      entry = keys_[id] = {*key, now + remembered_for};
      ages_.emplace_back(now, id);
    } else {
      entry = std::unexpected(key.error());
    }
    const auto waiting = waiting_.extract(id);
    for (const auto& each : waiting.mapped())
      each(entry);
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
  std::optional<aws_keys> aws_;
  sealing::key_services services_;
  std::string default_kek_;
  std::stop_source stop_;
  const std::uint64_t serial_ = ++sealers_created;
  std::atomic<bool> is_stopped_{false};
  std::atomic<unsigned> posting_{0}; ///< threads inside `post`
  std::optional<asio::thread_pool> thread_;
  std::optional<asio::thread_pool> service_threads_;

  // Used only on `thread_`.
  std::size_t file_jobs_ = 0;
  std::size_t kms_jobs_ = 0;
  std::size_t aws_jobs_ = 0;
  std::size_t service_jobs_ = 0;
  std::map<std::string, data_key_entry> keys_;
  std::deque<std::pair<steady_time, std::string>> ages_;
  std::map<std::string, std::vector<answer_to<data_key_entry>>> waiting_;
};

namespace {

awaitable<result<pb::Envelope>> wrap(sealer& with, const std::string& kek,
                                     const std::string& data_key) {
  return common::wait_for<pb::Envelope>(
      [&with, kek, data_key](auto done) { with.wrap(kek, data_key, done); });
}

awaitable<result<std::string>> unwrap(sealer& with,
                                      const pb::Envelope& stored) {
  const auto id =
      accounts::sha256_hex(stored.kek() + ' ' + stored.wrapped_dek());
  const auto& recent = recent_slot(id);
  if (recent.sealer == with.serial() && recent.id == id
      && system_clock().steady() < recent.entry.until)
    co_return recent.entry.key;
  const auto start = [&](auto done) { with.unwrap(id, stored, done); };
  const auto entry = co_await common::wait_for<data_key_entry>(start);
  MUSTER_CO_TRY(entry);
  recent_slot(id) = {with.serial(), id, *entry};
  co_return entry->key;
}

} // namespace

result<std::shared_ptr<sealer>> make_sealer(const key_sources& from) {
  auto out = std::make_shared<sealer>();
  MUSTER_TRY(out->take(from));
  out->start();
  return out;
}

result<void> check_key_sources(const key_sources& from) {
  return sealer().take(from);
}

awaitable<result<pb::Version>> seal(sealer& with, pb::Name of,
                                    pb::Version clear, std::string kek) {
  const auto named = with.kek_named(kek);
  MUSTER_CO_TRY(named);
  const auto data_key = sealing::generate_salt() + sealing::generate_salt();
  auto envelope = co_await wrap(with, *named, data_key);
  MUSTER_CO_TRY(envelope);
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
  MUSTER_CO_TRY(data_key);
  std::string clear;
  if (!cipher_of(std::move(*data_key))
           .open(clear, place_of(of), stored.content()))
    co_return fail(errc::data_loss, "cannot decrypt the version with its key");
  stored.set_hash(accounts::sha256_hex(clear));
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
  MUSTER_CO_TRY(named);
  const auto data_key = co_await unwrap(with, stored);
  MUSTER_CO_TRY(data_key);
  auto fresh = co_await wrap(with, *named, *data_key);
  // One deleted key must not end a pass over the versions of all tenants.
  if (!fresh && kek.empty()
      && (is_of_aws(*named) || sealing::is_module_key(*named)))
    fresh.error().code = errc::unavailable;
  MUSTER_CO_TRY(fresh);
  if (is_same_key(*fresh, stored))
    co_return std::nullopt;
  co_return std::move(*fresh);
}

void stop_sealer(sealer& which) {
  which.stop();
}

} // namespace muster::conflux
