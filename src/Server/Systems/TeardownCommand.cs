using System.CommandLine;
using Orchestrator.Cli.Commands;
using Orchestrator.Daemon;
using Orchestrator.Daemon.Offline;
using Orchestrator.Daemon.Roots;
using Orchestrator.Daemon.Settings;

namespace Orchestrator.Server.Systems;

/// <summary>
/// <c>orch system teardown</c>: removes an instance of orch from this host, with its data root and exec root. Its daemon must have ended.
/// </summary>
internal static class TeardownCommand
{
    internal static Option<string?> ExecRootFlag() =>
        Flags.Text("--exec-root", $"Exec root of the instance (default: as in daemon.json, or {DaemonOptions.DefaultExecRoot})", "path");

    internal static Command Create(Shell shell)
    {
        var dataRoot = Flags.Text(
            "--data-root", $"Data root of the instance (default: as in daemon.json, or {DaemonOptions.DefaultDataRoot})", "path");
        var execRoot = ExecRootFlag();
        var keep = Flags.Switch("--keep-data",
            "Stop the containers and remove everything that would not survive a reboot, but keep the data root for the next daemon");
        var yes = Flags.Switch("--yes", "Confirm the removal, which cannot be undone", "-y");
        return new Command("teardown", "Remove orch from this machine: containers, networks, mounts, cgroups and files").WithAction(
            shell, [dataRoot, execRoot, keep, yes], (call, stop) =>
        {
            if (!Environment.IsPrivilegedProcess)
                throw new CommandException("the teardown needs root: sudo orch system teardown");
            var configured = new DaemonStartup().ReadRoots();
            var exec = Path.GetFullPath(call.Get(execRoot) ?? configured.ExecRoot, shell.Folder);
            // The removal of a package stops the containers this way, also for a daemon that got its data root by a flag.
            var data = call.Get(dataRoot) ?? (call.Get(keep) ? InstanceRoots.FindDataRoot(exec) : null) ?? configured.DataRoot;
            return RunAsync(shell, new InstanceRoots(Path.GetFullPath(data, shell.Folder), exec),
                call.Get(keep) ? TeardownExtent.KeepData : TeardownExtent.Everything, call.Get(yes), stop);
        });
    }

    private static async Task<int> RunAsync(Shell shell, InstanceRoots roots, TeardownExtent extent, bool yes, CancellationToken stop)
    {
        string[] existing = [.. new[] { roots.Exec, roots.Data }.Where(Directory.Exists)];
        if (existing.Length == 0)
        {
            await shell.Out.WriteLineAsync($"Nothing to remove: neither {roots.Data} nor {roots.Exec} exists.");
            return 0;
        }

        var teardown = new InstanceTeardown(roots, extent);
        Check(teardown);
        var (effect, done) = extent == TeardownExtent.Everything
            ? ($"removes every container, network and image of the instance, and {string.Join(" and ", existing)}",
                $"Removed {roots.Data} and {roots.Exec}.")
            : ("stops every container of the instance", $"Stopped the containers. The data stays in {roots.Data}.");
        return yes ? await RunAsync(shell, teardown, done, stop) : throw new CommandException($"this {effect}: confirm it with --yes");
    }

    /// <exception cref="CommandException">A root is not the instance's.</exception>
    internal static void Check(InstanceTeardown teardown)
    {
        if (teardown.Check() is { Count: > 0 } problems)
            throw new CommandException($"nothing was removed: {string.Join("; ", problems)}");
    }

    /// <summary>Runs the teardown, prints its result and returns the exit code.</summary>
    /// <param name="done">The message for a teardown that leaves nothing.</param>
    internal static async Task<int> RunAsync(Shell shell, InstanceTeardown teardown, string done, CancellationToken stop)
    {
        TeardownResult result;
        try
        {
            result = await teardown.RunAsync(stop);
        }
        catch (DaemonException e)
        {
            throw new CommandException($"nothing was removed: {e.Message}");
        }

        foreach (var what in result.Failed)
            await shell.Error.WriteLineAsync($"could not be removed: {what}");
        if (result.Failed.Count > 0)
            return 1;
        await shell.Out.WriteLineAsync(result.Kept.Count == 0 ? done : $"Removed the files of orch. {string.Join(". ", result.Kept)}.");
        return 0;
    }
}
