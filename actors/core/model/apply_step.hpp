#pragma once

#include <string>
#include <utility>

#include "actors/core/model/apply.hpp"

/// For the domains only: one command on its way into the tables.
namespace muster::model {

/// Where and when a command is applied. Lives during one `apply`.
struct apply_step {
  std::uint64_t time_ms;
  partition_id partition;
  log_index index;
  state_writer& state;

  std::uint64_t new_id() const { return make_id(partition, index); }

  applied done(std::uint64_t id, bool existed) const {
    applied out;
    out.result.index = index;
    out.result.id = id;
    out.result.existed = existed;
    return out;
  }

  applied refuse(error why) const {
    return refuse(why.code, std::move(why.message), why.reason);
  }

  applied refuse(errc code, std::string message,
                 error_reason reason = {}) const {
    applied out;
    out.result.code = code;
    out.result.message = std::move(message);
    out.result.reason = reason;
    out.result.index = index;
    return out;
  }

  template <class What>
  void tell(applied& out, What what) const {
    out.events.push_back(event{partition, index, std::move(what)});
  }
};

} // namespace muster::model
