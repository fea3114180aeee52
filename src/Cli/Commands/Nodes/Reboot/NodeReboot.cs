using Orchestrator.Cli.Client;
using Orchestrator.Cli.Commands.Nodes.Restarts;
using Orchestrator.Cli.Output;
using Orchestrator.Shared.Model;

namespace Orchestrator.Cli.Commands.Nodes.Reboot;

/// <summary>Reboots one node, unlocks its manager, and waits until the cluster is complete again.</summary>
internal sealed class NodeReboot(Invocation call, ClusterConnections cluster, SurveyedNode target, RebootOptions options)
{
    /// <summary>A shell reports a program that a signal has ended with a higher code.</summary>
    private const int MaxOwnExitCode = 128;

    /// <summary>Each login to a host that is away is a failed attempt for its firewall, which may ban frequent ones.</summary>
    private static readonly TimeSpan LoginInterval = TimeSpan.FromSeconds(5);

    private readonly NodeConnection node = cluster[target.Node.Id];
    private readonly TimeProvider time = call.Shell.Time;
    private long? bootSeen;

    /// <exception cref="CommandException">The host has refused.</exception>
    internal async Task RequestAsync(CancellationToken stop)
    {
        cluster.Avoid(target.Node.Id);
        try
        {
            var (output, code) = await node.Host.ExecuteAsync("systemctl reboot 2>&1", default, stop);
            if (code is > 0 and <= MaxOwnExitCode)
                throw node.Host.Failure("systemctl reboot", code, output);
        }
        catch (EngineUnreachableException)
        {
            // The shutdown may end the login before its response. Only the node's boot id proves a reboot.
        }
    }

    /// <param name="unlockKey">Empty without autolock.</param>
    /// <exception cref="CommandException">Something is still missing after the timeout.</exception>
    internal async Task AwaitReturnAsync(NodeObservation before, string unlockKey, CancellationToken stop)
    {
        node.Host.IsQuiet = true;
        var wait = new RestartWait(call, target, options.Timeout) { SettleTime = NodeReturnPlan.SettleTime };
        var missing = await wait.UntilAsync(() => ListMissingAsync(before, unlockKey, stop), stop);
        node.Host.IsQuiet = false;
        if (missing is null)
            return;
        var waited = Humanized.Span(options.Timeout);
        throw new CommandException(bootSeen is null
            ? $"{target.Name} is not back after {waited}:\n{missing}\n"
                + $"Check its console, or 'journalctl -b -u orch' on {node.Host.Name}. Repair it before you go on."
            : $"{target.Name} has rebooted, but not everything is back after {waited}:\n{missing}\n"
                + "'orch problems --all' shows the cause. Repair it before you go on.");
    }

    private async Task<IReadOnlyList<string>> ListMissingAsync(NodeObservation before, string unlockKey, CancellationToken stop)
    {
        if (await node.ProbeAsync(unlockKey, stop) is { } unusable)
        {
            await Task.Delay(LoginInterval, time, stop);
            return [unusable];
        }

        var record = await cluster.GetAsync<Node>($"/nodes/{EngineClient.Name(target.Node.Id.Value)}", stop);
        if (!RebootReturnPlan.HasRebooted(before.Node, record))
            return ["it has not reported a new boot"];
        bootSeen ??= time.GetTimestamp();
        return RebootReturnPlan.ListMissing(
            before, await NodeObservation.ReadAsync(cluster, target.Node.Id, stop), await cluster.CallAsync(RestartState.ReadAsync, stop),
            (await cluster.CallAsync(Workload.ReadAsync, stop)).Without(options.Ignored), time.GetElapsedTime(bootSeen.Value));
    }
}
