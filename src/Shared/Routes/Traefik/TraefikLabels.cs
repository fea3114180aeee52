using Orchestrator.Shared.Model;
using Orchestrator.Shared.Model.Formats;

namespace Orchestrator.Shared.Routes.Traefik;

/// <summary>The labels of one service for Traefik, sorted into routers, services and middlewares.</summary>
public sealed class TraefikLabels
{
    public const int MaxRouters = 100;
    public const int MaxTextLength = 256 << 10;

    /// <summary>The kinds of the sections below <c>traefik.tcp</c>.</summary>
    internal const string TcpRouters = "tcp.routers", TcpServices = "tcp.services", TcpMiddlewares = "tcp.middlewares";

    private const string Prefix = "traefik.";
    private const string Enable = Prefix + "enable";

    private readonly Dictionary<(string Kind, string Name), List<TraefikLabel>> sections = [];

    private TraefikLabels()
    {
    }

    internal TraefikProblems Problems { get; } = new();

    /// <summary>A label that Traefik would refuse. It may be a mistyped protection, so no route of the service is served.</summary>
    internal string? Malformed { get; private set; }

    /// <summary>Whether the service or its containers have a label for Traefik.</summary>
    public static bool AreUsedBy(ServiceSpec spec) => Has(spec.Labels) || Has(spec.TaskTemplate.ContainerSpec?.Labels);

    /// <summary>Whether the labels describe a router, or a frontend of version 1.</summary>
    public static bool HasRouters(ServiceSpec spec) =>
        AreUsedBy(spec) && Read(spec) is var read && read.Sections("routers").Concat(read.Sections(TcpRouters)).Any();

    /// <summary>The middlewares that the service defines, which the routers of other services may use.</summary>
    public static IReadOnlyList<TraefikSection> MiddlewaresOf(ServiceSpec spec) =>
        AreUsedBy(spec) ? [.. Read(spec).Sections("middlewares").Where(section => section.Name[0] != TraefikV1Labels.Mark)] : [];

    /// <summary>The label of each router's rule with each host name in it, served or not. A rule without one has <c>*</c>.</summary>
    /// <remarks>A TCP router without a host name never becomes a route, and is left out.</remarks>
    public static IEnumerable<KeyValuePair<string, string>> ListHosts(ServiceSpec spec)
    {
        if (!AreUsedBy(spec))
            return [];
        var read = Read(spec);
        return List("routers", rule => TraefikRule.Parse(rule, isExtended: true))
            .Concat(List(TcpRouters, TraefikRule.ParseTcp).Where(label => label.Value != HostNames.Any));

        IEnumerable<KeyValuePair<string, string>> List(string kind, Func<string, IReadOnlyList<RuleCondition>> parse) =>
            read.Sections(kind).Select(router => router.Find("rule")).OfType<TraefikLabel>()
                .SelectMany(rule => parse(rule.Value).Select(one => KeyValuePair.Create(rule.Key, one.Host)));
    }

    /// <summary>Traefik reads a service's labels in a swarm, and a container's on one host. Here both count, the service's first.</summary>
    internal static TraefikLabels Read(ServiceSpec spec)
    {
        var read = new TraefikLabels();
        var labels = Own(spec.Labels).Concat(Own(spec.TaskTemplate.ContainerSpec?.Labels))
            .DistinctBy(label => label.Key, StringComparer.OrdinalIgnoreCase).ToList();
        var enable = labels.Find(label => label.Key.Equals(Enable, StringComparison.OrdinalIgnoreCase));
        if (enable is { Flag: null })
            read.Problems.Add(enable.Key, $"the service has no routes: '{enable.Value}' is neither true nor false");
        else if (enable is { Flag: false })
            return read;
        else if (labels.Sum(label => (long)label.Key.Length + label.Value.Length) > MaxTextLength)
            read.Problems.Add(Prefix + "*", $"the service has no routes: these labels are longer than {MaxTextLength} characters");
        else
            read.Sort(labels.Where(label => label != enable));
        return read;
    }

    /// <param name="kind"><c>routers</c>, <c>services</c> or <c>middlewares</c>, or one of the kinds for TCP.</param>
    internal IEnumerable<TraefikSection> Sections(string kind) => sections.Where(section => section.Key.Kind == kind)
        .Select(section => new TraefikSection(section.Key.Name, section.Value)).OrderBy(section => section.Name, StringComparer.Ordinal);

    internal TraefikSection? Find(string kind, string name) =>
        sections.TryGetValue((kind, name), out var labels) ? new(name, labels) : null;

    internal void Add(string kind, string name, TraefikLabel label)
    {
        if (!sections.TryGetValue((kind, name), out var labels))
            sections[(kind, name)] = labels = [];
        labels.Add(label);
    }

    private static bool Has(IReadOnlyDictionary<string, string>? labels) => labels is { Count: > 0 } && labels.Keys.Any(IsLabel);

    private static bool IsLabel(string key) => key.StartsWith(Prefix, StringComparison.OrdinalIgnoreCase);

    private static IEnumerable<TraefikLabel> Own(IReadOnlyDictionary<string, string>? labels) => (labels ?? Empty.Map)
        .Where(label => IsLabel(label.Key)).OrderBy(label => label.Key, StringComparer.Ordinal)
        .Select(label => new TraefikLabel(label.Key, label.Key[Prefix.Length..], (label.Value ?? "").Trim()));

    private void Sort(IEnumerable<TraefikLabel> labels)
    {
        var older = new List<TraefikLabel>();
        foreach (var label in labels)
        {
            switch (label.Name.Split('.', 4))
            {
                case ["docker" or "swarm", "network" or "lbswarm"]:
                    break; // the proxy reaches every task without a shared network
                case ["tags" or "constraint-label"]:
                    break; // see TraefikExposure
                case ["http", ("routers" or "services" or "middlewares") and var kind, { Length: > 0 } name, _]
                    when name[0] != TraefikV1Labels.Mark:
                    Add(kind, name, new(label.Key, label.Option.Split('.', 4)[3], label.Value));
                    break;
                case ["tcp", ("routers" or "services" or "middlewares") and var kind, { Length: > 0 } name, _]:
                    Add($"tcp.{kind}", name, new(label.Key, label.Option.Split('.', 4)[3], label.Value));
                    break;
                case ["tcp", "routers" or "services" or "middlewares", ..]:
                    Problems.Ignore(label, "it lacks a name or an option");
                    break;
                case ["udp", "routers" or "services" or "middlewares", ..]:
                    Problems.Ignore(label, "the proxy forwards no UDP; publish the port instead");
                    break;
                case var _ when TraefikV1Labels.IsLabel(label):
                    older.Add(label);
                    break;
                case ["http" or "https", ..] or [_, "routers" or "middlewares", ..]:
                    Problems.Add(label.Key, "no route of the service is served: Traefik has no such label, and it may be a protection");
                    Malformed ??= label.Key;
                    break;
                case ["tls", ..]:
                    Problems.Ignore(label, "use the route's 'challenge', or --proxy-default-certificate");
                    break;
                default:
                    break; // Traefik ignores it too
            }
        }

        // A Traefik that reads routers ignores the labels of version 1.
        if (!Sections("routers").Any())
            TraefikV1Labels.Translate(older, this);
    }
}
