# shellcheck shell=bash
# Splits an input of the action into arguments as a shell would, but never runs any of it.

# Adds the text $1 to `words`, split at spaces and with its wildcards expanded. A file whose name begins with a dash stays a path.
add_unquoted() {
  local parts part name
  read -rd '' -a parts <<<"$1" || true
  for part in "${parts[@]}"; do
    for name in $part; do
      [[ $name != -* || $part == -* ]] || name=./$name
      words+=("$name")
    done
  done
}

# Fills the array `words` from the text $2 of the input named $1. Knows quotes, backslashes, comments, $NAME, ~ and
# wildcards; a line break is a space. Fails on what only a shell could do.
split_words() {
  local input=$1 rest="$2 " word='' quote='' is_quoted='' char
  local variable='^\$([A-Za-z_][A-Za-z0-9_]*|\{[A-Za-z_][A-Za-z0-9_]*\})' substitution='^(`|\$[({])' operator='^([|&;<>]|[12]>)'
  words=()
  while [ -n "$rest" ]; do
    char=${rest:0:1}
    if [ "$char" = "$quote" ]; then quote=''
    elif [ "$quote" = "'" ]; then word+=$char
    elif [ "$char" = "\\" ]; then
      rest=${rest:1}
      case "$quote${rest:0:1}" in
        *$'\n') ;;
        ? | \"[\"\\\$\`]) word+=${rest:0:1} is_quoted=yes ;;
        *) word+=\\${rest:0:1} ;;
      esac
    elif [[ $rest =~ $variable ]]; then
      word+=$(printenv "${BASH_REMATCH[1]//[\{\}]/}" || true)
      rest=${rest:${#BASH_REMATCH[1]}}
    elif [[ $rest =~ $substitution ]] || [[ -z $word$is_quoted && $rest =~ $operator ]]; then
      echo "::error::The input $input is a list of arguments, not a shell command, so it cannot contain ${BASH_REMATCH[1]}" \
        '- run such a command in an earlier step, or put the text in single quotes.'
      return 2
    elif [ -n "$quote" ]; then word+=$char
    elif [[ $char == [\"\'] ]]; then quote=$char is_quoted=yes
    elif [[ $char == [[:space:]] ]]; then
      if [ -n "$is_quoted" ]; then words+=("$word"); else add_unquoted "$word"; fi
      word='' is_quoted=''
    elif [[ -z $word$is_quoted && $char == '#' ]]; then
      [[ $rest == *$'\n'* ]] || break
      rest=" ${rest#*$'\n'}"
    elif [[ -z $word$is_quoted && $rest == \~/* ]]; then word=$HOME
    else word+=$char
    fi
    rest=${rest:1}
  done
  [ -z "$quote" ] && return
  echo "::error::The input $input has a $quote that is not closed."
  return 2
}
