#include "controller/campaign/crash_stack.h"

#include "common/byte_text.h"
#include "common/text_parts.h"
#include "controller/campaign/log_lines.h"

#include <fmt/format.h>

#include <algorithm>
#include <cctype>
#include <utility>

namespace ordeal::campaign {
namespace {

using Frame = CrashStack::Frame;
using Owner = Frame::Owner;
using Words = std::initializer_list<std::string_view>;

constexpr std::size_t kFramesNamed = 3;
constexpr std::size_t kFramesMax = 200;
constexpr std::size_t kPartBytesMax = 120;
/// A program may log an exception and go on. A runtime prints its registers after a fatal error.
constexpr int kLinesAfterExceptionMax = 5;
constexpr int kLinesAfterFatalMax = 60;

bool has_any(std::string_view text, Words words) {
  return std::ranges::any_of(words, [&](std::string_view word) { return text.contains(word); });
}

bool starts_with_any(std::string_view text, Words words) {
  return std::ranges::any_of(words, [&](std::string_view word) { return text.starts_with(word); });
}

/// All of the text if it lacks the mark.
std::string_view before(std::string_view text, std::string_view mark) {
  return text.substr(0, text.find(mark));
}

/// Empty if the text lacks the mark.
std::string_view after(std::string_view text, std::string_view mark) {
  return text.contains(mark) ? text.substr(text.find(mark) + mark.size()) : "";
}

std::string_view last_part(std::string_view text, char separator = '/') {
  return text.substr(text.rfind(separator) + 1);
}

/// Values in a message differ between two crashes of one bug.
std::string message_shape(std::string_view message) {
  std::string masked;
  for (std::size_t i = 0; i < message.size(); ++i) {
    const bool opens =
        (message[i] == '\'' || message[i] == '"') && (i == 0 || !std::isalpha(message[i - 1] & 127));
    const std::size_t end = opens ? message.find(message[i], i + 1) : std::string_view::npos;
    masked += end == std::string_view::npos ? message[i] : '#';
    if (end != std::string_view::npos) i = end;
  }
  return line_shape(without_blanks(masked));
}

Frame frame_of(std::string_view function, std::string_view place, bool is_of_runtime) {
  const bool is_of_library = has_any(place, {"site-packages/", "dist-packages/", "node_modules/", "/pkg/mod/",
                                             "@v", "vendor/", "/.cargo/", "third_party/"});
  return {std::string(function), std::string(last_part(place)),
          is_of_runtime   ? Owner::kRuntime
          : is_of_library ? Owner::kLibrary
                          : Owner::kProgram};
}

/// "Log::load" for "void Log::load(int) const".
std::string_view bare_function(std::string_view signature) {
  constexpr std::string_view kUnnamed = "(anonymous namespace)::";
  if (signature.contains(kUnnamed)) signature = after(signature, kUnnamed);
  return last_part(without_blanks(signature.substr(0, signature.find_first_of("(<"))), ' ');
}

Frame native_frame(std::string_view signature, std::string_view place) {
  const std::string_view function = bare_function(signature);
  const bool is_of_runtime =
      function.empty() || function == "abort" || function == "raise" || function == "gsignal" ||
      starts_with_any(function, {"__", "_start", "std::", "google::", "absl::", "pthread_"}) ||
      has_any(place,
              {"libc.so", "libstdc++", "libsanitizer", "san.so", "compiler-rt", "/usr/include/", "sysdeps/"});
  return frame_of(function, place, is_of_runtime);
}

/// With -trimpath, only its package tells a frame of Go's standard library.
bool is_of_go_runtime(std::string_view function) {
  const std::string_view package = function.substr(0, function.find_first_of("./"));
  return std::ranges::contains(
             Words{"panic", "runtime", "internal", "sync", "log", "fmt", "os", "io", "bufio", "bytes",
                   "strings", "encoding", "reflect", "net", "sort", "slices", "syscall", "time"},
             package) ||
         has_any(function, {"go.uber.org/zap", "/logrus.", "/glog.", "/klog", "/zerolog.", "/capnslog."});
}

/// "java.io.IOException: closed" or "TypeError [CODE]: wrong", also behind the prefix of a log. Empty: the
/// line names no exception.
std::string_view exception_in(std::string_view line) {
  if (line.starts_with("Exception in thread \"")) return after(line, "\" ");
  for (const std::string_view word : split_at(line, " ")) {
    const std::string_view name = before(word, ":");
    if (name.ends_with("Error") || name.ends_with("Exception"))
      return line.substr(static_cast<std::size_t>(word.data() - line.data()));
  }
  return "";
}

/// `text` follows "at ".
Frame java_or_node_frame(std::string_view text) {
  if (text.starts_with("async ")) text = after(text, " ");
  const bool has_name = text.contains('(');
  const std::string_view place = has_name ? before(after(text, "("), ")") : before(text, " {");
  std::string_view function = has_name ? without_blanks(before(text, "(")) : last_part(before(place, ":"));
  if (text.contains(" (") || !has_name)
    return frame_of(function, place, place.starts_with("node:") || !place.contains(':'));
  function = last_part(function);
  Frame frame = frame_of(
      function, place,
      starts_with_any(function, {"java.", "javax.", "jdk.", "sun.", "com.sun.", "kotlin.", "scala."}));
  if (starts_with_any(function,
                      {"com.google.common.", "com.fasterxml.", "io.netty.", "org.springframework."}))
    frame.owner = Owner::kLibrary;
  // The class and the method say enough.
  frame.function = function.substr(function.substr(0, function.rfind('.')).rfind('.') + 1);
  return frame;
}

/// A program that is installed as a package has only its launcher outside the libraries.
std::vector<Frame> own_frames(const std::vector<Frame>& frames) {
  const auto has = [&](Owner owner) { return std::ranges::count(frames, owner, &Frame::owner); };
  const Owner widest = has(Owner::kProgram) > 1                          ? Owner::kProgram
                       : has(Owner::kProgram) + has(Owner::kLibrary) > 0 ? Owner::kLibrary
                                                                         : Owner::kRuntime;
  std::vector<Frame> own;
  for (const Frame& frame : frames) {
    // The depth of a recursion depends on the data.
    const bool repeats = !own.empty() && own.back().function == frame.function;
    if (frame.owner <= widest && !repeats && !frame.function.empty() && own.size() < kFramesNamed)
      own.push_back(frame);
  }
  return own;
}

}  // namespace

void CrashStack::read(std::string_view line) {
  if (without_blanks(line).empty()) return;
  const Language language = trace_.language;
  const bool is_part = (language == Language::kPython && read_python(line)) || read_header(line) ||
                       (language == Language::kNative && read_native(line)) ||
                       (language == Language::kGo && read_go(line)) ||
                       (language == Language::kRust && read_rust(line)) || read_java_or_node(line);
  const bool is_indented = line.front() == ' ' || line.front() == '\t';
  lines_after_ = is_part ? 0 : lines_after_ + (is_indented ? 0 : 1);
  if (!is_part && !trace_.frames.empty()) trace_.is_whole = true;
  if (trace_.frames.size() > kFramesMax) trace_.frames.pop_back();
  if (!is_part && !is_indented && !exception_in(line).empty()) exception_ = exception_in(line);
  previous_ = line;
}

bool CrashStack::read_header(std::string_view line) {
  if (line == "Traceback (most recent call last):") {
    trace_ = {Language::kPython};
  } else if (starts_with_any(line, {"panic: ", "fatal error: ", "SIGSEGV: ", "SIGBUS: "})) {
    trace_ = {Language::kGo, std::string(before(line, ":")),
              message_shape(before(after(line, ": "), " [recovered"))};
  } else if (line.starts_with("thread '") && line.contains(" panicked at ")) {
    // Rust has had the message on a line of its own since release 1.73.
    const std::string_view rest = after(line, " panicked at ");
    const bool has_message = rest.starts_with('\'');
    const std::string_view place = has_message ? last_part(rest, ' ') : rest.substr(0, rest.size() - 1);
    trace_ = {Language::kRust, "panic", has_message ? message_shape(before(rest.substr(1), "', ")) : "",
              frame_of(last_part(before(place, ":")), place, false)};
  } else {
    return read_native_header(line);
  }
  return true;
}

bool CrashStack::read_native_header(std::string_view line) {
  const auto assertion = [&](std::string_view text, std::string_view function, std::string_view place) {
    trace_ = {Language::kNative, "assertion", std::string(text), frame_of(function, place, false)};
  };
  if (line.contains(": Assertion `") || line.contains(": Assertion '")) {
    // The C library writes "PROGRAM: FILE:LINE: FUNCTION: Assertion `TEXT' failed."
    std::string_view head = before(line, ": Assertion ");
    const std::string_view function = bare_function(head.substr(head.rfind(": ") + 1));
    head = head.substr(0, head.rfind(": "));
    assertion(before(after(line, ": Assertion ").substr(1), "' failed"), function, last_part(head, ' '));
  } else if (line.starts_with("Assertion failed: ") && line.contains(" (")) {
    // The library musl writes "Assertion failed: TEXT (FILE: FUNCTION: LINE)".
    const std::string_view place = line.substr(line.rfind(" (") + 2);
    assertion(after(line.substr(0, line.rfind(" (")), ": "), before(after(place, ": "), ": "), place);
  } else if (line.contains("] Check failed: ")) {
    const std::string_view place = last_part(before(line, "] Check failed: "), ' ');
    assertion(line_shape(line.substr(line.find("Check failed: "))), before(place, ":"), place);
  } else if (line.starts_with("terminate called after throwing an instance of '")) {
    trace_ = {Language::kNative, std::string(before(after(line, "'"), "'"))};
  } else if (line.contains("Sanitizer: ") ? line.contains("ERROR: ") : line.contains("*** SIG")) {
    const std::string_view error =
        line.contains("*** SIG") ? after(line, "*** ") : after(line, "Sanitizer: ");
    // An assertion ends in this signal, and says more.
    if (!before(error, " ").ends_with("ABRT") || trace_.language != Language::kNative)
      trace_ = {Language::kNative, std::string(before(error, " "))};
  } else {
    return false;
  }
  return true;
}

bool CrashStack::read_native(std::string_view line) {
  line = without_blanks(line);
  if (line.starts_with("what():") && trace_.text.empty()) {
    trace_.text = message_shape(after(line, ":"));
    return true;
  }
  if (!line.starts_with("@ ") && !(line.starts_with('#') && line.contains(" 0x"))) return false;
  // The sanitizers write "#0 0x1f in FUNCTION PLACE", and glog writes "@ 0x1f FUNCTION".
  const std::string_view rest = without_blanks(after(after(line, "0x"), " "));
  const std::string_view place = line.starts_with('#') ? last_part(before(rest, " (BuildId"), ' ') : "";
  if (!trace_.is_whole)
    trace_.frames.push_back(
        native_frame(line.starts_with('#') ? before(after(rest, "in "), place) : rest, place));
  return true;
}

bool CrashStack::read_go(std::string_view line) {
  if (line.starts_with("goroutine ") && !trace_.frames.empty()) trace_.is_whole = true;
  if (!line.starts_with('\t') || !line.contains(':'))
    return line.ends_with(')') || line.starts_with("created by ");
  if (trace_.is_whole || !previous_.ends_with(')')) return true;
  const std::string_view function = std::string_view(previous_).substr(0, previous_.rfind('('));
  trace_.frames.push_back(
      frame_of(last_part(function), before(without_blanks(line), " "), is_of_go_runtime(function)));
  return true;
}

bool CrashStack::read_rust(std::string_view line) {
  if (previous_.contains(" panicked at ") && previous_.ends_with(':')) {
    trace_.text = message_shape(line);
    return true;
  }
  // A backtrace has "  3: FUNCTION", and below it "at PLACE" if the program has debug information.
  const std::string_view text = without_blanks(line);
  if (!line.starts_with(' ') || trace_.is_whole) return false;
  if (text.starts_with("at ") && !trace_.frames.empty()) {
    Frame& frame = trace_.frames.back();
    frame = frame_of(frame.function, text, frame.owner == Owner::kRuntime || text.contains("/rustc/"));
  } else if (to_number<int>(before(text, ": "))) {
    std::string_view function = text.contains(" - ") ? after(text, " - ") : after(text, ": ");
    const std::string_view hash = last_part(function, ':');
    if (hash.size() == 17 && hash.starts_with('h')) function = function.substr(0, function.rfind("::"));
    trace_.frames.push_back(frame_of(function, "",
                                     starts_with_any(function, {"std::", "core::", "alloc::", "<std::",
                                                                "<core::", "<alloc::", "rust_", "__"})));
  }
  return true;
}

bool CrashStack::read_python(std::string_view line) {
  if (trace_.is_whole) return false;
  if (line.starts_with("  File \"")) {
    const std::string_view file = before(after(line, "\""), "\"");
    const bool is_of_runtime =
        file.starts_with("<frozen") || (file.contains("/lib/python") && !file.contains("-packages/"));
    trace_.frames.insert(
        trace_.frames.begin(),
        frame_of(fmt::format("{}.{}", before(last_part(file), ".py"), after(line, ", in ")),
                 fmt::format("{}:{}", file, before(after(line, ", line "), ",")), is_of_runtime));
  } else if (previous_.starts_with("  File \"") && line.starts_with(' ')) {
    trace_.source = without_blanks(line);
  } else if (!line.starts_with(' ')) {
    trace_.error = before(line, ":");
    // The interpreter's own messages quote the data, as that of a KeyError does.
    if (starts_with_any(trace_.source, {"raise ", "assert "})) trace_.text = message_shape(after(line, ": "));
    if (trace_.text.empty() && trace_.source.starts_with("assert ")) trace_.text = trace_.source;
    trace_.is_whole = true;
  }
  return true;
}

bool CrashStack::read_java_or_node(std::string_view line) {
  if (!line.starts_with("\tat ") && !line.starts_with("    at ")) return false;
  // A program's own class of errors may have any name.
  if (exception_.empty() && !previous_.starts_with(' ') && !previous_.starts_with('\t'))
    exception_ = previous_;
  if (const std::string header = std::exchange(exception_, {}); !header.empty())
    trace_ = {Language::kJavaOrNode, header.substr(0, header.find_first_of(": ")),
              message_shape(after(header, ": "))};
  if (trace_.language != Language::kJavaOrNode) return false;
  if (!trace_.is_whole) trace_.frames.push_back(java_or_node_frame(after(line, "at ")));
  return true;
}

std::optional<report::CrashName> CrashStack::name(bool by_signal) const {
  const bool is_exception = trace_.language == Language::kPython || trace_.language == Language::kJavaOrNode;
  if (trace_.error.empty() || (is_exception && by_signal) ||
      lines_after_ > (is_exception ? kLinesAfterExceptionMax : kLinesAfterFatalMax))
    return std::nullopt;
  std::vector<Frame> own = own_frames(trace_.frames);
  if (trace_.origin && (own.empty() || own.front().owner == Owner::kRuntime)) own = {*trace_.origin};
  if (own.empty()) return std::nullopt;
  const auto clipped = [](const std::string& part) { return printable(part.substr(0, kPartBytesMax)); };
  report::CrashName name{.error = clipped(trace_.error)};
  // A parser's message tells where the data was damaged, and not which bug damaged it.
  if (!is_exception || trace_.frames.front().owner <= own.front().owner) name.text = clipped(trace_.text);
  for (const Frame& frame : own) {
    name.frames.push_back(clipped(frame.function));
    const std::string& place = frame.place.empty() && trace_.origin ? trace_.origin->place : frame.place;
    if (!place.empty()) name.lines.push_back(clipped(place));
  }
  return name;
}

}  // namespace ordeal::campaign
