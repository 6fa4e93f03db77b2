#include "nemesis/agent/undo_file.h"

#include "nemesis/agent/json.h"
#include "nemesis/agent/proc.h"
#include "os/fd.h"
#include "os/json.h"

#include <fcntl.h>
#include <fmt/format.h>
#include <spdlog/spdlog.h>
#include <unistd.h>
#include <boost/json/parse.hpp>
#include <boost/json/serialize.hpp>
#include <boost/json/value.hpp>

#include <cerrno>
#include <cstdio>
#include <cstring>

namespace ordeal::agent {
namespace {

Error failed(const std::string& what, const std::string& path) {
  return {ErrorCode::kResourceExhausted, fmt::format("cannot {} {}: {}", what, path, std::strerror(errno))};
}

}  // namespace

std::string undo_file_text(const UndoList& list) {
  boost::json::object notes;
  for (const auto& [mechanism, note] : list) {
    if (note.lasting) notes[mechanism] = note.what;
  }
  return boost::json::serialize(notes) + "\n";
}

Result<UndoList> parse_undo_file(std::string_view text) {
  const boost::json::value value = os::read_json(text);
  if (!value.is_object()) return invalid_argument("expected a JSON object");
  if (value.get_object().contains("paused_pid")) return UndoList{{"replica", {std::string(text), {}, true}}};
  UndoList list;
  for (const auto& note : value.get_object()) {
    if (!note.value().is_string()) return invalid_argument("an undo record must be a string");
    list[std::string(note.key())] = {std::string(note.value().get_string()), {}, true};
  }
  return list;
}

Status UndoFile::save(const UndoList& list) {
  const std::string text = undo_file_text(list);
  if (text == written_) return {};
  const std::string fresh = path_ + ".new";
  os::Fd file(open(fresh.c_str(), O_WRONLY | O_CREAT | O_TRUNC | O_CLOEXEC, 0600));
  if (!file.open()) return failed("create", fresh);
  if (write(file.get(), text.data(), text.size()) != static_cast<ssize_t>(text.size()))
    return failed("write", fresh);
  file.close();
  // No fsync: what a crash of the machine loses, it also undoes.
  if (rename(fresh.c_str(), path_.c_str()) != 0) return failed("replace", path_);
  written_ = text;
  return {};
}

Result<UndoList> UndoFile::load() const {
  const auto text = read_small_file(path_);
  if (!text && text.error().code == ErrorCode::kNotFound) return UndoList{};
  if (!text) return text.error();
  auto list = parse_undo_file(*text);
  if (list) return list;
  spdlog::warn("{} is incomplete ({}). The machine must have lost power, so there is nothing to undo", path_,
               list.error().message);
  return UndoList{};
}

}  // namespace ordeal::agent
