# shellcheck shell=bash
# Java decodes arguments, variables and file names by the locale. It takes them for ASCII if any category of the locale
# isn't installed. So LC_ALL gets a locale that exists here and has UTF-8.

use_utf8_locale() {
  local candidate euro=$'\xe2\x82\xac' own=${LC_ALL:-${LC_CTYPE:-${LANG:-}}}
  # For the programs that Conclave starts; see UserLocale.java.
  export CONCLAVE_USER_LOCALE=${LC_ALL+LC_ALL=$LC_ALL}
  # Older systems lack C.UTF-8. After an unknown name, bash keeps its previous locale.
  export LC_ALL=C
  for candidate in C.UTF-8 "$own" en_US.UTF-8; do
    { LC_ALL=$candidate; } 2>/dev/null
    [ "${#euro}" -ne 1 ] || return 0
  done
  # Conclave refuses arguments that aren't ASCII.
  LC_ALL=C
}
