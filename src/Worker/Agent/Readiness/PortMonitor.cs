using Orchestrator.Shared.Model;
using Orchestrator.Shared.Protocol;
using Orchestrator.Worker.Agent.Execution;
using Orchestrator.Worker.Agent.Tasks;

namespace Orchestrator.Worker.Agent.Readiness;

/// <summary>The result of one look at a task's sockets.</summary>
/// <param name="Mismatch">Null if every published port is open, or if the container has ended.</param>
/// <param name="Listens">The ports to report, so that the service's next tasks can be compared with this one; empty: none.</param>
internal readonly record struct PortScan(PortMismatch? Mismatch, IReadOnlyList<string> Listens);

/// <summary>Compares a task's published ports with those on which its program listens.</summary>
internal static class PortMonitor
{
    /// <summary>A few tasks of a service are enough to show its ports. The others save the memory on every manager.</summary>
    private const int ReportingSlots = 3;

    private static readonly TimeSpan MinScanDelay = TimeSpan.FromMilliseconds(250);
    private static readonly TimeSpan MaxScanDelay = TimeSpan.FromMinutes(1);

    internal static async Task<PortScan> ScanAsync(TaskRunnerServices services, TaskAssignment task, CancellationToken stop)
    {
        if (!ReadinessPlan.HasClients(task.Task) || services.Endpoints() is not { } table)
            return new(null, []);
        var (published, isAsked) = (ReadinessPlan.Published(task.Task, table, task.RoutePorts), task.RoutePorts is { HasUnnamed: true });
        if ((published.IsEmpty && !isAsked) || await services.Executor.ReadListeningPortsAsync(task, stop) is not { } open)
            return new(null, []);
        if (published.IsEmpty && ReadinessPlan.LacksRoutePort(task.RoutePorts, open))
            return new(await FindLocalOnlyAsync(services, task, stop), ReadinessPlan.Reported(open));
        var closed = published.Except(open);
        var localOnly = closed.IsEmpty ? closed : closed.Intersect(await services.Executor.ReadLocalOnlyPortsAsync(task, stop));

        // A route without a port reaches the program on another one. That excuses only ports that no task has tried to serve.
        var isMistaken = !localOnly.IsEmpty || closed.Overlaps(ReadinessPlan.Read(task.OthersListen));
        var mismatch = closed.IsEmpty ? await FindIpv4OnlyAsync(services, task, table, stop) : new PortMismatch
        {
            Closed = ReadinessPlan.Names(closed),
            Open = ReadinessPlan.Names(ReadinessPlan.StablePorts(open).Union(published.Intersect(open))),
            LocalOnly = ReadinessPlan.Names(localOnly),
            IsTotal = closed.Count == published.Count && (isMistaken || ReadinessPlan.RefusesAll(published, task.RoutePorts, open)),
            IsOnFormerTarget = ReadinessPlan.ChangedTargets(task.Task, table).Any(c => closed.Contains(c.Own) && open.Contains(c.Former)),
        };
        return new(mismatch, isAsked || task.Task.Slot <= ReportingSlots ? ReadinessPlan.Reported(open) : []);
    }

    /// <summary>
    /// Returns the mismatch of a program that listens on a wrong port, if an earlier task of its service listened on one of the routing
    /// mesh or of a route. Such a task must not get traffic: it would refuse every client, and an update would stop the tasks that do not.
    /// </summary>
    /// <remarks>A program whose open ports the earlier task had too has not moved: it may be a standby.</remarks>
    internal static async Task<PortMismatch?> FindRegressionAsync(TaskRunnerServices services, TaskAssignment task, CancellationToken stop)
    {
        var earlier = ReadinessPlan.Read(task.OthersListen);
        var targets = services.Targets.For(task.Task.ServiceId)
            .Concat((task.RoutePorts?.Named ?? []).Select(p => (Protocol: "tcp", Port: p)));
        var wasReached = targets.Any(p => earlier.Contains(new(NetworkTables.From(p.Protocol), p.Port)))
            || (task.RoutePorts is { HasUnnamed: true } && !earlier.IsEmpty);
        return wasReached && await ScanAsync(services, task, stop) is { Mismatch: { IsWrongPort: true } mismatch }
            && (mismatch.LocalOnly.Count > 0 || mismatch.Open.Except(task.OthersListen, StringComparer.Ordinal).Any())
            ? mismatch
            : null;
    }

    /// <summary>
    /// Reports each change of the mismatch, and of the open ports if a route names none. While all ports are open, it scans only when the
    /// service's ports or routes change: one that is added later replaces no task.
    /// </summary>
    /// <param name="current">Returns the task's newest assignment.</param>
    /// <param name="reported">The mismatch that was last reported.</param>
    internal static async Task WatchAsync(
        TaskRunnerServices services, Func<TaskAssignment> current, PortMismatch? reported, Func<PortScan, Task> report,
        CancellationToken stop)
    {
        var (service, began, known) = (current().Task.ServiceId, services.Time.GetTimestamp(), new PortScan(reported, []));
        while (true)
        {
            var (task, targets) = (current(), services.Targets.For(service));
            var isAsked = task.RoutePorts is { HasUnnamed: true } && ReadinessPlan.HasClients(task.Task);
            var found = await ScanAsync(services, task, stop);
            found = isAsked ? found : found with { Listens = [] };
            if ((found.Mismatch != known.Mismatch || !found.Listens.SequenceEqual(known.Listens)) && services.Endpoints() is not null)
            {
                await report(known = found);
                began = services.Time.GetTimestamp();
            }

            var unchanged = services.Time.GetElapsedTime(began);
            TimeSpan? delay = known.Mismatch is null
                && !(isAsked && ReadinessPlan.LacksRoutePort(task.RoutePorts, ReadinessPlan.Read(known.Listens)))
                ? null
                : TimeSpan.FromTicks(Math.Clamp(unchanged.Ticks / 8, MinScanDelay.Ticks, MaxScanDelay.Ticks));
            await services.Targets.WaitForChangeAsync(
                () => !services.Targets.For(service).SequenceEqual(targets) || current().RoutePorts != task.RoutePorts,
                delay, services.Time, stop);
        }
    }

    /// <summary>A route that names no port means the one that the program opens, so it is the one on localhost.</summary>
    private static async Task<PortMismatch?> FindLocalOnlyAsync(TaskRunnerServices services, TaskAssignment task, CancellationToken stop)
    {
        var local = ReadinessPlan.StablePorts(await services.Executor.ReadLocalOnlyPortsAsync(task, stop));
        var names = ReadinessPlan.Names(local.Where(port => port.Protocol == Runtime.Network.PortProtocol.Tcp));
        return names.Count == 0 ? null : new() { Closed = names, LocalOnly = names, IsTotal = true };
    }

    /// <summary>A published port takes IPv6 clients to a task with both families, also if its program listens on 0.0.0.0.</summary>
    private static async Task<PortMismatch?> FindIpv4OnlyAsync(
        TaskRunnerServices services, TaskAssignment task, EndpointTable table, CancellationToken stop)
    {
        var addresses = task.Task.NetworksAttachments.SelectMany(attachment => attachment.Addresses);
        if (addresses.DistinctBy(address => address.Contains(':', StringComparison.Ordinal)).Count() < 2)
            return null;
        var published = ReadinessPlan.Published(task.Task, table);
        var names = ReadinessPlan.Names(published.Intersect(await services.Executor.ReadLocalOnlyPortsAsync(task, stop)));

        // These names equal no port's, so the ports still count as open.
        return names.Count == 0
            ? null
            : new() { Open = ReadinessPlan.Names(published), Closed = [.. names.Select(name => $"{name} over IPv6 (listen on [::])")] };
    }
}
