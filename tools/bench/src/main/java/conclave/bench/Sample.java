package conclave.bench;

/** One measured value. */
record Sample(Implementation implementation, Quantity metric, int round, double value) {}
