#include "nemesis/agent/trace/tracer_process.h"

#include "nemesis/agent/trace/tracer.h"
#include "nemesis/agent/wait.h"
#include "os/fd.h"
#include "os/pipe.h"
#include "os/spawn.h"

#include <elf.h>
#include <fmt/format.h>
#include <poll.h>
#include <signal.h>
#include <sys/wait.h>
#include <unistd.h>

#include <array>
#include <cerrno>
#include <cstring>
#include <fstream>
#include <string_view>
#include <vector>

namespace ordeal::agent {
namespace {

constexpr int kTracerAnswerMs = 4'000;
constexpr Duration kTracerEndLimit = seconds(3);

/// Whether a segment of notes has one by the Go linker.
bool has_go_note(std::string_view notes) {
  while (notes.size() >= sizeof(Elf64_Nhdr)) {
    Elf64_Nhdr note;
    std::memcpy(&note, notes.data(), sizeof note);
    const std::size_t name = (std::size_t{note.n_namesz} + 3) / 4 * 4;
    const std::size_t whole = sizeof note + name + (std::size_t{note.n_descsz} + 3) / 4 * 4;
    if (notes.size() < whole) return false;
    if (notes.substr(sizeof note, note.n_namesz) == std::string_view("Go\0", 3) ||
        notes.substr(sizeof note, note.n_namesz) == std::string_view("Go\0\0", 4))
      return true;
    notes.remove_prefix(whole);
  }
  return false;
}

/// Its one line, without the end of the line.
std::string read_answer(const os::Fd& pipe) {
  std::string text;
  std::array<char, 512> buffer{};
  for (;;) {
    pollfd polled{pipe.get(), POLLIN, 0};
    const int ready = poll(&polled, 1, kTracerAnswerMs);
    if (ready < 0 && errno == EINTR) continue;
    if (ready <= 0) return "the tracer does not answer";
    const ssize_t size = read(pipe.get(), buffer.data(), buffer.size());
    if (size <= 0) return "the tracer has ended";
    text.append(buffer.data(), static_cast<std::size_t>(size));
    if (text.back() != '\n') continue;
    text.pop_back();
    return text;
  }
}

}  // namespace

bool bypasses_c_library(pid_t process) {
  std::ifstream file(fmt::format("/proc/{}/exe", process), std::ios::binary);
  Elf64_Ehdr header{};
  if (!file.read(reinterpret_cast<char*>(&header), sizeof header) ||
      std::memcmp(header.e_ident, ELFMAG, SELFMAG) != 0 || header.e_ident[EI_CLASS] != ELFCLASS64)
    return false;
  std::vector<Elf64_Phdr> segments(header.e_phnum);
  file.seekg(static_cast<std::streamoff>(header.e_phoff));
  if (!file.read(reinterpret_cast<char*>(segments.data()),
                 static_cast<std::streamsize>(segments.size() * sizeof(Elf64_Phdr))))
    return false;
  bool dynamic = false;
  for (const Elf64_Phdr& segment : segments) {
    if (segment.p_type == PT_INTERP) dynamic = true;
    if (segment.p_type != PT_NOTE || segment.p_filesz > 64 * 1024) continue;
    std::string notes(segment.p_filesz, '\0');
    file.seekg(static_cast<std::streamoff>(segment.p_offset));
    if (file.read(notes.data(), static_cast<std::streamsize>(notes.size())) && has_go_note(notes))
      return true;
  }
  return !dynamic;
}

Status TracerProcess::start(const ProcessRef& program, const std::string& record) {
  if (runs() && program_ == program) return {};
  stop();
  auto answer = os::make_pipe();
  if (!answer) return answer.error();
  const auto pid =
      os::spawn({.name = "the tracer",
                 .program = "/proc/self/exe",
                 .command = {"ordeal-agent", kTracerArgument, fmt::format("{}", program.pid), record},
                 .channel = answer->write.get()});
  if (!pid) return pid.error();
  answer->write.close();
  pid_ = *pid;
  program_ = program;
  const std::string problem = read_answer(answer->read);
  if (problem.empty()) return {};
  stop();
  return Error{ErrorCode::kUnsupported, problem};
}

bool TracerProcess::runs() {
  if (pid_ != 0 && waitpid(pid_, nullptr, WNOHANG) != 0) pid_ = 0;
  return pid_ != 0;
}

void TracerProcess::stop() {
  if (!wait_until([this] { return !runs(); }, kTracerEndLimit)) {
    // The program goes on by itself, and its clock comes right when the lease is over.
    kill(pid_, SIGKILL);
    while (waitpid(pid_, nullptr, 0) < 0 && errno == EINTR) {
    }
  }
  pid_ = 0;
}

}  // namespace ordeal::agent
