#include "actors/node/settings/logging.hpp"

#include <algorithm>
#include <array>
#include <chrono>
#include <memory>
#include <mutex>
#include <string>
#include <utility>
#include <vector>

#include <spdlog/pattern_formatter.h>
#include <spdlog/sinks/dist_sink.h>
#include <spdlog/spdlog.h>

#include "actors/core/base/redaction.hpp"
#include "actors/core/base/utf8.hpp"
#include "actors/node/settings/log_ring.hpp"
#include "actors/node/settings/log_sinks.hpp"
#include "actors/node/settings/queued_sink.hpp"

namespace muster::logging {
namespace {

struct level_name {
  std::string_view name;
  spdlog::level::level_enum value;
};

constexpr std::array levels{
  level_name{"trace", spdlog::level::trace},
  level_name{"debug", spdlog::level::debug},
  level_name{"info", spdlog::level::info},
  level_name{"warn", spdlog::level::warn},
  level_name{"error", spdlog::level::err},
  level_name{"off", spdlog::level::off},
};

/// The message as UTF-8, in `room` if it had to be mended. Texts of clients are
/// cut off anywhere, names of files may be anything: readers of JSON refuse such
/// a line, and journald does not show it.
std::string_view readable(const spdlog::details::log_msg& line,
                          std::string& room) {
  const std::string_view text{line.payload.data(), line.payload.size()};
  if (is_utf8(text))
    return text;
  room = to_utf8(text);
  return room;
}

/// The message with what JSON wants escaped (RFC 8259, 7).
class escaped_message : public spdlog::custom_flag_formatter {
public:
  void format(const spdlog::details::log_msg& line, const std::tm&,
              spdlog::memory_buf_t& to) override {
    static constexpr std::string_view hex = "0123456789abcdef";
    std::string room;
    for (const char c : readable(line, room)) {
      const auto byte = static_cast<unsigned char>(c);
      if (c == '"' || c == '\\') {
        to.push_back('\\');
        to.push_back(c);
      } else if (byte < 0x20) {
        const char code[] = {'\\', 'u', '0', '0', hex[byte >> 4],
                             hex[byte & 15]};
        to.append(code, code + sizeof code);
      } else {
        to.push_back(c);
      }
    }
  }

  std::unique_ptr<custom_flag_formatter> clone() const override {
    return std::make_unique<escaped_message>();
  }
};

/// The message on one line: a client's bytes must not make lines of their own.
class one_line_message : public spdlog::custom_flag_formatter {
public:
  void format(const spdlog::details::log_msg& line, const std::tm&,
              spdlog::memory_buf_t& to) override {
    std::string room;
    for (const char c : readable(line, room)) {
      const auto byte = static_cast<unsigned char>(c);
      to.push_back(byte < 0x20 || byte == 0x7F ? ' ' : c);
    }
  }

  std::unique_ptr<custom_flag_formatter> clone() const override {
    return std::make_unique<one_line_message>();
  }
};

std::unique_ptr<spdlog::formatter> make_formatter(bool json) {
  auto made = std::make_unique<spdlog::pattern_formatter>(
    spdlog::pattern_time_type::utc);
  if (json)
    made->add_flag<escaped_message>('*').set_pattern(
      R"({"time":"%Y-%m-%dT%H:%M:%S.%eZ","level":"%l","thread":%t,)"
      R"("message":"%*"})");
  else
    made->add_flag<one_line_message>('*').set_pattern(
      "%Y-%m-%dT%H:%M:%S.%eZ %-7l %*");
  return made;
}

/// Where all lines go. What is behind it can be changed while others write, and
/// lines that tell of each request cannot fill a disk in an hour.
class outlet : public spdlog::sinks::dist_sink_mt {
public:
  void add(std::weak_ptr<const listener> who) {
    const std::lock_guard lock(mutex_);
    std::erase_if(listeners_, [](const auto& one) { return one.expired(); });
    listeners_.push_back(std::move(who));
  }

  std::vector<std::string> recent() {
    const std::lock_guard lock(mutex_);
    return ring_.lines();
  }

  /// Whoever holds these can wait for them without blocking the log.
  std::vector<spdlog::sink_ptr> destinations() {
    const std::lock_guard lock(mutex_);
    return sinks_;
  }

protected:
  void sink_it_(const spdlog::details::log_msg& line) override {
    const auto now =
        std::chrono::time_point_cast<std::chrono::seconds>(line.time);
    if (now != second_) {
      second_ = now;
      details_ = 0;
      tell_left_out();
    }
    if (line.level > spdlog::level::debug || details_++ < details_max)
      pass_on(line);
    else
      ++left_out_;
  }

private:
  /// Lines of level debug or trace in a second.
  static constexpr std::size_t details_max = 1'000;

  void remember(const spdlog::details::log_msg& line) {
    spdlog::memory_buf_t text;
    ring_formatter_->format(line, text);
    ring_.add({text.data(), text.size()}, line.level <= spdlog::level::debug);
  }

  void pass_on(const spdlog::details::log_msg& line) {
    remember(line);
    dist_sink::sink_it_(line);
    const auto level = spdlog::level::to_string_view(line.level);
    for (const auto& each : listeners_)
      if (const auto to = each.lock())
        (*to)({level.data(), level.size()},
              {line.payload.data(), line.payload.size()});
  }

  void tell_left_out() {
    if (left_out_ == 0)
      return;
    const auto text =
        std::to_string(std::exchange(left_out_, 0U))
        + " log lines of this level were dropped: too many in one second";
    const spdlog::details::log_msg line("", spdlog::level::debug, text);
    remember(line);
    dist_sink::sink_it_(line);
  }

  std::vector<std::weak_ptr<const listener>> listeners_;
  std::chrono::sys_seconds second_{};
  std::size_t details_ = 0;
  std::size_t left_out_ = 0;
  const std::unique_ptr<spdlog::formatter> ring_formatter_ =
      make_formatter(false);
  log_ring ring_;
};

/// Null: the log was not started.
std::shared_ptr<outlet> current_outlet() {
  const auto& sinks = spdlog::default_logger()->sinks();
  return sinks.empty() ? nullptr
                       : std::dynamic_pointer_cast<outlet>(sinks.front());
}

std::unique_ptr<spdlog::formatter> message_only() {
  auto made = std::make_unique<spdlog::pattern_formatter>();
  made->add_flag<one_line_message>('*').set_pattern("%*");
  return made;
}

/// Only a file that was named has to be there: settings that were made for
/// another product's machine must not keep a node from starting.
result<void> open_sinks(outlet& of, const settings::log_group& options) {
  const bool json = options.format == "json";
  std::vector<spdlog::sink_ptr> sinks;
  std::vector<std::string> warnings;
  const auto add = [&](const result<spdlog::sink_ptr>& sink,
                       std::unique_ptr<spdlog::formatter> form) {
    if (sink)
      sinks.emplace_back(std::make_shared<queued_sink>(*sink))
          ->set_formatter(std::move(form));
    else
      warnings.push_back("skipping a log destination: " + sink.error().message);
  };
  if (const bool named = !options.file.empty(); named || options.to_directory) {
    const auto file =
        open_file(named ? options.file : options.directory + "/muster.log",
                  options.file_bytes_max, options.files_max);
    if (!file && named)
      return std::unexpected(file.error());
    add(file, make_formatter(json));
  }
  if (options.to_journal)
    add(open_journal(), message_only());
  if (options.to_stderr || sinks.empty())
    add(open_standard_error(), make_formatter(json));
  // The old destinations are closed outside the lock, because they may hang.
  const auto replaced = of.destinations();
  of.set_sinks(std::move(sinks));
  for (const auto& each : warnings)
    of.log({"", spdlog::level::warn, each});
  return {};
}

const level_name* find_level(std::string_view name) {
  for (const auto& each : levels)
    if (each.name == name)
      return &each;
  return nullptr;
}

} // namespace

result<void> start(const settings::log_group& options) {
  auto all = std::make_shared<outlet>();
  if (auto opened = open_sinks(*all, options); !opened)
    return opened;
  spdlog::set_default_logger(
    std::make_shared<spdlog::logger>("muster", std::move(all)));
  return set_level(options.level);
}

std::string recent_lines() {
  std::string text;
  if (const auto all = current_outlet())
    for (const auto& line : all->recent())
      text += redact_credentials(line);
  return text;
}

void listen(std::weak_ptr<const listener> who) {
  if (const auto all = current_outlet())
    all->add(std::move(who));
}

result<void> reopen(const settings::log_group& options) {
  const auto all = current_outlet();
  if (!all)
    return fail(errc::failed_precondition, "logging has not been started");
  return open_sinks(*all, options);
}

result<void> set_level(std::string_view name) {
  const auto* found = find_level(name);
  if (found == nullptr)
    return fail(errc::invalid_argument,
                "invalid log level '" + std::string(name)
                    + "': expected trace, debug, info, warn, error or off");
  spdlog::set_level(found->value);
  spdlog::flush_on(spdlog::level::info);
  return {};
}

std::string_view level() {
  for (const auto& each : levels)
    if (each.value == spdlog::get_level())
      return each.name;
  return "off";
}

void flush() {
  if (const auto all = current_outlet())
    for (const auto& destination : all->destinations())
      static_cast<queued_sink&>(*destination).drain();
}

} // namespace muster::logging
