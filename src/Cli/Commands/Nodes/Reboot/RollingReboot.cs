using System.CommandLine.Parsing;
using Orchestrator.Cli.Client;
using Orchestrator.Cli.Commands.Nodes.Hosts;
using Orchestrator.Cli.Commands.Nodes.Restarts;
using Orchestrator.Cli.Output;
using Orchestrator.Shared.Model.Formats;

namespace Orchestrator.Cli.Commands.Nodes.Reboot;

/// <summary>The user's settings for all reboots of one command.</summary>
/// <param name="Ignored">The names of services and volumes that do not count.</param>
internal sealed record RebootOptions(TimeSpan Timeout, IReadOnlyList<string> Ignored)
{
    /// <summary>The words that give another command the same settings.</summary>
    internal IReadOnlyList<string> Flags { get; init; } = [];
}

/// <summary>
/// Carries out a <see cref="RebootPlan"/> while it holds the lease. It drains no node, because a node hands its work over when it shuts
/// down. So a command that is killed leaves nothing to undo.
/// </summary>
internal sealed class RollingReboot(Invocation call, ClusterConnections cluster, RestartLease lease, RebootOptions options)
{
    /// <summary>The nodes whose reboot has not been requested.</summary>
    private readonly List<SurveyedNode> remaining = [];

    internal async Task RunAsync(RebootPlan plan, CancellationToken stop)
    {
        remaining.AddRange(plan.Steps.Select(step => step.Target));
        try
        {
            await lease.RunAsync(_ => RebootOthersAsync(plan, stop), stop);
        }
        catch (Exception failed) when (failed is CommandException or EngineException or EngineUnreachableException)
        {
            throw new CommandException($"{failed.Message}\n{DescribeRest()}");
        }
        catch (OperationCanceledException) when (stop.IsCancellationRequested)
        {
            await call.WarnAsync([DescribeRest()]);
            throw;
        }

        // The lease has been released, because this process ends with its host.
        if (remaining is [var own])
        {
            await PrintAsync($"{own.Name}: rebooting");
            await new NodeReboot(call, cluster, own, options).RequestAsync(stop);
            throw new CommandException($"{own.Name} reboots, and this command cannot see it come back. Check with 'orch problems' then.");
        }
    }

    private async Task RebootOthersAsync(RebootPlan plan, CancellationToken stop)
    {
        await cluster.UnlockAsync(remaining, stop);
        foreach (var step in plan.Steps)
        {
            var target = await WaitUntilSafeAsync(step.Target, stop);
            if (!step.EndsClient)
                await RebootAsync(target, stop);
        }
    }

    private async Task RebootAsync(SurveyedNode target, CancellationToken stop)
    {
        var reboot = new NodeReboot(call, cluster, target, options);
        var before = await NodeObservation.ReadAsync(cluster, target.Node.Id, stop);
        var unlockKey = await cluster.ReadUnlockKeyAsync(target, stop);
        await lease.HoldAsync(stop);
        await PrintAsync($"{target.Name}: rebooting");
        var began = call.Shell.Time.GetTimestamp();

        // A signal must not leave the manager locked.
        var (deferred, immediate) = unlockKey.Length > 0 ? (stop, CancellationToken.None) : (CancellationToken.None, stop);
        using (RestartWait.AnnounceLateStop(call, target, deferred))
        {
            await reboot.RequestAsync(CancellationToken.None);
            remaining.RemoveAt(0);
            await reboot.AwaitReturnAsync(before, unlockKey, immediate);
        }

        var seconds = Math.Ceiling(call.Shell.Time.GetElapsedTime(began).TotalSeconds);
        await PrintAsync($"{target.Name}: is back after {Humanized.Span(TimeSpan.FromSeconds(seconds))}");
    }

    /// <summary>Plans the node again, because a deploy may have begun or another node failed. Returns the node as it is then.</summary>
    private async Task<SurveyedNode> WaitUntilSafeAsync(SurveyedNode target, CancellationToken stop)
    {
        var current = target;
        var problems = await new RestartWait(call, target, options.Timeout).UntilAsync(async () =>
        {
            // The first call finds out whether the login has ended with the reboot of a host through which it goes.
            await cluster[target.Node.Id].ProbeAsync(await cluster.ReadUnlockKeyAsync(target, stop), stop);
            (var state, current) = await cluster.SurveyAgainAsync(target, stop);
            var work = await cluster.CallAsync(Workload.ReadAsync, stop);
            return RebootPlan.Create(state, work.Without(options.Ignored), [current], client: null).Problems;
        }, stop);
        return problems is null ? current : throw new CommandException($"{target.Name} cannot be rebooted safely:\n{problems}");
    }

    private string DescribeRest()
    {
        // A name may begin like a flag.
        var names = remaining.Select(target => target.Name.StartsWith('-') ? target.Node.Id.Value : target.Name);

        // Without the flags that chose the daemon, the command could reboot the nodes of another cluster.
        var rootFlags = call.Typed.Tokens.TakeWhile(token => token.Type != TokenType.Command).Select(token => token.Value);
        var words = string.Join(' ', rootFlags.Concat(["node", "reboot", .. options.Flags, .. names]).Select(ShellQuoting.Quote));
        return remaining.Count == 0
            ? "No other node was left to reboot."
            : ControlCharacters.Escape($"The reboots stop here. To go on with the remaining nodes: orch {words}");
    }

    private Task PrintAsync(string line) => NodeAddCommand.PrintAsync(call.Shell, line);
}
