using System.Text.RegularExpressions;
using Orchestrator.Shared.Model;
using Orchestrator.Shared.Model.Formats;
using Orchestrator.Shared.Settings;

namespace Orchestrator.Shared.Routes;

/// <summary>
/// Finds the services behind a proxy that polls the API for their tasks' addresses, and the time that the proxy needs to notice a stop.
/// </summary>
/// <remarks>
/// The labels of a service decide. The proxy's calls cannot: Traefik lists the tasks of all services, also of those that it ignores.
/// </remarks>
public sealed partial class PollingProxies
{
    private static readonly TimeSpan TraefikInterval = TimeSpan.FromSeconds(15);
    private static readonly TimeSpan CaddyInterval = TimeSpan.FromSeconds(30);

    /// <summary>For the poll itself, and for the 2 s that Traefik leaves between two configurations.</summary>
    private static readonly TimeSpan Margin = TimeSpan.FromSeconds(5);

    private static readonly string[] UsesVirtualAddress =
        ["traefik.swarm.lbswarm", "traefik.docker.lbswarm", "traefik.backend.loadbalancer.swarm"];

    /// <summary>The services with a delay. Null: it follows Traefik's interval.</summary>
    private readonly Dictionary<ServiceId, TimeSpan?> delays = [];

    /// <summary>The services that run Traefik with an interval of their own.</summary>
    private readonly Dictionary<ServiceId, TimeSpan> intervals = [];

    /// <param name="spec">Null if the service was removed.</param>
    public void Set(ServiceId id, ServiceSpec? spec)
    {
        delays.Remove(id);
        intervals.Remove(id);
        if (spec is null)
            return;
        if (DeregistrationDelay.Read(spec) is { } stated)
            delays[id] = stated;
        else if (IsBehindCaddy(spec.Labels))
            delays[id] = CaddyInterval + Margin;
        else if (IsBehindTraefik(spec.Labels))
            delays[id] = null;
        if (spec.TaskTemplate.ContainerSpec is { } container && ReadInterval(container) is { } interval)
            intervals[id] = interval < DeregistrationDelay.Max - Margin ? interval : DeregistrationDelay.Max - Margin;
    }

    /// <summary>A shorter interval than the default does not count: another Traefik may run outside the cluster's services.</summary>
    /// <param name="config">If the cluster's own proxies read Traefik's labels, these labels are no sign of a Traefik.</param>
    public TimeSpan DelayFor(ServiceId id, ProxyConfig? config = null) => !delays.TryGetValue(id, out var delay) ? TimeSpan.Zero
        : delay ?? (config is { TraefikLabels: true } ? TimeSpan.Zero : intervals.Values.Append(TraefikInterval).Max() + Margin);

    /// <summary>Traefik cannot route to a service without a label: it needs at least the port.</summary>
    private static bool IsBehindTraefik(IReadOnlyDictionary<string, string> labels)
    {
        var own = labels.Where(label => label.Key.StartsWith("traefik.", StringComparison.OrdinalIgnoreCase)).ToList();
        return own.Count > 0 && !own.Exists(label => IsTrue(label.Value)
            ? UsesVirtualAddress.Contains(label.Key, StringComparer.OrdinalIgnoreCase)
            : label.Key.Equals("traefik.enable", StringComparison.OrdinalIgnoreCase));

        static bool IsTrue(string value) => value is "1" or "t" or "T" or "true" or "True" or "TRUE";
    }

    /// <summary>caddy-docker-proxy puts the tasks' addresses where a label has the template function <c>upstreams</c>.</summary>
    private static bool IsBehindCaddy(IReadOnlyDictionary<string, string> labels) => labels.Any(
        label => label.Key.StartsWith("caddy", StringComparison.Ordinal) && label.Value.Contains("upstreams", StringComparison.Ordinal));

    /// <summary>Traefik takes a duration, or a number of seconds.</summary>
    private static TimeSpan? ReadInterval(ContainerSpec spec) =>
        IntervalSetting.Match(string.Join(' ', spec.Command.Concat(spec.Args).Concat(spec.Env))) is { Success: true } set
            ? GoDuration.Parse(set.Groups["time"].ValueSpan) ?? GoDuration.Parse(set.Groups["time"].Value + "s")
            : null;

    /// <summary>The flag or the variable of Traefik 3, and of Traefik 2.</summary>
    [GeneratedRegex("providers[._](?:swarm[._]|docker[._]swarmmode)refreshseconds[= ](?<time>[0-9a-z.]+)",
        RegexOptions.IgnoreCase | RegexOptions.CultureInvariant | RegexOptions.ExplicitCapture)]
    private static partial Regex IntervalSetting { get; }
}
