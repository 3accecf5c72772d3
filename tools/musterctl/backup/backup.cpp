// musterctl backup, backup-key, verify and restore.
#include <algorithm>
#include <cstdio>
#include <filesystem>
#include <memory>
#include <optional>
#include <string>
#include <thread>

#include <CLI/CLI.hpp>

#include "actors/core/base/utc_text.hpp"
#include "actors/node/settings/text_file.hpp"
#include "tools/musterctl/backup/archive/restore.hpp"
#include "tools/musterctl/backup/backup_cut.hpp"
#include "tools/musterctl/cli/options.hpp"
#include "tools/musterctl/commands.hpp"
#include "tools/musterctl/io/contents.hpp"
#include "tools/musterctl/io/diagnostics.hpp"

namespace muster::ctl {

namespace {

/// The delay between attempts grows, because each attempt may hold writes.
constexpr milliseconds pause_min{1'000}, pause_max{16'000};

struct archive_request {
  node_options at;
  std::string file, directory, key_file;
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
         + printable(about.made_by.version)
         + ", storage.partitions=" + std::to_string(about.positions.size() - 1)
         + (about.encrypted_for
                ? ", encrypted for " + about.encrypted_for->text()
                : "")
         + "\n";
}

result<sealing::private_key> read_private_key(const std::string& path) {
  const auto text = source::read_text(path);
  MUSTER_TRY(text);
  auto key = sealing::private_key::parse(*text);
  if (!key)
    key.error().message.insert(0, path + ' ');
  return key;
}

result<std::optional<sealing::private_key>>
key_of(const archive_request& wanted) {
  if (wanted.key_file.empty())
    return std::nullopt;
  return read_private_key(wanted.key_file);
}

/// Repeating the command must not replace the only key of existing archives.
result<std::string> show_public_key(const std::string& path) {
  if (std::error_code unknown; !std::filesystem::exists(path, unknown)) {
    MUSTER_TRY(write_file(path, sealing::private_key::generate().pem()));
    print_note("Created " + path
               + ". Keep it away from the nodes and the archives, which cannot "
                 "be restored without it. Set backup.public-key to:");
  }
  const auto key = read_private_key(path);
  MUSTER_TRY(key);
  return key->public_part().text() + '\n';
}

/// A backup counts as good only after it was read back from the file.
result<void> verify_and_record(const std::string& file,
                               const std::vector<backup_client>& recorders) {
  if (recorders.empty())
    return {};
  MUSTER_TRY(archive::read(file, std::nullopt));
  result<void> recorded;
  for (const auto& recorder : recorders)
    if (recorded = recorder.record(); recorded)
      return {};
  warn("the archive is good, but the cluster has not recorded it: "
       + recorded.error().message);
  return {};
}

result<archive::summary> verify_archive(const archive_request& wanted) {
  const auto key = key_of(wanted);
  MUSTER_TRY(key);
  auto done = archive::read(wanted.file, *key);
  if (done && done->about.encrypted_for && !*key)
    print_note("The archive is complete and not corrupt. To check that your "
               "private key opens it, pass --key-file.");
  if (done && !done->about.encrypted_for && *key)
    warn(wanted.file + " is not encrypted");
  return done;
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
      auto done = archive::write(*file, *about,
                                 std::bind_front(&backup_cut::part, &cut));
      MUSTER_TRY(done);
      MUSTER_TRY(verify_and_record(wanted.file, cut.recorders()));
      return done;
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
  const auto key = key_of(wanted);
  MUSTER_TRY(key);
  auto done =
      archive::restore(wanted.file, *key, wanted.directory,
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
  app.add_subcommand("backup-key",
                     "Create a key for encrypted archives, and print its "
                     "public part")
      ->callback([&chosen, wanted] {
        chosen = [wanted] { return show_public_key(wanted->key_file); };
      })
      ->add_option("file", wanted->key_file,
                   "Path of the private key. An existing file is only read")
      ->required();
  auto* verify = add("verify", "Check an archive for corruption", [wanted] {
    return described(wanted->file, verify_archive(*wanted));
  });
  auto* restore =
      add("restore", "Create a data directory from an archive", [wanted] {
        return described(wanted->directory, restore_archive(*wanted));
      });
  restore
      ->add_option("--data", wanted->directory, "New or empty data directory")
      ->option_text("DIR")
      ->required();
  for (auto* command : {verify, restore})
    command
        ->add_option("--key-file", wanted->key_file,
                     "The private key of an encrypted archive")
        ->option_text("FILE");
  restore->add_flag("--original-is-gone", wanted->is_original_gone,
                    "The cluster that made the archive will never run again, "
                    "so the restored one can write to other systems at once");
}

} // namespace muster::ctl
