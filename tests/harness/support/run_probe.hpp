#pragma once

#include <exception>
#include <stop_token>
#include <utility>

#include <boost/asio/co_spawn.hpp>
#include <boost/asio/io_context.hpp>

#include "protocols/outbound/probes/probe.hpp"

namespace muster::test {

/// Starts a probe on `io`. It stores its report in `into` when it ends.
inline void start_probe(boost::asio::io_context& io,
                        outbound::probes::request what,
                        outbound::probes::report& into,
                        std::stop_token stop = {}) {
  boost::asio::co_spawn(
      io, outbound::probes::run(std::move(what), std::move(stop)),
      [&into](const std::exception_ptr& thrown, outbound::probes::report got) {
        if (thrown)
          std::rethrow_exception(thrown);
        into = std::move(got);
      });
}

inline outbound::probes::report run_probe(outbound::probes::request what) {
  outbound::probes::report out;
  boost::asio::io_context io(1);
  start_probe(io, std::move(what), out);
  io.run();
  return out;
}

} // namespace muster::test
