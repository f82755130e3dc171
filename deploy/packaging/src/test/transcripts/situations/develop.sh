# shellcheck shell=bash
# Situations of the pages for developers.

# The reader has saved the sample $1, which the page shows.
copy_sample() {
  on admin "cat >'${1##*/}'" <"$CHECKOUT/examples/first-programs/$1"
}
