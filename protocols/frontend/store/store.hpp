#pragma once

#include <cstdint>
#include <memory>
#include <string>
#include <utility>

#include <boost/asio/awaitable.hpp>

#include "actors/api/request_meta.hpp"
#include "actors/core/base/ids.hpp"
#include "actors/core/base/result.hpp"
#include "actors/core/model/apply.hpp"
#include "actors/core/model/domain_list.hpp"
#include "muster/command.pb.h"
#include "muster/query.pb.h"

namespace muster::api {
class node;
struct answer;
} // namespace muster::api

/// Typed reads and writes of Raft state machines ("domains"). See README.md.
namespace muster::frontend {

class job_round;

enum class consistency : std::uint8_t {
  local,        ///< what this node has applied
  linearizable, ///< every write that any node acknowledged before the read
};

/// Limits each step of a call that brings no deadline of its own.
inline constexpr milliseconds store_timeout{5'000};

/// Returns metadata whose deadline is `timeout` from now.
api::request_meta with_timeout(const api::node& node,
                               milliseconds timeout = store_timeout,
                               const trace_context& trace = {});

/// The message types that a domain declares for its `Packed` envelopes.
template <class Declaration>
struct packed_types;
template <std::uint32_t Number, class Body>
struct packed_types<model::packed_command<Number, Body>> {
  static constexpr std::uint32_t number = Number;
  using request = Body;
};
template <std::uint32_t Number, class Body, class Response>
struct packed_types<model::packed_query<Number, Body, Response>> {
  static constexpr std::uint32_t number = Number;
  using request = Body;
  using response = Response;
};
template <class Domain>
using command_types = packed_types<typename Domain::commands>;
template <class Domain>
using query_types = packed_types<typename Domain::queries>;

/// A client of one partition, whether or not this node has a replica of it. It
/// checks no permissions.
///
/// A small value, made where it is needed and used on a thread with an actor
/// bridge. Each call copies the client and its arguments, so only the node (and
/// the job's round) must outlive the call.
class store {
public:
  template <class T>
  using async = boost::asio::awaitable<result<T>>;

  /// For a request. If `meta` has a deadline, all steps share it.
  store(api::node& node, const api::request_meta& meta, partition_id partition)
      : node_(&node), meta_(meta), partition_(partition) {}
  /// For a job. Its writes are fenced as `job_round::propose` describes.
  store(const job_round& round, partition_id partition);

  /// `decode_error` is a static text for a response that cannot be decoded.
  template <class Domain>
  async<typename query_types<Domain>::response>
  read(const typename query_types<Domain>::request& query, consistency level,
       const char* decode_error = undecodable) const {
    using types = query_types<Domain>;
    return decode<typename types::response>(
        read_bytes(types::number, query.SerializeAsString(), level),
        decode_error);
  }

  /// Completes when a majority has the command on disk and this node has
  /// applied it. An outcome that is not `ok` becomes an error. After the error
  /// `unknown`, the command may or may not have been applied.
  template <class Domain>
  async<model::outcome>
  write(const typename command_types<Domain>::request& command) const {
    return write_bytes(command_types<Domain>::number,
                       command.SerializeAsString());
  }

  /// Waits until this node has applied every write that was acknowledged before
  /// the call. For linearizable reads of data that the node keeps in memory.
  async<void> barrier() const;

  /// For callers that choose the domain at run time.
  async<std::string> read_bytes(std::uint32_t domain, std::string query,
                                consistency level) const;
  async<model::outcome> write_bytes(std::uint32_t domain,
                                    std::string command) const;

  /// For queries and commands that are not packed. `write` sets the command's
  /// time. `propose` does not, and returns an outcome that is not `ok` as it
  /// is.
  async<api::answer> read_local(pb::Query query) const;
  async<model::outcome> write(pb::Command command) const;
  async<model::outcome>
  propose(std::shared_ptr<const pb::Command> command) const;

private:
  static constexpr const char* undecodable =
      "cannot decode the result of the read";

  template <class Message>
  static async<Message> decode(async<std::string> pending,
                               const char* message) {
    auto bytes = co_await std::move(pending);
    MUSTER_CO_TRY(bytes);
    Message out;
    if (!out.ParseFromString(*bytes))
      co_return fail(errc::internal, message);
    co_return out;
  }

  static async<void> run_barrier(store client);
  static async<std::string> run_query(store client, std::uint32_t domain,
                                      std::string body, consistency level);
  api::request_meta step_meta() const;

  api::node* node_;
  api::request_meta meta_;
  partition_id partition_;
  const job_round* round_ = nullptr;
};

/// Proposes without a fence, and without waiting for the outcome. For commands
/// that the caller repeats if they are lost. Any thread.
void propose_and_forget(const api::node& node, partition_id partition,
                        std::shared_ptr<const pb::Command> command);

/// Decodes the data that a domain returned with the outcome of a write.
template <class Message>
result<Message> decode_outcome(const result<model::outcome>& done) {
  MUSTER_TRY(done);
  Message out;
  if (!out.ParseFromString(done->data))
    return fail(errc::internal, "cannot decode the result of the write");
  return out;
}

/// Whether all members apply that command set, including those that are `DOWN`.
/// Check this before a write that released commands can also make, because a
/// member that returns with its old version skips the newer ones. Check it
/// before a new query too: sent to an older member, that fails as `unavailable`
/// after retries. Any thread; asks no actor.
bool is_upgrade_complete(const api::node& node, std::uint32_t command_set);

} // namespace muster::frontend
