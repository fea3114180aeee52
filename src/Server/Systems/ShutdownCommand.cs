using System.CommandLine;
using Orchestrator.Cli.Commands;
using Orchestrator.Daemon.Offline;
using Orchestrator.Daemon.Roots;
using Orchestrator.Daemon.Settings;

namespace Orchestrator.Server.Systems;

/// <summary><c>orch system shutdown</c>: the planned stop of this host's node. The units run it when the host goes down.</summary>
internal static class ShutdownCommand
{
    internal static Command Create(Shell shell)
    {
        var execRoot = TeardownCommand.ExecRootFlag();
        return new Command("shutdown", "Hand this node's tasks and volumes over to other nodes, and stop its containers and its daemon")
            .WithAction(shell, [execRoot], async (call, stop) =>
            {
                if (!Environment.IsPrivilegedProcess)
                    throw new CommandException("the shutdown needs root: sudo orch system shutdown");
                var configured = new DaemonStartup().ReadRoots();
                var exec = Path.GetFullPath(call.Get(execRoot) ?? configured.ExecRoot, shell.Folder);
                if (!Directory.Exists(exec))
                {
                    await shell.Out.WriteLineAsync($"Nothing is running: {exec} does not exist.");
                    return 0;
                }

                var data = InstanceRoots.FindDataRoot(exec) ?? (exec == configured.ExecRoot ? configured.DataRoot : null)
                    ?? throw new CommandException($"--exec-root: no orch daemon has used {exec}");
                var teardown = new InstanceTeardown(new(data, exec), TeardownExtent.KeepData);
                TeardownCommand.Check(teardown);
                await teardown.ShutDownDaemonAsync(stop);
                return await TeardownCommand.RunAsync(shell, teardown, $"Shut the node down. The data stays in {data}.", stop);
            });
    }
}
