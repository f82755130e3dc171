module example {
  requires conclave.recipes;
}
