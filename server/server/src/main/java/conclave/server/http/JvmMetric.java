package conclave.server.http;

import conclave.http.Metric;

/** Metrics of the JVM and its process, with the names of Prometheus's Java client. */
enum JvmMetric implements Metric {
  PROCESS_CPU_SECONDS_TOTAL(Type.COUNTER, "CPU time of the process"),
  PROCESS_START_TIME_SECONDS(Type.GAUGE, "start of the process, in Unix time"),
  PROCESS_OPEN_FDS(Type.GAUGE, "files and sockets that the process has open"),
  PROCESS_MAX_FDS(Type.GAUGE, "the limit for open files and sockets"),
  PROCESS_VIRTUAL_MEMORY_BYTES(Type.GAUGE, "virtual memory of the process; Linux only"),
  PROCESS_RESIDENT_MEMORY_BYTES(Type.GAUGE, "resident memory of the process; Linux only"),
  JVM_GC_COLLECTION_SECONDS(
      Type.SUMMARY, "number and duration of garbage collections, by collector"),
  JVM_MEMORY_BYTES_USED(Type.GAUGE, "used memory, by area"),
  JVM_MEMORY_BYTES_COMMITTED(Type.GAUGE, "committed memory, by area"),
  JVM_MEMORY_BYTES_MAX(Type.GAUGE, "the limit for memory, by area"),
  JVM_MEMORY_BYTES_INIT(Type.GAUGE, "initial memory, by area"),
  JVM_MEMORY_POOL_BYTES_USED(Type.GAUGE, "used memory, by pool"),
  JVM_MEMORY_POOL_BYTES_COMMITTED(Type.GAUGE, "committed memory, by pool"),
  JVM_MEMORY_POOL_BYTES_MAX(Type.GAUGE, "the limit for memory, by pool"),
  JVM_MEMORY_POOL_BYTES_INIT(Type.GAUGE, "initial memory, by pool"),
  JVM_MEMORY_POOL_ALLOCATED_BYTES_TOTAL(
      Type.COUNTER, "memory allocated until the last garbage collection, by pool"),
  JVM_BUFFER_POOL_USED_BYTES(Type.GAUGE, "memory of direct and mapped buffers"),
  JVM_BUFFER_POOL_CAPACITY_BYTES(Type.GAUGE, "capacity of direct and mapped buffers"),
  JVM_BUFFER_POOL_USED_BUFFERS(Type.GAUGE, "number of direct and mapped buffers"),
  JVM_CLASSES_LOADED(Type.GAUGE, "classes in memory"),
  JVM_CLASSES_LOADED_TOTAL(Type.COUNTER, "classes loaded since the start"),
  JVM_CLASSES_UNLOADED_TOTAL(Type.COUNTER, "classes unloaded since the start"),
  JVM_THREADS_CURRENT(Type.GAUGE, "threads"),
  JVM_THREADS_DAEMON(Type.GAUGE, "daemon threads"),
  JVM_THREADS_PEAK(Type.GAUGE, "the largest number of threads so far"),
  JVM_THREADS_STARTED_TOTAL(Type.COUNTER, "threads started so far"),
  JVM_THREADS_DEADLOCKED(Type.GAUGE, "threads in a deadlock of monitors or locks"),
  JVM_THREADS_DEADLOCKED_MONITOR(Type.GAUGE, "threads in a deadlock of monitors"),
  JVM_THREADS_STATE(Type.GAUGE, "threads by state"),
  JVM_INFO(Type.GAUGE, "1, with the JVM's version, vendor and name as labels");

  private final Type type;
  private final String help;

  JvmMetric(Type type, String help) {
    this.type = type;
    this.help = help;
  }

  @Override
  public Type type() {
    return type;
  }

  @Override
  public String help() {
    return help;
  }
}
