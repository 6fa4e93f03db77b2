#include "tools/learn/start.h"

#include "checkers/formats/jsonl.h"
#include "os/files.h"
#include "tools/learn/sample.h"

#include <set>

namespace ordeal::learn {
namespace {

namespace fs = std::filesystem;

Status create_missing(const fs::path& file, const std::string& content, Copied& copied) {
  std::error_code ignored;
  const bool exists = fs::exists(fs::symlink_status(file, ignored));
  (exists ? copied.kept : copied.created).push_back(file.filename());
  // Written whole or not at all, because a later start would keep half a file.
  return exists ? Status() : os::replace_file(file, content, os::Durable::kNo);
}

Status create_sample(const Work& work, const Sample& sample, Copied& copied) {
  const Result<campaign::RunResult> run = run_sample(work, sample);
  if (!run.ok()) return run.error();
  const Result<std::string> page = sample_report(*run, Spoilers::kHide);
  if (!page.ok()) return page.error();
  const Status status =
      create_missing(work.folder / (sample.name + ".jsonl"), print_jsonl(run->history.to_history()), copied);
  return status.ok() ? create_missing(work.folder / (sample.name + ".html"), *page, copied) : status;
}

}  // namespace

Result<Copied> copy_missing(const fs::path& from, const fs::path& to, const Variables& variables) {
  if (Status made = os::make_folder(to); !made.ok()) return made.error();
  std::set<fs::path> files;
  std::error_code error;
  for (fs::directory_iterator at(from, error), end; !error && at != end; at.increment(error)) {
    if (at->is_regular_file(error)) files.insert(at->path());
  }
  if (error) return os::path_error("read", from, error.value());
  Copied copied;
  for (const fs::path& file : files) {
    const Result<std::string> text = os::read_file(file);
    if (!text.ok()) return text.error();
    if (Status made = create_missing(to / file.filename(), expand(*text, variables), copied); !made.ok())
      return made.error();
  }
  return copied;
}

Result<std::string> lesson_text(const Work& work, const Variables& variables) {
  Result<std::string> text = os::read_file(work.lesson->folder / "lesson.md");
  if (!text.ok()) return text;
  std::error_code ignored;
  const std::string root = fs::weakly_canonical(work.lesson->folder / "../..", ignored) / "";
  const std::string link = "](../../";
  for (auto at = text->find(link); at != std::string::npos; at = text->find(link, at + 2 + root.size()))
    text->replace(at + 2, link.size() - 2, root);
  return expand(*text, variables);
}

Result<Copied> start_lesson(const Work& work, const Variables& variables) {
  const Result<std::string> text = lesson_text(work, variables);
  if (!text.ok()) return text.error();
  Result<Copied> copied = copy_missing(work.part("start"), work.folder, variables);
  if (!copied.ok()) return copied;
  if (Status made = create_missing(work.folder / "lesson.md", *text, *copied); !made.ok())
    return made.error();
  for (const Sample& sample : work.lesson->samples) {
    if (Status made = create_sample(work, sample, *copied); !made.ok()) return made.error();
  }
  return copied;
}

Result<std::vector<fs::path>> reveal_reports(const Work& work) {
  std::vector<fs::path> pages;
  for (const Sample& sample : work.lesson->samples) {
    const Result<campaign::RunResult> run = run_sample(work, sample);
    if (!run.ok()) return run.error();
    const Result<std::string> page = sample_report(*run, Spoilers::kShow);
    if (!page.ok()) return page.error();
    if (Status made = os::make_folder(work.folder / "feedback"); !made.ok()) return made.error();
    pages.push_back(work.folder / "feedback" / (sample.name + ".html"));
    if (Status written = os::replace_file(pages.back(), *page, os::Durable::kNo); !written.ok())
      return written.error();
  }
  return pages;
}

}  // namespace ordeal::learn
