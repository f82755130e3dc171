package conclave.cli;

import conclave.cli.activity.DuCommand;
import conclave.cli.activity.ReportCommand;
import conclave.cli.activity.TopCommand;
import conclave.cli.backup.BackupCommand;
import conclave.cli.backup.RestoreCommand;
import conclave.cli.common.VersionProvider;
import conclave.cli.console.ConsoleCommand;
import conclave.cli.coordination.BarrierCommand;
import conclave.cli.coordination.ElectCommand;
import conclave.cli.coordination.LockCommand;
import conclave.cli.coordination.NameServiceCommand;
import conclave.cli.copy.CopyCommand;
import conclave.cli.demo.DemoCommand;
import conclave.cli.ensemble.EnsembleCommand;
import conclave.cli.failover.FailoverCommand;
import conclave.cli.files.LogCommand;
import conclave.cli.files.PurgeCommand;
import conclave.cli.files.ResetMemberCommand;
import conclave.cli.files.SnapshotCommand;
import conclave.cli.history.HistoryCommand;
import conclave.cli.history.UndoCommand;
import conclave.cli.key.KeyCommand;
import conclave.cli.member.MemberCommand;
import conclave.cli.pages.CompletionCommand;
import conclave.cli.pages.GeneratePagesCommand;
import conclave.cli.recover.RecoverCommand;
import conclave.cli.secure.CertCommand;
import conclave.cli.secure.InitCommand;
import conclave.cli.server.ContainerCommand;
import conclave.cli.server.EtcdCommand;
import conclave.cli.server.ServerCommand;
import conclave.cli.shell.OneCommand;
import conclave.cli.shell.ShellEntry;
import conclave.cli.simulate.SimulateCommand;
import conclave.cli.status.HealthCommand;
import conclave.cli.status.StatusCommand;
import conclave.cli.tenant.TenantCommand;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.function.Supplier;

/** Loads the class of every command, so starts that bypass the parser don't use this class. */
final class CommandList {
  /** The commands in the order in which the help lists them. */
  static final Map<String, Supplier<Object>> ALL = commands();

  private CommandList() {}

  private static Map<String, Supplier<Object>> commands() {
    Map<String, Supplier<Object>> commands = new LinkedHashMap<>();
    commands.put("demo", () -> new DemoCommand(new WholeProgram()));
    commands.put("server", ServerCommand::new);
    commands.put("etcd", EtcdCommand::new);
    commands.put("container", ContainerCommand::new);
    commands.put("ensemble", () -> new EnsembleCommand(new WholeProgram()));
    commands.put("init", InitCommand::new);
    commands.put("cert", CertCommand::new);
    commands.put("status", StatusCommand::new);
    commands.put("health", HealthCommand::new);
    commands.put("top", TopCommand::new);
    commands.put("du", DuCommand::new);
    commands.put("report", ReportCommand::new);
    commands.put("console", ConsoleCommand::new);
    commands.put("tenant", TenantCommand::new);
    commands.put("member", MemberCommand::new);
    commands.put("failover", FailoverCommand::new);
    commands.put("simulate", SimulateCommand::new);
    commands.put("get", () -> OneCommand.of("get"));
    commands.put("set", () -> OneCommand.of("set"));
    commands.put("create", () -> OneCommand.of("create"));
    commands.put("ls", () -> OneCommand.of("ls"));
    commands.put("stat", () -> OneCommand.of("stat"));
    commands.put("delete", () -> OneCommand.of("delete"));
    commands.put("copy", CopyCommand::new);
    commands.put("key", KeyCommand::new);
    commands.put("shell", () -> new ShellEntry(VersionProvider.text()));
    commands.put("lock", LockCommand::new);
    commands.put("elect", ElectCommand::new);
    commands.put("barrier", BarrierCommand::new);
    commands.put("nameservice", NameServiceCommand::new);
    commands.put("backup", BackupCommand::new);
    commands.put("restore", RestoreCommand::new);
    commands.put("recover", RecoverCommand::new);
    commands.put("history", HistoryCommand::new);
    commands.put("undo", UndoCommand::new);
    commands.put("log", LogCommand::new);
    commands.put("snapshot", SnapshotCommand::new);
    commands.put("purge", PurgeCommand::new);
    commands.put("reset-member", ResetMemberCommand::new);
    commands.put("completion", () -> new CompletionCommand(new WholeProgram()));
    commands.put("generate-pages", () -> new GeneratePagesCommand(new WholeProgram()));
    return Collections.unmodifiableMap(commands);
  }
}
