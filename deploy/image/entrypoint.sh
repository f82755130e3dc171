#!/bin/bash
# Scripts for other images call their entry point by name. The preparation itself is part of "conclave container".
# Java as process 1 wouldn't reap the orphans of probes.
[ $$ -ne 1 ] || exec tini -- "$@"
exec "$@"
