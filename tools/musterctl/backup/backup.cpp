// musterctl backup, verify and restore.
#include <algorithm>
#include <cstdio>
#include <memory>
#include <string>
#include <thread>

#include <CLI/CLI.hpp>

#include "actors/core/base/utc_text.hpp"
#include "tools/musterctl/backup/archive/restore.hpp"
#include "tools/musterctl/backup/backup_cut.hpp"
#include "tools/musterctl/cli/options.hpp"
#include "tools/musterctl/commands.hpp"

namespace muster::ctl {

namespace {

/// The delay between attempts grows, because each attempt may hold writes.
constexpr milliseconds pause_min{1'000}, pause_max{16'000};

struct archive_request {
  node_options at;
  std::string file, directory;
  std::uint32_t timeout_s = 60;
  bool is_original_gone = false;
};

void print_note(const std::string& text) {
  std::fprintf(stderr, "%s\n", printable(text).c_str());
}

result<std::string> described(const std::string& name,
                              const result<archive::summary>& done) {
  if (!done)
    return fail(done.error().code, printable(done.error().message));
  const auto& about = done->about;
  return name + ": " + std::to_string(done->rows) + " rows, "
         + std::to_string(done->bytes) + " bytes, as of "
         + utc_text(about.time_ms) + "Z, Muster "
         + printable(about.made_by.version) + ", storage.partitions="
         + std::to_string(about.positions.size() - 1) + "\n";
}

result<archive::summary> back_up(const archive_request& wanted) {
  const auto first = backup_client::open(wanted.at);
  MUSTER_TRY(first);
  auto file = archive::frame_writer::create(wanted.file);
  MUSTER_TRY(file);
  const auto latest =
      system_clock().steady() + std::chrono::seconds(wanted.timeout_s);
  for (auto pause = pause_min;; pause = std::min(2 * pause, pause_max)) {
    backup_cut cut(*first, &print_note);
    const auto about = cut.make();
    if (about) {
      print_note("writes were held for " + std::to_string(cut.held().count())
                 + " ms");
      return archive::write(*file, *about,
                            std::bind_front(&backup_cut::part, &cut));
    }
    const auto& why = about.error();
    const bool may_pass =
        why.retriable() || why.code == errc::deadline_exceeded;
    if (!may_pass || system_clock().steady() + pause >= latest)
      return std::unexpected(why);
    print_note("trying again: " + why.message);
    std::this_thread::sleep_for(pause);
  }
}

result<archive::summary> restore_archive(const archive_request& wanted) {
  using enum archive::original_cluster;
  auto done =
      archive::restore(wanted.file, wanted.directory,
                       wanted.is_original_gone ? is_gone : may_be_running);
  if (done && !wanted.is_original_gone)
    print_note(
        "The restored cluster will not use federation links, the SQL "
        "mirror, the Kubernetes sync, webhooks, Kafka or bridges. If the "
        "original cluster is gone for good, start the new one and run: "
        "musterctl resume");
  return done;
}

} // namespace

void add_backup(CLI::App& app, action& chosen) {
  const auto wanted = std::make_shared<archive_request>();
  const auto add = [&](const char* name, const char* about,
                       const action& what) {
    auto* command = app.add_subcommand(name, about);
    command->add_option("file", wanted->file, "Path of the archive")
        ->required();
    command->callback([&chosen, what] { chosen = what; });
    return command;
  };
  auto* backup =
      add("backup", "Back up a running cluster to a new archive",
          [wanted] { return described(wanted->file, back_up(*wanted)); });
  add_node_options(*backup, wanted->at);
  backup->add_option(
      "--timeout", wanted->timeout_s,
      "How long to retry while the cluster is not ready (default: 60)");
  add("verify", "Check an archive for corruption", [wanted] {
    return described(wanted->file, archive::read(wanted->file));
  });
  auto* restore =
      add("restore", "Create a data directory from an archive", [wanted] {
        return described(wanted->directory, restore_archive(*wanted));
      });
  restore
      ->add_option("--data", wanted->directory, "New or empty data directory")
      ->option_text("DIR")
      ->required();
  restore->add_flag("--original-is-gone", wanted->is_original_gone,
                    "The cluster that made the archive will never run again, "
                    "so the restored one can write to other systems at once");
}

} // namespace muster::ctl
