#include "protocols/frontend/pipeline/grpc_api.hpp"

#include <algorithm>
#include <array>
#include <chrono>
#include <cstddef>
#include <cstdint>
#include <utility>

#include "actors/api/tallies.hpp"
#include "actors/support/trace/propagation.hpp"
#include "protocols/base/async/io_pool.hpp"
#include "protocols/base/limits/limits.hpp"
#include "protocols/frontend/auth/audit_record.hpp"
#include "protocols/frontend/pipeline/grpc_steps.hpp"
#include "protocols/frontend/pipeline/peer_address.hpp"
#include "protocols/frontend/pipeline/unchecked.hpp"

namespace muster::pipeline {

namespace {

constexpr milliseconds unary_timeout{5'000};
constexpr std::size_t grpc_codes = 17;
constexpr std::size_t held_bytes_max = std::size_t{8} << 20U;

bool is_always_probe(std::string_view /*request*/) {
  return true;
}

error grpc_status_of(denial denied) {
  if (denied.by != denial::cause::anonymous)
    return std::move(denied.why);
  return {errc::unauthenticated, "missing or invalid token; send the metadata "
                                 "'authorization: Bearer TOKEN'"};
}

} // namespace

/// One API with its dependencies and metrics. Shared by the server's method
/// table and by the calls in progress. Any thread.
class served_api final : public std::enable_shared_from_this<served_api> {
public:
  served_api(grpc_api table, grpc_dependencies dependencies)
      : api(std::move(table)), with(std::move(dependencies)),
        counts_(api.methods.size()) {}

  chain steps() const { return {with.node, with.auth, with.traffic.get()}; }
  void add_to(rpc::method_table& table);

  void count(const grpc_method& method, errc code,
             std::chrono::nanoseconds took) {
    const auto row = static_cast<std::size_t>(&method - api.methods.data());
    counts_[row][std::min(static_cast<std::size_t>(code), grpc_codes - 1)].add(
        took);
  }
  void collect(prometheus::MetricFamily& into);

  const grpc_api api;
  const grpc_dependencies with;
  /// The registry does not own its sources.
  std::shared_ptr<const prometheus::Collectable> exporter;

private:
  class unary_job;
  class stream_job;

  template <class Exchange>
  std::shared_ptr<grpc_call> begin(const grpc_method& method, Exchange& from) {
    auto call = std::make_shared<grpc_call>(
        shared_from_this(), method, from.peer(), from.header("authorization"),
        from.header("traceparent"));
    if (call->span_)
      from.add_header("traceparent",
                      trace::format_traceparent(call->meta_.trace));
    return call;
  }

  std::vector<std::array<muster::api::timing, grpc_codes>> counts_;
};

/// Responds to its call in any case, also if the coroutine is destroyed.
class served_api::unary_job {
public:
  unary_job(std::shared_ptr<grpc_call> call, rpc::unary_call& from)
      : call_(std::move(call)), from_(&from) {}
  unary_job(const unary_job&) = delete;
  unary_job& operator=(const unary_job&) = delete;
  ~unary_job() {
    if (from_ != nullptr)
      from_->fail({errc::unknown, "the outcome of the call is unknown"});
  }

  boost::asio::awaitable<void> run() {
    auto& call = *call_;
    if (reject_for_overload(*from_, call.method_.needs, {},
                            call.api_->with.traffic.get()))
      co_return respond(fail(errc::resource_exhausted, common::overload_text));
    auto found = call.begin_admission(from_->request());
    if (!found)
      co_return respond(std::unexpected(std::move(found.error())));
    if (found->needs_log_in)
      *found = co_await call.log_in();
    if (auto admitted = call.admit(std::move(*found)); !admitted)
      co_return respond(std::unexpected(std::move(admitted.error())));
    auto made = co_await call.method_.unary(call, *from_);
    if (made && call.method_.needs.checked_in_handler && !call.is_checked)
      made = std::unexpected(report_unchecked(call.method_.name));
    respond(std::move(made));
  }

private:
  void respond(result<std::string> made) {
    call_->finish(made ? errc::ok : made.error().code);
    auto* to = std::exchange(from_, nullptr);
    if (made)
      to->finish({.text = std::move(*made)});
    else
      to->fail(std::move(made.error()));
  }

  const std::shared_ptr<grpc_call> call_;
  rpc::unary_call* from_; ///< null once it has its response
};

/// Passes a stream's events to the product once the stream is admitted.
class served_api::stream_job final
    : public rpc::stream_events,
      public std::enable_shared_from_this<stream_job> {
public:
  explicit stream_job(std::shared_ptr<grpc_call> call)
      : call_(std::move(call)) {}

  void begin(std::string_view first_message) {
    auto found = call_->begin_admission(first_message);
    if (!found)
      return call_->close(std::move(found.error()));
    if (!found->needs_log_in)
      return open(std::move(*found));
    is_logging_in_ = true;
    common::io_pool::spawn_here(
        [self = shared_from_this()] { return self->open_after_log_in(); });
  }

  void on_message(std::string_view message) override {
    if (!product_ && !is_logging_in_ && !call_->is_finished_)
      begin(message);
    if (product_)
      product_->on_message(message);
    else if (is_logging_in_)
      hold(message);
  }

  bool on_half_close() override {
    if (product_)
      return product_->on_half_close();
    is_half_closed_ = true;
    if (!is_logging_in_)
      call_->close({errc::invalid_argument, "no request was received"});
    return true;
  }

  void on_end() override {
    if (product_)
      product_->on_end();
    call_->finish(errc::cancelled);
    call_->place_.reset();
  }

private:
  void open(verdict found) {
    if (auto admitted = call_->admit_stream(std::move(found)); !admitted)
      return call_->close(std::move(admitted.error()));
    const auto& method = call_->method_;
    product_ = method.stream(call_);
    if (method.needs.checked_in_handler && !call_->is_checked)
      call_->close(report_unchecked(method.name));
  }

  void hold(std::string_view message) {
    held_bytes_ += sizeof(std::string) + message.size();
    if (held_bytes_ <= held_bytes_max)
      held_.emplace_back(message);
    else
      call_->close({errc::resource_exhausted,
                    "too many messages before the password was verified"});
  }

  boost::asio::awaitable<void> open_after_log_in() {
    auto found = co_await call_->log_in();
    is_logging_in_ = false;
    const auto held = std::exchange(held_, {});
    if (!call_->is_finished_)
      open(std::move(found));
    for (const auto& message : held)
      if (!call_->is_finished_)
        product_->on_message(message);
    if (is_half_closed_ && !call_->is_finished_ && !product_->on_half_close())
      call_->close({errc::ok, {}});
  }

  const std::shared_ptr<grpc_call> call_;
  std::shared_ptr<rpc::stream_events> product_; ///< null until admitted
  bool is_logging_in_ = false;
  bool is_half_closed_ = false;
  std::vector<std::string> held_; ///< what arrived during the login
  std::size_t held_bytes_ = 0;
};

void served_api::add_to(rpc::method_table& table) {
  for (const auto& method : api.methods) {
    auto& handler = table[api.path_of(method)];
    if (method.unary != nullptr)
      handler = rpc::unary_handler(
          [self = shared_from_this(), &method](rpc::unary_call& from) {
            common::io_pool::spawn_here(
                [job = std::make_shared<unary_job>(
                     self->begin(method, from), from)] { return job->run(); });
          },
          method.needs.is_rate_limited() ? nullptr : &is_always_probe);
    else
      handler = rpc::stream_handler([self = shared_from_this(), &method](
                                        std::shared_ptr<rpc::stream> opened) {
        auto call = self->begin(method, *opened);
        call->stream_ = std::move(opened);
        auto job = std::make_shared<stream_job>(std::move(call));
        if (method.decode == nullptr)
          job->begin({});
        return job;
      });
  }
}

void served_api::collect(prometheus::MetricFamily& into) {
  for (std::size_t row = 0; row < counts_.size(); ++row)
    for (std::size_t code = 0; code < grpc_codes; ++code) {
      const auto times = counts_[row][code].read();
      if (times.count == 0)
        continue;
      auto& series = into.metric.emplace_back();
      series.label = {{"product", std::string(api.product)},
                      {"method", api.path_of(api.methods[row])},
                      {"code", std::to_string(code)}};
      series.summary.sample_count = static_cast<std::uint64_t>(times.count);
      series.summary.sample_sum = times.sum;
    }
}

namespace {

/// The metrics of all APIs of one server, as one family.
struct grpc_call_metrics final : prometheus::Collectable {
  std::vector<prometheus::MetricFamily> Collect() const override {
    prometheus::MetricFamily calls{
        "muster_grpc_call_seconds",
        "Duration of gRPC calls and streams, by method and status code",
        prometheus::MetricType::Summary,
        {}};
    for (const auto& weak : apis)
      if (const auto one = weak.lock())
        one->collect(calls);
    if (calls.metric.empty())
      return {};
    return {std::move(calls)};
  }

  std::vector<std::weak_ptr<served_api>> apis;
};

} // namespace

std::string grpc_api::path_of(const grpc_method& method) const {
  std::string out = "/";
  out.append(package).append(package.empty() ? "" : ".");
  return out.append(method.service).append("/").append(method.name);
}

rpc::method_table serve_grpc(std::span<const grpc_api> apis,
                             const grpc_dependencies& with) {
  rpc::method_table out;
  const auto metrics = std::make_shared<grpc_call_metrics>();
  for (const auto& each : apis) {
    const auto served = std::make_shared<served_api>(each, with);
    served->exporter = metrics;
    served->add_to(out);
    metrics->apis.push_back(served);
  }
  with.metrics->add(metrics);
  return out;
}

grpc_call::grpc_call(std::shared_ptr<served_api> api, const grpc_method& method,
                     std::string_view peer, std::string_view authorization,
                     std::string_view traceparent)
    : grpc_peer{parse_peer(peer).ip},
      request_view(method.needs, {}, access::transport_kind::grpc, peer_ip),
      api_(std::move(api)), method_(method),
      began_(std::chrono::steady_clock::now()),
      meta_{{}, node().time().steady() + unary_timeout},
      span_(begin_grpc_span(traceparent, meta_.trace)) {
  read_credentials(authorization);
}

grpc_call::~grpc_call() {
  if (monitor_)
    monitor_->stop();
}

api::node& grpc_call::node() const noexcept {
  return api_->with.node;
}

const std::shared_ptr<const common::product_dependencies>&
grpc_call::parts() const noexcept {
  return api_->api.parts;
}

common::shown_credentials grpc_call::credentials() const {
  return {.token = token_, .user = login_.user, .password = login_.password};
}

void grpc_call::read_credentials(std::string_view authorization) {
  token_ = common::bearer_token(authorization);
  if (api_->api.accepts_passwords)
    login_ = common::parse_basic(authorization);
}

std::vector<std::string> grpc_call::resources() const {
  if (decoded_.resource.empty())
    return {};
  return {decoded_.resource};
}

result<verdict> grpc_call::begin_admission(std::string_view first_message) {
  if (method_.decode != nullptr) {
    auto parsed = method_.decode(first_message);
    MUSTER_TRY(parsed);
    decoded_ = std::move(*parsed);
    if (credentials().empty())
      read_credentials(decoded_.authorization);
  }
  return api_->steps().admit(*this);
}

boost::asio::awaitable<verdict> grpc_call::log_in() const {
  const auto steps = api_->steps();
  const request_view& view = *this;
  co_return co_await steps.log_in(view);
}

result<void> grpc_call::admit(verdict found) {
  who_ = std::move(found.who);
  if (found.denied)
    return std::unexpected(grpc_status_of(std::move(*found.denied)));
  is_admitted_ = true;
  return {};
}

result<void> grpc_call::admit_stream(verdict found) {
  MUSTER_TRY(admit(std::move(found)));
  if (const auto& traffic = api_->with.traffic) {
    auto place = method_.counts_as_connection ? traffic->connect(address)
                                              : traffic->hold();
    MUSTER_TRY(place);
    place_.emplace(std::move(*place));
  }
  const request_view& view = *this;
  monitor_ = std::make_shared<access_monitor>(api_->steps(), view, who_,
                                              http::limits{}.rights_every);
  monitor_->start([this](const denial& why) { close(grpc_status_of(why)); });
  return {};
}

result<void> grpc_call::check_access() {
  if (const auto& denied = monitor_->check())
    return std::unexpected(grpc_status_of(*denied));
  return {};
}

void grpc_call::close(error status) {
  finish(status.code);
  // Closing may release the last owner of this call.
  const auto to = stream_;
  to->close(std::move(status));
}

void grpc_call::finish(errc code) {
  if (std::exchange(is_finished_, true))
    return;
  if (monitor_)
    monitor_->stop();
  write_audit_record(code == errc::ok ? reported : code);
  if (span_)
    end_span(code);
  api_->count(method_, code, std::chrono::steady_clock::now() - began_);
}

void grpc_call::write_audit_record(errc code) const {
  using record = pb::AuditRecord;
  const auto& table = api_->api;
  const bool is_denied =
      code == errc::unauthenticated || code == errc::permission_denied;
  if (!api_->with.audit
      || (table.audits_itself && (is_admitted_ || !is_denied)))
    return;
  common::audited_request what{
      .needs = needs, .who = who_.caller, .changes = method_.changes};
  if (code != errc::ok)
    what.outcome = is_denied ? record::DENIED : record::FAILED;
  if (!common::is_audited(what))
    return;
  const auto detail =
      decoded_.key.empty() ? std::string() : "key=" + std::string(decoded_.key);
  api_->with.audit->add(common::audit_record(
      what, resources(),
      {.transport = "grpc",
       .request = table.audits_paths ? table.path_of(method_)
                                     : std::string(method_.name),
       .address = address,
       .code = static_cast<std::uint32_t>(code),
       .trace = meta_.trace,
       .detail = detail}));
}

void grpc_call::end_span(errc code) {
  const auto path = api_->api.path_of(method_);
  const auto name = std::string_view(path).substr(1);
  set_grpc_attributes(span_, api_->api.product, name.substr(0, name.find('/')),
                      method_.name, code)
      .name(name)
      .set("client.address", address)
      .set_sensitive("muster.resource", decoded_.resource);
  if (code != errc::ok && code != errc::cancelled)
    span_.fail(code);
  span_.end();
}

} // namespace muster::pipeline
