# Completion for bash. The program says what fits: see tools/cli/completion.h.

_ordeal() {
  local program=${COMP_WORDS[0]/#\~\//$HOME/} word=${COMP_WORDS[COMP_CWORD]} lines files
  mapfile -t lines < <("$program" __complete "${COMP_WORDS[@]:1:COMP_CWORD}" 2>/dev/null | cut -f 1)
  COMPREPLY=("${lines[@]:1}")
  [ "${lines[0]:-}" = files ] || return 0
  if [ ${#COMPREPLY[@]} -eq 0 ]; then
    compopt -o default 2>/dev/null
    return 0
  fi
  mapfile -t files < <(compgen -f -- "${word#=}")
  if [ ${#files[@]} -gt 0 ]; then
    compopt -o filenames 2>/dev/null
    COMPREPLY+=("${files[@]}")
  fi
}
complete -F _ordeal ordeal
