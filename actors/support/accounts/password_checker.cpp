#include "actors/support/accounts/password_checker.hpp"

#include <algorithm>
#include <utility>

#include <openssl/crypto.h>

#include "actors/support/accounts/passwords.hpp"

namespace muster::accounts {

namespace {

void wipe(std::string& text) {
  OPENSSL_cleanse(text.data(), text.size());
}

password_checker::verifier bcrypt_verifier(int cost) {
  return [cost](const std::string& password, const std::string& hash) {
    return verify_password(password, hash, cost);
  };
}

} // namespace

struct password_checker::job {
  password_digest id{};
  password_check_request what;
  std::vector<callback> callers;
  hash_callback then; ///< set if the job hashes a new password
};

password_checker::password_checker(const checker_limits& limits,
                                   const clock& time, verifier verify)
    : limits_(limits), time_(time),
      verify_(verify ? std::move(verify) : bcrypt_verifier(limits.cost)),
      verified_(limits.remembered_max, limits.remembered_for),
      wrong_(limits.remembered_max, limits.remembered_for) {
  for (unsigned i = 0; i < std::max(1U, limits_.threads); ++i)
    threads_.emplace_back([this] { work(); });
}

bool password_checker::remembers(const password_check_request& request) {
  const auto id = digest_of(request);
  const std::lock_guard lock(mutex_);
  return cached_verdict(id).value_or(false);
}

bool password_checker::is_new(const password_check_request& request) {
  const auto id = digest_of(request);
  const std::lock_guard lock(mutex_);
  return !open_.contains(id) && !cached_verdict(id);
}

void password_checker::check(password_check_request request, callback then) {
  const auto id = digest_of(request);
  result<bool> known = true;
  {
    const std::lock_guard lock(mutex_);
    if (const auto before = cached_verdict(id)) {
      known = *before;
    } else {
      auto entered = enter(id, request, then);
      if (entered)
        return;
      known = std::unexpected(std::move(entered.error()));
    }
  }
  wipe(request.password);
  then(std::move(known));
}

result<void> password_checker::check_queue_capacity(bool is_new) const {
  if (is_stopped_)
    return fail(errc::unavailable, "this node is stopping");
  if (callers_ >= limits_.callers_max
      || (is_new && waiting_.size() >= limits_.questions_max))
    return fail(errc::resource_exhausted,
                "too many password checks in progress; retry later");
  return {};
}

result<void> password_checker::enter(const password_digest& id,
                                     password_check_request& request,
                                     callback& then) {
  const auto same = open_.find(id);
  MUSTER_TRY(check_queue_capacity(same == open_.end()));
  ++callers_;
  if (same != open_.end()) {
    same->second->callers.push_back(std::move(then));
    wipe(request.password);
    return {};
  }
  auto added = std::make_shared<job>();
  added->id = id;
  added->what = std::move(request);
  added->callers.push_back(std::move(then));
  open_.emplace(id, added);
  waiting_.push_back(std::move(added));
  changed_.notify_one();
  return {};
}

void password_checker::hash(std::string password, hash_callback then) {
  result<void> room;
  {
    const std::lock_guard lock(mutex_);
    room = check_queue_capacity(true);
    if (room) {
      auto added = std::make_shared<job>();
      added->what.password = std::move(password);
      added->then = std::move(then);
      ++callers_;
      waiting_.push_back(std::move(added));
      changed_.notify_one();
      return;
    }
  }
  wipe(password);
  then(std::unexpected(std::move(room.error())));
}

void password_checker::make_hash(job& task) {
  auto made = hash_password(task.what.password, limits_.cost);
  wipe(task.what.password);
  {
    const std::lock_guard lock(mutex_);
    --callers_;
  }
  task.then(std::move(made));
}

void password_checker::stop() {
  std::deque<job_ptr> left;
  std::vector<std::thread> threads;
  {
    const std::lock_guard lock(mutex_);
    is_stopped_ = true;
    left.swap(waiting_);
    threads.swap(threads_);
  }
  changed_.notify_all();
  for (const auto& each : left) {
    wipe(each->what.password);
    for (auto& then : each->callers)
      then(fail(errc::unavailable, "this node is stopping"));
    if (each->then)
      each->then(fail(errc::unavailable, "this node is stopping"));
  }
  for (auto& each : threads)
    each.join();
}

password_digest
password_checker::digest_of(const password_check_request& request) const {
  return digester_(request.user, request.credentials, request.password);
}

std::optional<bool>
password_checker::cached_verdict(const password_digest& id) {
  const auto now = time_.steady();
  if (verified_.find(id, now) != nullptr)
    return true;
  if (wrong_.find(id, now) != nullptr)
    return false;
  return std::nullopt;
}

void password_checker::work() {
  while (const auto now = next()) {
    if (now->then) {
      make_hash(*now);
      continue;
    }
    const bool is_correct = verify_(now->what.password, now->what.hash);
    finish(*now, is_correct);
    for (auto& then : now->callers)
      then(is_correct);
  }
}

password_checker::job_ptr password_checker::next() {
  std::unique_lock lock(mutex_);
  changed_.wait(lock, [this] { return is_stopped_ || !waiting_.empty(); });
  if (waiting_.empty())
    return nullptr;
  auto out = std::move(waiting_.front());
  waiting_.pop_front();
  return out;
}

void password_checker::finish(job& done, bool is_correct) {
  wipe(done.what.password);
  const std::lock_guard lock(mutex_);
  // From here on, no other caller can join this job.
  open_.erase(done.id);
  callers_ -= done.callers.size();
  (is_correct ? verified_ : wrong_).put(done.id, {}, time_.steady());
}

} // namespace muster::accounts
