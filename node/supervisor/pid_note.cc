#include "node/supervisor/pid_note.h"

#include <unistd.h>

#include <cerrno>
#include <charconv>
#include <cstdio>
#include <cstring>
#include <fstream>
#include <sstream>
#include <string_view>

namespace ordeal::supervisor {

std::string print_end_record(const ProgramEnd& end) {
  std::ostringstream text;
  text << std::boolalpha << kEndRecord << "{\"signal\":" << end.signal << ",\"exit_code\":" << end.exit_code
       << ",\"finished\":" << end.finished << ",\"restarted\":" << end.restarted
       << (end.out_of_memory ? ",\"out_of_memory\":true" : "")
       << (end.with_container ? ",\"with_container\":true" : "") << '}';
  return text.str();
}

std::string print_pid_note(const PidNote& note) {
  return "{\"supervisor\": " + std::to_string(note.supervisor) +
         ", \"replica\": " + std::to_string(note.replica) +
         ", \"incarnation\": " + std::to_string(note.incarnation) +
         ", \"ended\": " + std::to_string(note.ended) + ", \"how\": \"" + note.how +
         "\", \"killed\": " + std::to_string(note.killed) + "}\n";
}

std::string write_pid_note(const std::string& file, const PidNote& note) {
  const std::string fresh = file + ".new";
  std::ofstream stream(fresh, std::ios::trunc);
  stream << print_pid_note(note);
  stream.close();
  if (stream && rename(fresh.c_str(), file.c_str()) == 0) return {};
  const int why = errno;
  unlink(fresh.c_str());  // a half-written one would take the space that is missing
  return "--pid-file: cannot write " + file + ": " + std::strerror(why);
}

std::uint64_t read_incarnation(const std::string& file) {
  // Our own file, so the one member is looked for and no JSON parser is linked.
  constexpr std::string_view kMember = "\"incarnation\": ";
  std::ifstream stream(file);
  std::ostringstream read;
  read << stream.rdbuf();
  const std::string text = read.str();
  const std::size_t at = text.find(kMember);
  if (at == std::string::npos) return 0;
  std::uint64_t incarnation = 0;
  const char* begin = text.data() + at + kMember.size();
  const auto [end, error] = std::from_chars(begin, text.data() + text.size(), incarnation);
  return error == std::errc() ? incarnation : 0;
}

}  // namespace ordeal::supervisor
