using System.Net;
using Orchestrator.Shared.Model.Engine;

namespace Orchestrator.Worker.Containers.Plan;

/// <summary>The operator's settings for containers that do not have their own.</summary>
public sealed record ContainerDefaults
{
    public IReadOnlyList<string> Dns { get; init; } = [];
    public IReadOnlyList<string> DnsOptions { get; init; } = [];
    public IReadOnlyList<string> DnsSearch { get; init; } = [];

    /// <summary>Whether containers get an init process.</summary>
    public bool Init { get; init; }

    /// <summary>Whether set-uid programs and file capabilities give no privileges.</summary>
    public bool NoNewPrivileges { get; init; }

    /// <summary>Whether a step of a build may be privileged, if the build asks for it.</summary>
    public bool AllowsInsecureBuilds { get; init; } = true;

    /// <summary>Whether a step of a build may use the host's network, if the build asks for it.</summary>
    public bool AllowsHostNetworkBuilds { get; init; } = true;

    /// <summary>The host's address for published ports if neither they nor their network name one; null: every address.</summary>
    public IPAddress? HostAddress { get; init; }

    internal HostConfig Fill(HostConfig host) => host with
    {
        Dns = host.Dns.Count > 0 ? host.Dns : Dns,
        DnsOptions = host.DnsOptions.Count > 0 ? host.DnsOptions : DnsOptions,
        DnsSearch = host.DnsSearch.Count > 0 ? host.DnsSearch : DnsSearch,
        PidsLimit = host.PidsLimit > 0 ? host.PidsLimit : null, // stock clients send 0 for no limit
        Init = host.Init ?? (Init ? true : null),
        SecurityOpt = NoNewPrivileges && !host.SecurityOpt.Any(ContainerSecurityPlan.IsAboutPrivileges)
            ? [.. host.SecurityOpt, ContainerSecurityPlan.NoNew]
            : host.SecurityOpt,
    };
}
