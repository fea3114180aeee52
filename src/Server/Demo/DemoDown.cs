using System.CommandLine;
using Orchestrator.Cli.Client;
using Orchestrator.Cli.Commands;
using Orchestrator.Cli.Commands.Stacks;
using Orchestrator.Daemon.Offline;
using Orchestrator.Linux;
using Orchestrator.Server.Systems;
using Orchestrator.Shared.Hosting;

namespace Orchestrator.Server.Demo;

/// <summary><c>orch demo down</c>: removes the stack in order if the daemon answers, then all that is left by force.</summary>
internal static class DemoDown
{
    private static readonly TimeSpan Grace = TimeSpan.FromSeconds(20);

    internal static Command Create(Shell shell) =>
        new Command("down", "Remove the demo: processes, networks, mounts and files").WithAction(shell, [], async (call, stop) =>
    {
        if (!Environment.IsPrivilegedProcess)
            throw new CommandException("removing the demo needs root: sudo ./orch demo down");
        if (!DemoHost.LeftAnything)
        {
            await shell.Out.WriteLineAsync("No demo is running.");
            return 0;
        }
        using var client = new EngineClient(new EngineAddress(DemoHost.Socket, "demo"));
        using var inside = call.With(client);
        return await RunAsync(inside, stop);
    });

    internal static async Task<int> RunAsync(Invocation call, CancellationToken stop)
    {
        var teardown = new InstanceTeardown(DemoHost.Roots, TeardownExtent.Everything);
        TeardownCommand.Check(teardown);
        if (await DemoHost.IsRespondingAsync(call.Client, stop))
            await LeaveAsync(call, stop);
        await new DemoHost(call.Shell.Time).StopAsync(stop);
        foreach (var file in ((string[])[DemoHost.Example, DemoHost.LogFile]).Where(Path.Exists))
            FileTree.Delete(file);
        return await TeardownCommand.RunAsync(call.Shell, teardown, "Removed the demo.", stop);
    }

    /// <summary>
    /// Removes the stack and leaves the cluster, so that tasks can stop in order. The teardown ends whatever has not stopped in time.
    /// </summary>
    private static async Task LeaveAsync(Invocation call, CancellationToken stop)
    {
        using var deadline = new Deadline(Grace, call.Shell.Time, stop);
        try
        {
            foreach (var change in await StackRemoveCommand.RemoveAsync(call, "hello", deadline.Token))
                await call.Shell.Out.WriteLineAsync($"Removing {change.Kind} {change.Name}");
            await call.Shell.Out.FlushAsync(deadline.Token);
            await StackRemoveCommand.WaitUntilGoneAsync(call, "hello", deadline.Token);
            await call.Client.SendAsync(HttpMethod.Post, "/swarm/leave?force=1", deadline.Token);
        }
        catch (EngineException e)
        {
            // There is no cluster, or it is broken. The teardown does not need it.
            await call.Shell.Error.WriteLineAsync($"the daemon could not leave the swarm: {e.Message}");
        }
        catch (OperationCanceledException) when (deadline.HasPassed)
        {
            await call.Shell.Error.WriteLineAsync($"the stack did not stop within {Grace.TotalSeconds:F0} s and is removed by force");
        }
    }
}
