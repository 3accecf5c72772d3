#pragma once

#include <condition_variable>
#include <cstddef>
#include <deque>
#include <functional>
#include <memory>
#include <mutex>
#include <optional>
#include <string>
#include <thread>
#include <unordered_map>
#include <vector>

#include "actors/core/base/clock.hpp"
#include "actors/core/base/ids.hpp"
#include "actors/core/base/result.hpp"
#include "actors/support/accounts/password_memory.hpp"
#include "actors/support/accounts/passwords.hpp"

/// Checks passwords on separate threads, so that no actor or connection blocks.
namespace muster::accounts {

/// A request to check a user's password.
struct password_check_request {
  std::string user;
  /// The log index of the user's last password change. It invalidates results
  /// cached before that.
  log_index credentials;
  std::string password;
  std::string hash; ///< as stored; empty if there is no user or no password
};

struct checker_limits {
  unsigned threads = 2;
  /// The most checks queued for a thread, which is about 3 s of work.
  std::size_t questions_max = 100;
  /// The most waiting callers. Many can share one check.
  std::size_t callers_max = 10'000;
  /// How many correct and how many wrong passwords are cached, and how long.
  std::size_t remembered_max = 10'000;
  milliseconds remembered_for{60'000};
  /// The bcrypt cost of new hashes, and of the dummy check for an unknown user.
  int cost = bcrypt_cost;
};

/// Verifies and hashes passwords, which is slow by design, on a few threads
/// that it owns.
///
/// Old Nacos clients send the user and password with every call. Identical
/// concurrent checks therefore run only once, and results are cached for a
/// while. The cache key is not the password but a digest with a per-process
/// salt.
///
/// It can be called on any thread.
class password_checker {
public:
  /// Receives whether the password is correct, `resource_exhausted` if too many
  /// callers wait, or `unavailable` after `stop`. Must not throw.
  using callback = std::move_only_function<void(result<bool>)>;
  /// Receives the hash to store, the same errors, or those of hash_password().
  using hash_callback = std::move_only_function<void(result<std::string>)>;
  using verifier =
      std::function<bool(const std::string& password, const std::string& hash)>;

  /// `time` must outlive the checker. Tests can pass `verify` to replace
  /// verify_password().
  explicit password_checker(const checker_limits& limits = {},
                            const clock& time = system_clock(),
                            verifier verify = {});
  password_checker(const password_checker&) = delete;
  password_checker& operator=(const password_checker&) = delete;
  ~password_checker() { stop(); }

  /// Whether the password is cached as correct.
  bool remembers(const password_check_request& request);

  /// Whether a login_throttle must count this attempt. Checks that are in
  /// progress or cached do not count, because many clients with one user may
  /// start at once, and a client with an old password repeats it.
  bool is_new(const password_check_request& request);

  /// Calls `then` once: on a checker thread, or immediately on the caller's
  /// thread if there is no work to do.
  void check(password_check_request request, callback then);

  /// Hashes a new password and calls `then` once, like `check`.
  void hash(std::string password, hash_callback then);

  /// Completes all waiting calls and joins the threads. Must not be called from
  /// a callback.
  void stop();

private:
  struct job;
  using job_ptr = std::shared_ptr<job>;

  password_digest digest_of(const password_check_request& request) const;
  /// These require the lock to be held.
  std::optional<bool> cached_verdict(const password_digest& id);
  result<void> check_queue_capacity(bool is_new) const;
  /// Moves from `request` and `then` only on success.
  result<void> enter(const password_digest& id, password_check_request& request,
                     callback& then);

  void work();
  job_ptr next();
  void finish(job& done, bool is_correct);
  void make_hash(job& task);

  const checker_limits limits_;
  const clock& time_;
  const verifier verify_;
  const password_digester digester_;

  std::mutex mutex_;
  std::condition_variable changed_;
  bool is_stopped_ = false;
  std::size_t callers_ = 0;
  std::deque<job_ptr> waiting_;
  /// Checks that have not completed yet.
  std::unordered_map<password_digest, job_ptr, password_digest_hash> open_;
  struct nothing {};
  password_memory<nothing> verified_;
  password_memory<nothing> wrong_;
  std::vector<std::thread> threads_;
};

} // namespace muster::accounts
