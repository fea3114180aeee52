using System.Globalization;
using Orchestrator.Shared.Model;
using Orchestrator.Shared.Model.Formats;
using Orchestrator.Shared.Settings;

namespace Orchestrator.Shared.Routes.Traefik;

/// <summary>One of Traefik's TCP routers, with its service and its middlewares.</summary>
internal sealed class TraefikTcpRouter
{
    private const string Publish = "publish the port under 'ports' instead";

    private readonly TraefikProblems problems;
    private readonly TraefikTls tls;
    private readonly List<RouteBlocker> blockers = [];

    /// <summary>The ports of its entry points; null is the proxy's HTTPS port. Empty if no route can stand for the router.</summary>
    private readonly List<int?> ports;

    private HttpRoute route = new() { Protocol = BackendProtocol.Tcp };

    /// <param name="serviceName">The name of the cluster's service that has the labels.</param>
    internal TraefikTcpRouter(TraefikSection router, TraefikLabel rule, TraefikLabels labels, TraefikSetup setup, string serviceName)
    {
        (problems, Rule, tls, Priority) = (labels.Problems, rule, new(setup), rule.Value.Length);
        ports = EndsTls(router) ? [.. ListPorts(router.Find("entrypoints"), setup).Distinct()] : [];
        if (ports.Count == 0)
            return;
        foreach (var label in router.Labels)
            Read(label, labels);
        if (tls.FindBlocker() is { } options)
            blockers.Add(new(options, TraefikTls.MayDemandCertificate));
        ReadService(router.Find("service"), labels, serviceName);
    }

    internal TraefikLabel Rule { get; }

    /// <inheritdoc cref="TraefikRouter.Priority"/>
    internal long Priority { get; private set; }

    /// <summary>A route for each server name and entry point. It reports why one is not served.</summary>
    internal IEnumerable<(HttpRoute Route, bool IsServed)> ListRoutes()
    {
        foreach (var condition in ports.Count == 0 ? [] : TraefikRule.ParseTcp(Rule.Value))
        {
            if (!HostNames.AllowsTls(condition.Host))
            {
                problems.Add(Rule.Key, $"not served: {condition.Unknown ?? $"a TCP route needs a host name in HostSNI; or {Publish}"}");
                continue;
            }

            var made = route with
            {
                Host = condition.Host, Allow = [.. route.Allow, .. condition.Clients], Challenge = tls.ChooseChallenge(condition.Host),
            };
            var causes = ListBlockers(condition, made).ToList();
            foreach (var (key, reason) in causes)
                problems.Add(key, $"the route is not served: {reason}");
            foreach (var port in ports)
                yield return (made with { Published = port }, causes.Count == 0);
        }
    }

    private IEnumerable<RouteBlocker> ListBlockers(RuleCondition condition, HttpRoute made)
    {
        if (condition.Unknown is { } reason)
            return [new(Rule.Key, reason), .. blockers];
        if (route.Allow.Count > 0 && condition.Clients.Count > 0)
            return [new(Rule.Key, TraefikRouter.TwoListsOfClients), .. blockers];
        return blockers.Count > 0 ? blockers : RouteValidation.Check(made).Select(problem => new RouteBlocker(Rule.Key, problem.Message));
    }

    /// <summary>Whether Traefik decrypts the router's connections. If it does not, this reports the reason.</summary>
    private bool EndsTls(TraefikSection router)
    {
        if (router.Find("tls.passthrough") is { Flag: not false } passthrough)
            problems.Add(passthrough.Key, $"not served: TLS always ends at the proxy; to end it in the task, {Publish}");
        else if (!TraefikTls.IsUsedBy(router))
            problems.Add(Rule.Key, $"not served: a TCP route needs TLS, whose server name chooses the service; for plain TCP, {Publish}");
        else
            return true;
        return false;
    }

    /// <summary>A router that names no entry point gets only the HTTPS port, because any other entry point may be private.</summary>
    private IEnumerable<int?> ListPorts(TraefikLabel? label, TraefikSetup setup)
    {
        if (label is not { Items: [_, ..] names })
        {
            var defaults = setup.DefaultEntryPoints().ToList();
            foreach (var name in defaults.Where(name => setup.SchemeOf(name) is null))
                problems.Add(Rule.Key, $"not served on the entry point {name}, which may be private: name it in the router's entrypoints");
            if (defaults.Count == 0 || defaults.Exists(name => setup.SchemeOf(name) == "https"))
                yield return null;
            yield break;
        }

        foreach (var name in names)
        {
            if (setup.SchemeOf(name) == "https")
                yield return null;
            else if (setup.SchemeOf(name) is not null)
                problems.Add(label.Key, $"not served on the entry point {name}: the proxy's HTTP port takes no TLS");
            else if (setup.PortOf(name) is { } port)
                yield return port;
            else
                problems.Add(label.Key, $"not served on the entry point {name}, which has no known port on all addresses: "
                    + $"run \"orch swarm update --traefik-option entrypoints.{name}.address=:PORT\"");
        }
    }

    private void Read(TraefikLabel label, TraefikLabels labels)
    {
        switch (label.Name)
        {
            case "middlewares":
                foreach (var name in label.Items.Select(TraefikMiddlewares.LocalName).Distinct(StringComparer.Ordinal))
                    ReadMiddleware(label, name, labels.Find(TraefikLabels.TcpMiddlewares, name));
                break;
            case "priority" when long.TryParse(label.Value, NumberStyles.AllowLeadingSign, CultureInfo.InvariantCulture, out var priority):
                Priority = priority == 0 ? Priority : priority;
                break;
            case "rule" or "rulesyntax" or "entrypoints" or "service" or "tls.passthrough":
            case var name when tls.TryRead(label, name):
                break;
            default:
                blockers.Add(new(label.Key, TraefikRouter.MayProtect));
                break;
        }
    }

    private void ReadMiddleware(TraefikLabel list, string name, TraefikSection? middleware)
    {
        if (middleware is null)
            blockers.Add(new(list.Key, $"the service's own labels do not define the TCP middleware {name}: define it there"));
        foreach (var label in middleware?.Labels ?? [])
        {
            if (label is { Name: "ipallowlist.sourcerange" or "ipwhitelist.sourcerange", Items: [_, ..] } && route.Allow.Count == 0)
                route = route with { Allow = label.Items };
            else if (label.Name == "inflightconn.amount")
                problems.Ignore(label);
            else
                blockers.Add(new(label.Key, TraefikRouter.MayProtect));
        }
    }

    private void ReadService(TraefikLabel? reference, TraefikLabels labels, string serviceName)
    {
        var services = labels.Sections(TraefikLabels.TcpServices).ToList();
        var name = reference is { Value.Length: > 0 } ? TraefikMiddlewares.LocalName(reference.Value) : null;
        var service = name is null ? (services is [var only] ? only : null) : services.Find(other => other.Name == name);
        foreach (var label in service?.Labels ?? [])
        {
            if (label.Name == "loadbalancer.server.port")
                route = route with { Port = SettingSyntax.ParseCount(label.Value) };
            else if (label.Name == "loadbalancer.terminationdelay")
                problems.Ignore(label);
            else if (label is not { Name: "loadbalancer.server.tls", Flag: false })
                blockers.Add(new(label.Key, $"a route sends only plain TCP to its own tasks, without a PROXY header: {Publish}"));
        }

        if (route.Port is null)
        {
            blockers.Add(new(reference?.Key ?? Rule.Key, services.Count > 1 && name is null
                ? "the labels define several TCP services, and the router names none"
                : $"it needs the tasks' port in traefik.tcp.services.{service?.Name ?? name ?? serviceName}.loadbalancer.server.port"));
        }
    }
}
