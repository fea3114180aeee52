using Orchestrator.Cli.Compose.Merging;
using Orchestrator.Cli.Compose.Syntax;
using Orchestrator.Cli.Compose.Values;
using Orchestrator.Shared.Compose;
using Orchestrator.Shared.Model;
using Orchestrator.Shared.Networking;
using Orchestrator.Shared.Routes;
using Orchestrator.Shared.Routes.Traefik;

namespace Orchestrator.Cli.Compose.Parsing;

/// <summary>
/// Refuses a published port that leads to the port of a protected route, because its clients would pass no login and no list of addresses.
/// It reads the file's own entries: the spec does not show whether a port on all addresses was written with both wildcards.
/// </summary>
internal static class ProtectedPortChecks
{
    /// <summary>Of several ports on which a program listens, a route without a port takes the first of these.</summary>
    private static readonly int[] DefaultPorts = [80, 8080];

    /// <summary>FTP, SSH, DNS and mail, which a program often serves beside its web pages.</summary>
    private static readonly int[] OtherProtocols = [21, 22, 25, 53, 110, 143, 465, 587, 993, 995];

    internal static void Check(ComposeFile file, ProblemList problems)
    {
        var middlewares = file.Services.Select(ToSpec).SelectMany(TraefikLabels.MiddlewaresOf)
            .ToLookup(section => section.Name, StringComparer.Ordinal);
        foreach (var service in file.Services.Where(service => service.Ports.Count > 0))
        {
            var routes = RouteLabels.Effective(ToSpec(service), new() { TraefikLabels = true }, name => middlewares[name]).Routes;
            foreach (var (at, port) in ListUnmeant(file, service).Where(entry => !problems.Has(entry.At)))
            {
                if (routes.FirstOrDefault(route => IsProtected(route) && MayLeadTo(route, port, service)) is { } bypassed)
                    problems.Add(at, $"services.{service.Name}.ports: {Describe(port, bypassed)}");
            }
        }
    }

    private static ServiceSpec ToSpec(ComposeService service) => new()
    {
        Name = service.Name, Labels = service.ServiceLabels, TaskTemplate = new() { ContainerSpec = new() { Labels = service.Labels } },
        Orch = new() { Routes = [.. service.Routes.Select(route => route.Route)] },
    };

    private static bool IsProtected(HttpRoute route) =>
        route.Redirect is null && (route.BasicAuth is not null || route.ForwardAuth is not null || route.Allow.Count > 0);

    /// <summary>The port of a route that names none is known only when the program runs.</summary>
    private static bool MayLeadTo(HttpRoute route, PortConfig port, ComposeService service)
    {
        var targets = service.Ports.Where(one => one.Protocol == "tcp").Select(one => one.TargetPort).ToList();
        var guessed = DefaultPorts.Where(targets.Contains).DefaultIfEmpty(port.TargetPort).Take(1).Except(OtherProtocols);
        return port.Protocol == "tcp" && (route.Port is { } routed ? port.TargetPort == routed : guessed.Contains(port.TargetPort));
    }

    /// <summary>The published ports for which the file names neither an address nor clients.</summary>
    private static IEnumerable<(SourceLocation At, PortConfig Port)> ListUnmeant(ComposeFile file, ComposeService service)
    {
        var body = (file.Source.Find("services")?.Value as MappingNode)?.Find(service.Name)?.Value as MappingNode;
        return
            from entry in (body?.Find("ports")?.Value as SequenceNode)?.Items ?? []
            let text = ToShortForm(entry)
            where !HasAddress(text)
            let parsed = PortSpecs.Parse(text)
            from port in parsed.Error is null ? parsed.Value : []
            where !service.Ports.Any(own => IsSame(own, port) && AllowedClients.IsStated(own))
            select (entry.At, port);

        static bool IsSame(PortConfig a, PortConfig b) =>
            (a.PublishedPort, a.TargetPort, a.Protocol) == (b.PublishedPort, b.TargetPort, b.Protocol);
    }

    private static string ToShortForm(ComposeNode entry) => entry switch
    {
        MappingNode map => $"{ComposeMerge.Text(map, "host_ip")}:{ComposeMerge.Text(map, "published")}:{ComposeMerge.Text(map, "target")}"
            + $"/{ComposeMerge.Text(map, "protocol") ?? "tcp"}",
        _ => (entry as ScalarNode)?.Text ?? "",
    };

    /// <summary>The address is all that precedes the two ports.</summary>
    private static bool HasAddress(string text) => text.Split(':') is [.. var address, _, _] && address.Any(part => part.Length > 0);

    private static string Describe(PortConfig port, HttpRoute route)
    {
        var ports = FormattableString.Invariant($"{(port.PublishedPort == 0 ? "" : port.PublishedPort)}:{port.TargetPort}");
        return $"clients of the published port {ports.TrimStart(':')} would bypass the protection of the route {route.Host}{route.Path}. "
            + "Remove the port, with \"ports: !reset []\" in an override file, give it \"x-orch.allow\", or write its address: "
            + $"127.0.0.1:{ports} for the nodes only, or 0.0.0.0:{ports} for all IPv4 clients"
            + (route.Port is null ? ". If the route leads to another port, give it 'port'" : "");
    }
}
