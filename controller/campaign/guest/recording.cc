#include "controller/campaign/guest/recording.h"

#include "common/text_parts.h"
#include "controller/env/vm/cache.h"
#include "controller/store/document.h"
#include "os/files.h"
#include "os/private_folder.h"

#include <fmt/format.h>

namespace ordeal::campaign {

static void json_fields(JsonFields& json, Recording& recording) {
  json.field("protocol", recording.protocol);
  json.field("qemu", recording.qemu);
  json.field("image", recording.image);
  json.field("image_key", recording.image_key);
  json.field("image_parts", recording.image_parts);
  for (const auto& [name, set] :
       {std::pair{"words", &recording.needs.words}, {"packages", &recording.needs.packages}}) {
    if (const auto list = json.converted(name, std::vector<std::string>(set->begin(), set->end())))
      *set = {list->begin(), list->end()};
  }
  json.field("paths", recording.needs.paths);
  json.field("user", recording.needs.user);
  json.field("memory_mib", recording.needs.memory_mib);
  json.field("system_files", recording.system_files);
  json.field("plan", recording.plan);
  json.field("check_limit", recording.check_limit);
  if (const auto seed = json.converted("seed", std::to_string(recording.seed)))
    recording.seed = to_number<std::uint64_t>(*seed).value_or(0);
  json.field("interrupted_at", recording.interrupted_at);
  json.field("ended_at", recording.ended_at);
}

namespace {

constexpr std::string_view kFolderMark = "folder";
constexpr std::string_view kLinkMark = "link to ";
constexpr std::string_view kExecutableMark = "executable ";
/// After the hash. Servers refuse a key that others can read.
constexpr std::string_view kPrivateMark = " private";

}  // namespace

Status write_recording(const std::filesystem::path& run, const Recording& recording,
                       const env::Secrets& secrets) {
  Recording masked = recording;
  masked.plan = secrets.mask_file(recording.plan, env::Syntax::kSettings);
  std::erase_if(masked.needs.words, [&](const std::string& word) {
    return secrets.was_found(word) || secrets.mask_file(word, env::Syntax::kSettings) != word;
  });
  return os::replace_both(run / kRecordingFile, report::print_document(JsonFields::write(masked)),
                          report::print_document(JsonFields::write(recording)));
}

Result<Recording> read_recording(const std::filesystem::path& run) {
  const Result<std::string> text = os::read_file(os::exact_path(run / kRecordingFile));
  return text.ok() ? report::parse_document_as<Recording>(*text, kRecordingFile) : text.error();
}

std::map<std::string, std::string> list_system_files(const std::filesystem::path& folder) {
  namespace fs = std::filesystem;
  std::map<std::string, std::string> files;
  std::error_code error;  // Ignored: the built-in nodes have no folder.
  for (fs::recursive_directory_iterator at(folder, error), end; at != end; at.increment(error)) {
    const std::string path = at->path().lexically_relative(folder);
    // It comes and goes with runs on this machine.
    if (at->path().filename() == "__pycache__") {
      at.disable_recursion_pending();
    } else if (at->is_symlink(error)) {
      files[path] = std::string(kLinkMark) + fs::read_symlink(at->path(), error).string();
    } else if (at->is_directory(error)) {
      files[path] = kFolderMark;
    } else if (const Result<std::string> hash =
                   at->is_regular_file(error) ? env::vm::hash_file(at->path()) : Error();
               hash.ok()) {
      const auto has = [&](fs::perms right) {
        return (at->status(error).permissions() & right) != fs::perms::none;
      };
      files[path] = fmt::format("{}{}{}", has(fs::perms::owner_exec) ? kExecutableMark : "", *hash,
                                has(fs::perms::others_read) ? "" : kPrivateMark);
    }
  }
  return files;
}

bool is_same_file(std::string_view mark, std::string_view other) {
  return mark.substr(0, mark.rfind(kPrivateMark)) == other.substr(0, other.rfind(kPrivateMark));
}

Result<std::deque<Mail>> set_up_mail(const Recording& recording, const std::filesystem::path& system) {
  std::deque<Mail> mail;
  for (const auto& [path, mark] : recording.system_files) {
    const std::string name = fmt::format("{}/{}", kGuestSystem, path);
    if (mark == kFolderMark) {
      mail.push_back({Mail::Kind::kFolder, 0, name});
    } else if (mark.starts_with(kLinkMark)) {
      mail.push_back({Mail::Kind::kLink, 0, name, mark.substr(kLinkMark.size())});
    } else {
      const Result<std::string> content = os::read_file(system / path, os::kNoSizeLimit);
      if (!content.ok()) return content.error();
      post_file(name, 0, *content, mail);
      const int mode = mark.starts_with(kExecutableMark) ? 0755 : 0644;
      mail.push_back({Mail::Kind::kMode, mark.ends_with(kPrivateMark) ? mode & 0700 : mode, name});
    }
  }
  mail.push_back({Mail::Kind::kSetUp, recording.check_limit.ms(), "", recording.plan});
  return mail;
}

}  // namespace ordeal::campaign
