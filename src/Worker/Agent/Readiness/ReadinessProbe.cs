using System.Collections.Immutable;
using System.Runtime.CompilerServices;
using Orchestrator.Shared.Model;
using Orchestrator.Shared.Protocol;
using Orchestrator.Worker.Agent.Execution;
using Orchestrator.Worker.Agent.Tasks;
using Orchestrator.Worker.Network;

namespace Orchestrator.Worker.Agent.Readiness;

/// <summary>A change of a task's readiness.</summary>
/// <param name="WaitReason">The reason why the task waits; null: it can get traffic.</param>
/// <param name="Ports">The ports to report to the managers; empty: none, or no change.</param>
internal sealed record ReadinessUpdate(string? WaitReason, IReadOnlyList<string> Ports)
{
    /// <summary>Set if the task waits without a time limit, because its program listens on a wrong port.</summary>
    public PortMismatch? Mismatch { get; init; }

    /// <summary>The task waits on, but its update has failed.</summary>
    public bool IsOverdue { get; init; }
}

/// <summary>Checks a started task until its program listens on the ports that clients will use.</summary>
/// <param name="task">A task with a started container and no health check.</param>
/// <param name="expectedPorts">The ports on which the service's other tasks listen, if they matter.</param>
/// <param name="before">How long an earlier daemon has already waited.</param>
internal sealed class ReadinessProbe(
    TaskRunnerServices services, TaskAssignment task, ImmutableHashSet<ContainerPort> expectedPorts, TimeSpan before)
{
    /// <summary>The time between two looks at a task that is held back on a wrong port.</summary>
    internal static readonly TimeSpan WrongPortInterval = TimeSpan.FromMilliseconds(500);

    /// <summary>A shorter wait is not reported: the managers would store two states of the task where one is enough.</summary>
    private static readonly TimeSpan ReportDelay = TimeSpan.FromSeconds(1);

    private readonly long began = services.Time.GetTimestamp();
    private TimeSpan cpuTime;
    private TimeSpan lastBusy;
    private TimeSpan? lastOpened;
    private int openCount;
    private ReadinessUpdate? overdue;
    private (IReadOnlyList<PublishedEndpoint>? From, ImmutableHashSet<ContainerPort>? Ports) known;

    private TimeSpan Waited => before + services.Time.GetElapsedTime(began);

    /// <summary>Null when there is nothing to wait for.</summary>
    internal static async Task<ReadinessProbe?> BeginAsync(
        TaskRunnerServices services, TaskAssignment task, DateTimeOffset started, CancellationToken stop)
    {
        if (!ReadinessPlan.HasClients(task.Task))
            return null;
        var expectedPorts = ReadinessPlan.NeedsSiblingPorts(task.Task, services.Endpoints(), task.RoutePorts)
            ? await ExpectedPortsAsync(services, task, stop)
            : [];
        // The program is expected to follow a target port that the other tasks have open.
        expectedPorts = expectedPorts.Union(
            ReadinessPlan.ChangedTargets(task.Task, services.Endpoints()).Where(c => expectedPorts.Contains(c.Former)).Select(c => c.Own));
        var age = services.Time.GetUtcNow() - started;
        var watch = new ReadinessProbe(services, task, expectedPorts, age > TimeSpan.Zero ? age : TimeSpan.Zero);
        var hasNoTarget = watch.Published() is { IsEmpty: true } && task.RoutePorts is null;
        return hasNoTarget && expectedPorts.IsEmpty && !task.MustListen ? null : watch;
    }

    /// <summary>The ports observed on this host come first: they are newer than any report.</summary>
    private static async Task<ImmutableHashSet<ContainerPort>> ExpectedPortsAsync(
        TaskRunnerServices services, TaskAssignment task, CancellationToken stop) =>
        ReadinessPlan.StablePorts(await services.Executor.ReadSiblingPortsAsync(task, stop)) is { IsEmpty: false } here
            ? here
            : ReadinessPlan.Read(task.OthersListen);

    /// <summary>
    /// Yields what the task waits for if that takes long, and last that it can get traffic. Ends without that if the container has ended.
    /// </summary>
    internal async IAsyncEnumerable<ReadinessUpdate> WatchAsync([EnumeratorCancellation] CancellationToken stop)
    {
        string? reported = null;
        while (await services.Executor.ReadListeningPortsAsync(task, stop) is { } listened)
        {
            var published = Published();
            var missing = published is null ? null : ReadinessPlan.Missing(published, expectedPorts, listened);
            if (published is not null && ReadinessPlan.CountOpen(published, listened) is var count && count > openCount)
                (openCount, lastOpened) = (count, Waited);
            var isHeld = task.MustListen && ReadinessPlan.RefusesAll(published ?? [], task.RoutePorts, listened);
            if ((missing is not { IsEmpty: true } || ReadinessPlan.LacksRoutePort(task.RoutePorts, listened))
                && ReadinessPlan.MayOpenMore(Waited, lastOpened, services.Options) && await MayStillListenAsync(stop))
            {
                if (missing is not null && Waited >= ReportDelay && Describe(missing) is var waits && waits != reported)
                    yield return new(reported = waits, []);
                await Task.Delay(ReadinessPlan.PollInterval(Waited), services.Time, stop);
                continue;
            }

            if (missing is { IsEmpty: false } && await PortMonitor.FindRegressionAsync(services, task, stop) is { } mismatch)
            {
                yield return new(mismatch.Describe(), []) { Mismatch = mismatch };
                await Task.Delay(WrongPortInterval, services.Time, stop);
                continue;
            }

            if (isHeld)
            {
                yield return Hold(missing ?? []);
                await Task.Delay(WrongPortInterval, services.Time, stop);
                continue;
            }

            if (missing is { IsEmpty: false })
                services.Log.NotListening(task.Task.Id, TaskContainerPlan.NameOf(task.Task), ReadinessPlan.List(missing), Waited);
            yield return new(null, expectedPorts.IsEmpty ? [] : ReadinessPlan.Reported(listened));
            yield break;

            string Describe(ImmutableHashSet<ContainerPort> ports) =>
                isHeld ? ReadinessPlan.HoldMessage(ports, services.Options) : ReadinessPlan.WaitMessage(ports);
        }
    }

    /// <summary>An overdue task keeps its text, so that the managers store it once.</summary>
    private ReadinessUpdate Hold(ImmutableHashSet<ContainerPort> missing)
    {
        if (Waited >= services.Options.MustListenTimeout)
            overdue ??= new(ReadinessPlan.OverdueMessage(missing, Waited), []) { IsOverdue = true };
        return overdue ?? new(ReadinessPlan.HoldMessage(missing, services.Options), []);
    }

    private async Task<bool> MayStillListenAsync(CancellationToken stop)
    {
        if (Waited >= services.Options.IdleListenTimeout - ReadinessPlan.IdleThreshold(services.Options)
            && await services.Executor.ReadCpuTimeAsync(task, stop) is var now && now > cpuTime)
            (cpuTime, lastBusy) = (now, Waited);
        return overdue is null && ReadinessPlan.MayStillListen(Waited, lastBusy, services.Options);
    }

    /// <summary>Read at every check, because the service's ports may change during the wait. Null: no manager has sent them yet.</summary>
    private ImmutableHashSet<ContainerPort>? Published()
    {
        // The first checks are a millisecond apart, and the table has the ports of all services.
        if (services.Endpoints() is { } table && !ReferenceEquals(table.Ports, known.From))
            known = (table.Ports, ReadinessPlan.Published(task.Task, table, task.RoutePorts));
        return known.Ports;
    }
}
