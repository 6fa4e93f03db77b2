# Completion for fish. The program says what fits: see tools/cli/completion.h.

function __ordeal_complete
    set -l words (commandline --current-process --tokenize --cut-at-cursor)
    set -l word (commandline --current-token --cut-at-cursor)
    set -l program (string replace --regex -- '^~/' "$HOME/" $words[1])
    set -l lines ($program __complete $words[2..] "$word" 2>/dev/null)
    string join -- \n $lines[2..]
    if test "$lines[1]" = files
        set -l flag (string match --regex -- '^--[^=]*=' "$word")
        string join -- \n "$flag"(__fish_complete_path (string replace --regex -- '^--[^=]*=' '' "$word"))
    end
end
complete --command ordeal --no-files --arguments '(__ordeal_complete)'
