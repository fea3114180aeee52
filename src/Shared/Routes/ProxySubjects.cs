using Orchestrator.Shared.Model;

namespace Orchestrator.Shared.Routes;

/// <summary>The subjects of the condition <see cref="ConditionTypes.ProxyFailing"/>.</summary>
public static class ProxySubjects
{
    /// <summary>The proxy does not run.</summary>
    public const string Process = "process";

    /// <summary>It runs, and cannot serve a part of its table.</summary>
    public const string Routes = "routes";

    /// <summary>It runs the program of an earlier daemon, or a library that has been replaced.</summary>
    public const string Upgrade = "upgrade";

    /// <summary>The end of the subject for a closed port that only TCP routes use. The proxy still serves all other routes.</summary>
    public const string TcpRoutePort = "/tls";

    /// <summary>The subject for a port that the proxy cannot open: <c>443/tcp</c>, or <c>8883/tls</c>.</summary>
    public static string ForPort(ProxyConfig config, int port) =>
        FormattableString.Invariant($"{port}{(config.ListPorts().Contains(port) ? "/tcp" : TcpRoutePort)}");
}
