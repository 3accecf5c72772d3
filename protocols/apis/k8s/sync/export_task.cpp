#include "protocols/apis/k8s/sync/export_task.hpp"

#include <algorithm>
#include <utility>

#include "actors/core/base/text.hpp"

namespace muster::k8s {

using boost::asio::awaitable;

namespace {

constexpr milliseconds object_retry_min{250};
constexpr milliseconds object_retry_max{30'000};

} // namespace

class export_task::row_listener final : public frontend::watcher {
public:
  explicit row_listener(export_task& of)
      : watcher(of.parts().watchers), of_(of) {}

private:
  void on_change(const frontend::row_change& change,
                 std::size_t /*tag*/) override {
    of_.on_row(change);
  }

  export_task& of_;
};

void export_task::stop() {
  task::stop();
  rows_.reset();
}

void export_task::watch_rows(const frontend::row_selector& rows) {
  if (!rows_)
    rows_ = std::make_shared<row_listener>(*this);
  rows_->watch(rows);
}

void export_task::mark_known() {
  for (const auto& [id, one] : known_)
    mark(id);
}

awaitable<result<std::optional<std::string>>>
export_task::send(frontend::job_round& round, const std::string& id,
                  const api_request& request) {
  auto& client = *parts().client;
  const auto response = co_await client.send(request, round.stop_token());
  MUSTER_CO_TRY(response);
  const auto status = response->status;
  if (status / 100 == 2) {
    ++parts().counters->writes;
    co_return std::nullopt;
  }
  if (status == 429)
    paused_until_ = now()
                    + std::chrono::seconds(parse_number<std::uint8_t>(
                                               response->header("Retry-After"))
                                               .value_or(1));
  if (status == 401 || status == 429 || status >= 500)
    co_return fail(errc::unavailable,
                   "cannot write " + id + ": " + refusal_text(*response));
  if (request.method != "POST")
    // The object has changed meanwhile, and its event is on the way.
    co_return status == 404 || status == 409 ? "" : refusal_text(*response);
  if (status != 409)
    co_return refusal_text(*response);
  const auto sent = parse_or_null(request.body);
  const std::string name(text_at(sent, {"metadata", "name"}));
  const api_request look{.path = request.path + '/' + name};
  const auto there = co_await client.send(look, round.stop_token());
  MUSTER_CO_TRY(there);
  const auto other = parse_or_null(there->body);
  if (there->status != 200
      || text_at(other, {"metadata", "labels", owner_label}) == rules().owner)
    co_return "";
  co_return "Kubernetes already has the "
      + std::string(text_at(other, {"kind"})) + ' ' + name
      + ", which this Muster cluster did not create";
}

awaitable<result<void>> export_task::settle(frontend::job_round& round,
                                            const std::string& id) {
  auto wanted = co_await plan(round, id);
  MUSTER_CO_TRY(wanted);
  std::optional<std::string> refusal;
  for (const auto& request : wanted->requests) {
    auto sent = co_await send(round, id, request);
    MUSTER_CO_TRY(sent);
    if (refusal = std::move(*sent); refusal)
      break;
  }
  if (refusal) {
    auto& [at, delay] = retries_[id];
    delay = std::clamp(2 * delay, object_retry_min, object_retry_max);
    at = now() + delay;
  } else {
    retries_.erase(id);
  }
  if (refusal && !refusal->empty()) {
    wanted->problems.push_back(std::move(*refusal));
    wanted->from.clear();
    wanted->count = 0;
  }
  auto& known = known_[id];
  synced_ += wanted->count - known.count;
  known = {std::move(wanted->from), wanted->count};
  if (known.from.empty() && wanted->problems.empty())
    known_.erase(id);
  set_problems(id, std::move(wanted->problems));
  co_return result<void>{};
}

awaitable<result<void>> export_task::reconcile(frontend::job_round& round) {
  take_changes();
  if (now() < paused_until_)
    co_return fail(errc::unavailable, "the API server has asked for a pause");
  for (const auto& [id, one] : retries_)
    if (one.at <= now())
      mark(id);
  while (!due_.empty()) {
    const auto next = due_.upper_bound(last_id_);
    last_id_ = due_.extract(next != due_.end() ? next : due_.begin()).value();
    const auto id = last_id_;
    auto done = co_await settle(round, id);
    if (done)
      done = co_await yield(round);
    if (!done) {
      mark(id);
      co_return done;
    }
  }
  for (const auto& [id, one] : retries_)
    round.wake_after(one.at - now());
  co_return result<void>{};
}

void export_task::visit_items(const item_visitor& visit) const {
  for (const auto& [id, one] : known_)
    if (!one.from.empty())
      visit(one.from, id, one.count);
}

} // namespace muster::k8s
