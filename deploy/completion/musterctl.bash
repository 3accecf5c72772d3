# Completion of musterctl for bash. The program itself says which commands,
# flags and names there are; where nothing is offered, bash offers files.
_musterctl() {
  local known at=musterctl word kind rest offers=''
  local typed=${COMP_WORDS[COMP_CWORD]} before=${COMP_WORDS[COMP_CWORD - 1]}
  local line=${COMP_LINE:0:COMP_POINT} words
  # COMP_WORDS is also split at colons, which addresses and data IDs contain.
  read -ra words <<<"$line"
  [[ $line != *' ' ]] || words+=('')
  # Names come from the server, so compgen must not expand them.
  mapfile -t COMPREPLY < <("${COMP_WORDS[0]}" __complete "${words[@]:1}" 2>/dev/null)
  if ((${#COMPREPLY[@]})); then
    word=${words[-1]#--*=}
    [[ $word != *:* || $COMP_WORDBREAKS != *:* ]] || COMPREPLY=("${COMPREPLY[@]#"${word%:*}:"}")
    return
  fi
  # Bash makes three words of --output=json.
  [[ $before != = ]] || before=${COMP_WORDS[COMP_CWORD - 2]}
  [[ $typed != = ]] || typed=''
  known=$("${COMP_WORDS[0]}" --list-interfaces 2>/dev/null)$'\n'
  for word in "${COMP_WORDS[@]:1:COMP_CWORD-1}"; do
    [[ $known != *"command $at $word"$'\n'* ]] || at+=" $word"
  done
  while read -r kind rest; do
    case "$kind ${rest% *}" in
      "command $at") [[ $before == -* ]] || offers+=" ${rest##* }" ;;
      "flag musterctl") [[ $typed != -* || $at != musterctl ]] || offers+=" ${rest##* }" ;;
      "flag $at" | "flag ${at% *}") [[ $typed != -* ]] || offers+=" ${rest##* }" ;;
    esac
  done <<<"$known"
  [[ $typed != -* ]] || offers+=' --context'
  case $before in
    -o | --output) offers='table json yaml' ;;
    api) [[ $typed == -* || $COMP_CWORD != 2 ]] || offers='GET POST PUT PATCH DELETE' ;;
    --enabled) offers='true false' ;;
    --policy) offers='abort skip overwrite' ;;
    --type) offers='text json yaml xml toml properties html' ;;
  esac
  mapfile -t COMPREPLY < <(compgen -W "$offers" -- "$typed")
}
complete -o default -F _musterctl musterctl
