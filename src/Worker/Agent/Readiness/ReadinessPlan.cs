using System.Collections.Immutable;
using System.Globalization;
using Orchestrator.Runtime.Network;
using Orchestrator.Shared.Model;
using Orchestrator.Shared.Model.Formats;
using Orchestrator.Shared.Protocol;
using Orchestrator.Worker.Agent.Execution;
using Orchestrator.Worker.Network;

namespace Orchestrator.Worker.Agent.Readiness;

/// <summary>
/// Decides on which ports a task's program must listen before the task gets traffic: earlier connections would be refused.
/// </summary>
internal static class ReadinessPlan
{
    /// <summary>
    /// From here on the kernel chooses ports itself (<c>ip_local_port_range</c>), so another task of the service gets a different one.
    /// </summary>
    private const int FirstEphemeralPort = 32768;

    private const int MaxReported = 32;
    private const int MaxListed = 16;

    private static readonly TimeSpan FirstScanDelay = TimeSpan.FromMilliseconds(50);
    private static readonly TimeSpan MinPollInterval = TimeSpan.FromMilliseconds(1);
    private static readonly TimeSpan MaxPollInterval = TimeSpan.FromMilliseconds(250);

    /// <summary>
    /// Whether the task gets traffic by the cluster's rules. Jobs serve no clients, and a task on its host's network is reached without the
    /// rules.
    /// </summary>
    internal static bool HasClients(ServiceTask task) =>
        task.JobIteration is null && !task.NetworksAttachments.Any(a => a.Network?.Name is "host" or "none");

    /// <summary>The target ports of everything that the service publishes, and those that its routes name, as this task has them.</summary>
    internal static ImmutableHashSet<ContainerPort> Published(ServiceTask task, EndpointTable table, RoutePorts? routes = null) =>
    [
        .. table.Ports.Where(p => p.ServiceId == task.ServiceId && p.AppliesTo(task.SpecVersion)).Select(Target)
            .Concat(task.HostPorts.Select(p => new ContainerPort(NetworkTables.From(p.Protocol), p.TargetPort)))
            .Where(p => p.Protocol != PortProtocol.Sctp), // the kernel does not list the sockets that listen there
        .. (routes?.Named ?? []).Select(port => new ContainerPort(PortProtocol.Tcp, port)),
    ];

    /// <summary>The task's target ports that an update is changing, each with one that older tasks have for the same port.</summary>
    internal static ImmutableArray<(ContainerPort Former, ContainerPort Own)> ChangedTargets(ServiceTask task, EndpointTable? table) =>
    [
        .. (table?.Ports ?? []).Where(p => p.SinceVersion is not null && p.ServiceId == task.ServiceId && p.AppliesTo(task.SpecVersion))
            .Join(
                (table?.Ports ?? []).Where(p => p.ServiceId == task.ServiceId && p.UntilVersion <= task.SpecVersion?.Index), Key, Key,
                (own, former) => (Former: Target(former), Own: Target(own)))
            .Where(change => change.Former != change.Own),
    ];

    /// <summary>
    /// Whether only the service's other tasks can show which ports the program will open: clients reach it by its service's name alone, the
    /// service publishes several ports, or a route names no port.
    /// </summary>
    /// <param name="table">Null: no manager has sent it yet.</param>
    internal static bool NeedsSiblingPorts(ServiceTask task, EndpointTable? table, RoutePorts? routes) =>
        HasClients(task) && (table is null || routes is { HasUnnamed: true } || Published(task, table, routes).Count switch
        {
            0 => task.Spec.Networks.Count > 0,
            1 => false,
            _ => true,
        });

    /// <summary>
    /// The ports that the task still waits for. Once one published port is open, the others count only if the service's other tasks have
    /// opened them: many a service publishes a port that its program never opens.
    /// </summary>
    /// <param name="siblings">The ports on which the service's other tasks listen.</param>
    internal static ImmutableHashSet<ContainerPort> Missing(
        ImmutableHashSet<ContainerPort> published, ImmutableHashSet<ContainerPort> siblings, ImmutableHashSet<ContainerPort> open) =>
        (published.IsEmpty ? siblings : published.Overlaps(open) ? published.Intersect(siblings) : published).Except(open);

    /// <summary>Whether a route leads to the port that the program opens, and the program has opened none yet.</summary>
    internal static bool LacksRoutePort(RoutePorts? routes, ImmutableHashSet<ContainerPort> open) =>
        routes is { HasUnnamed: true } && !StablePorts(open).Any(port => port.Protocol == PortProtocol.Tcp);

    /// <summary>The number of open ports that clients may use.</summary>
    internal static int CountOpen(ImmutableHashSet<ContainerPort> published, ImmutableHashSet<ContainerPort> open) =>
        (published.IsEmpty ? StablePorts(open) : published.Intersect(open)).Count;

    /// <summary>Whether a program that has opened a port may still open another one. A new version may have dropped it.</summary>
    /// <param name="lastOpened">The value of <paramref name="waited"/> when it last opened one; null: none is open.</param>
    internal static bool MayOpenMore(TimeSpan waited, TimeSpan? lastOpened, AgentOptions options) =>
        lastOpened is not { } opened || waited - opened < options.IdleListenTimeout;

    /// <summary>The ports as a task's status has them: in order, and not so many that they would fill the log.</summary>
    internal static IReadOnlyList<string> Reported(ImmutableHashSet<ContainerPort> listened) => Names(StablePorts(listened), MaxReported);

    /// <summary>Parses the ports that another node has reported. Invalid entries are skipped.</summary>
    internal static ImmutableHashSet<ContainerPort> Read(IReadOnlyList<string> reported) =>
    [
        .. reported.Select(text => text.Split('/') is [var number, var protocol and ("tcp" or "udp")]
                && ushort.TryParse(number, NumberStyles.None, CultureInfo.InvariantCulture, out var port)
            ? new ContainerPort(NetworkTables.From(protocol), port)
            : (ContainerPort?)null).OfType<ContainerPort>(),
    ];

    /// <summary>Returns the time until the next scan of a running task's ports, or null when scanning is over.</summary>
    /// <remarks>Programs open their ports when they start.</remarks>
    internal static TimeSpan? NextScanDelay(TimeSpan waited, AgentOptions options) =>
        waited >= options.BusyListenTimeout ? null : FirstScanDelay + (waited / 2);

    /// <summary>The ports of another task of the service on which this one will listen, too.</summary>
    internal static ImmutableHashSet<ContainerPort> StablePorts(ImmutableHashSet<ContainerPort> listened) =>
        [.. listened.Where(p => p.Port < FirstEphemeralPort)];

    /// <summary>The time until the next check: short compared with the time that the program has taken so far.</summary>
    internal static TimeSpan PollInterval(TimeSpan waited) =>
        TimeSpan.FromTicks(Math.Clamp(waited.Ticks / 8, MinPollInterval.Ticks, MaxPollInterval.Ticks));

    /// <summary>
    /// Whether the program may still begin to listen. A program that uses no CPU and does not listen yet will hardly begin.
    /// </summary>
    /// <param name="waited">The time since the task was started.</param>
    /// <param name="lastBusy">The value of <paramref name="waited"/> when the program was last seen using CPU.</param>
    internal static bool MayStillListen(TimeSpan waited, TimeSpan lastBusy, AgentOptions options) =>
        waited < options.IdleListenTimeout || (waited < options.BusyListenTimeout && waited - lastBusy < IdleThreshold(options));

    /// <summary>Whether every client of the task would be refused.</summary>
    internal static bool RefusesAll(ImmutableHashSet<ContainerPort> published, RoutePorts? routes, ImmutableHashSet<ContainerPort> open)
    {
        var takesAnyPort = published.IsEmpty || routes is { HasUnnamed: true };
        return !published.Overlaps(open) && !(takesAnyPort && StablePorts(open).Any(port => port.Protocol == PortProtocol.Tcp));
    }

    /// <summary>The text for a task that replaces one that listened, while it still has time.</summary>
    internal static string HoldMessage(IReadOnlyCollection<ContainerPort> missing, AgentOptions options) =>
        $"waiting up to {GoDuration.Format(options.MustListenTimeout)} for a program to listen on "
        + $"{(missing.Count == 0 ? "a port" : $"port {List(missing)}")}, as the previous task did";

    internal static string OverdueMessage(IReadOnlyCollection<ContainerPort> missing, TimeSpan waited) =>
        $"the program has not listened on {(missing.Count == 0 ? "any port" : $"port {List(missing)}")} in "
        + $"{GoDuration.Format(TimeSpan.FromSeconds(Math.Floor(waited.TotalSeconds)))}, although the previous task listened";

    /// <summary>The time without CPU use after which a program counts as idle.</summary>
    internal static TimeSpan IdleThreshold(AgentOptions options) => options.IdleListenTimeout / 2;

    /// <summary>The text that <c>service ps</c> shows for a waiting task.</summary>
    internal static string WaitMessage(IReadOnlyCollection<ContainerPort> missing) =>
        $"waiting for a program to listen on {(missing.Count == 0 ? "a port for its route" : $"port {List(missing)}")}";

    /// <summary>Shortened: a service can publish a range of thousands of ports, and every manager stores the text.</summary>
    internal static string List(IReadOnlyCollection<ContainerPort> ports) =>
        string.Join(", ", Names(ports, MaxListed))
        + (ports.Count > MaxListed ? string.Create(CultureInfo.InvariantCulture, $" and {ports.Count - MaxListed} more") : "");

    /// <summary>The lowest ports, in order.</summary>
    internal static IReadOnlyList<string> Names(IEnumerable<ContainerPort> ports, int limit = MaxListed) =>
        [.. ports.OrderBy(p => p.Port).ThenBy(p => p.Protocol).Take(limit).Select(p => p.ToString())];

    private static (int, string, string?) Key(PublishedEndpoint port) => (port.PublishedPort, port.Protocol, port.HostIp);

    private static ContainerPort Target(PublishedEndpoint port) => new(NetworkTables.From(port.Protocol), port.TargetPort);
}
