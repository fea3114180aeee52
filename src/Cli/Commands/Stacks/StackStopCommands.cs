using System.CommandLine;
using Orchestrator.Cli.Client;
using Orchestrator.Cli.Commands.Progress;
using Orchestrator.Cli.Commands.Services;
using Orchestrator.Cli.Output;
using Orchestrator.Shared.Model;
using Orchestrator.Shared.Model.Formats;
using Orchestrator.Shared.Model.Json;
using Orchestrator.Shared.Scheduling;

namespace Orchestrator.Cli.Commands.Stacks;

/// <summary><c>orch stack stop</c> and <c>orch stack start</c></summary>
internal static class StackStopCommands
{
    internal static Command Stop(Shell shell)
    {
        var (detach, name) = (Flags.Switch("--detach", "Stop all services at once, and do not wait for them", "-d"), Flags.One("STACK"));
        return new Command("stop", "Stop a stack's tasks and schedules, keeping its settings and data")
            .WithAction(shell, [detach, name], async (call, stop) =>
        {
            var stack = StackDeploy.Name(call.Get(name));
            if (call.Get(detach))
                await PrintAsync(call.Shell.Out, "Stopping", await SendAsync(call, stack, "stop", [], stop), stop);
            else
                await StopAsync(call, stack, call.Shell.Out, stop);
            return 0;
        });
    }

    internal static Command Start(Shell shell)
    {
        var detach = Flags.Switch("--detach", "Exit immediately instead of waiting for the stack services to converge", "-d");
        var (quiet, name) = (Flags.Quiet("Suppress progress output"), Flags.One("STACK"));
        return new Command("start", "Start a stack that was stopped").WithAction(shell, [detach, quiet, name], async (call, stop) =>
        {
            var stack = StackDeploy.Name(call.Get(name));
            if (!call.Get(detach))
                return await StartAsync(call, stack, [], stop, quiet: call.Get(quiet));
            var reply = await SendAsync(call, stack, "start", [], stop);
            await PrintAsync(call.Shell.Out, "Starting", call.Get(quiet) ? new() : reply, stop);
            return 0;
        });
    }

    internal static async Task<IReadOnlyList<Service>> ListServicesAsync(Invocation call, string stack, CancellationToken stop) =>
        await call.ServicesAsync(FiltersFor(stack), stop);

    /// <summary>Stops the dependent services first, and waits until no task runs.</summary>
    internal static async Task StopAsync(Invocation call, string stack, TerminalWriter output, CancellationToken stop)
    {
        var services = await ListServicesAsync(call, stack, stop);

        // The last request names no service, so it also stops those that a deploy has just added.
        foreach (var names in StopOrderPlan.Plan([.. services.Select(service => service.Spec)]).SkipLast(1).Append([]))
        {
            await PrintAsync(output, "Stopping", await SendAsync(call, stack, "stop", names, stop), stop);
            await WaitUntilStoppedAsync(call, stack, stop);
        }
    }

    /// <summary>Waits until the services run, and returns the exit code.</summary>
    /// <param name="names">Empty for all services.</param>
    internal static async Task<int> StartAsync(
        Invocation call, string stack, List<string> names, CancellationToken stop, bool quiet = false)
    {
        var wait = new ServiceWaiter(call) { Quiet = quiet, Stack = stack, OffersRollback = false };
        await wait.RecordBaselineAsync(FiltersFor(stack), stop);
        var reply = await SendAsync(call, stack, "start", names, stop);
        await PrintAsync(call.Shell.Out, "Starting", quiet ? new() : reply, stop);
        var servers = (await ListServicesAsync(call, stack, stop)).Where(service => !service.Spec.Mode.IsJob)
            .Select(service => service.Id.Value).Intersect(reply.Changes.Select(change => change.Id), StringComparer.Ordinal);
        return await wait.WaitAsync([.. servers], DeployOutcomePlan.StatusCommand(stack), stop);
    }

    private static Dictionary<string, IReadOnlyList<string>> FiltersFor(string stack) =>
        Flags.Filters(null, ("label", StackCommands.NamespaceLabel(stack)));

    private static async Task<StackReply> SendAsync(
        Invocation call, string stack, string action, List<string> names, CancellationToken stop)
    {
        var path = EngineClient.Query($"/orch/stacks/{EngineClient.Name(stack)}/{action}", [.. names.Select(one => ("service", (string?)one))]);
        return await call.Client.SendRawAsync(HttpMethod.Post, path, null, json => ModelJson.Read<StackReply>(json), stop);
    }

    /// <summary>The lines below a table, one for each stack with a stopped service.</summary>
    internal static IEnumerable<string> DescribeStops(IEnumerable<Service> services) =>
        from service in services
        where service.IsStopped
        group service.Spec.Name by service.Spec.Labels.GetValueOrDefault(StackSpec.NamespaceLabel, "") into stack
        select $"Stack {stack.Key} is stopped ({string.Join(", ", stack.Order(StringComparer.Ordinal))}). "
            + $"To start it: orch stack start {ShellQuoting.Quote(stack.Key)}";

    private static async Task PrintAsync(TerminalWriter output, string verb, StackReply reply, CancellationToken stop)
    {
        foreach (var change in reply.Changes.Where(change => change.Action == StackAction.Updated))
            await output.WriteLineAsync($"{verb} service {change.Name}");
        await output.FlushAsync(stop);
    }

    /// <summary>A task on a node that is down does not count as running.</summary>
    private static async Task WaitUntilStoppedAsync(Invocation call, string stack, CancellationToken stop)
    {
        await using var watch = new ClusterWatch(call.Client, FiltersFor(stack), tasks: null);
        do
            await watch.WaitForChangeAsync(Timeout.InfiniteTimeSpan, call.Shell.Time, stop);
        while (watch.Services.Any(service =>
            service is { IsStopped: true, ServiceStatus: { RunningTasks: > 0 } or { NotReadyTasks: > 0 } }));
    }
}
