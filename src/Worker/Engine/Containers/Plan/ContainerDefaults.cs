using System.Net;
using Orchestrator.Shared.Model;
using Orchestrator.Shared.Model.Engine;

namespace Orchestrator.Worker.Engine.Containers.Plan;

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

    /// <summary>The addresses that <c>host-gateway</c> stands for; empty: the gateways of the container's network.</summary>
    public IReadOnlyList<string> HostGateways { get; init; } = [];

    /// <summary><c>private</c> or <c>host</c>; null: private.</summary>
    public string? CgroupnsMode { get; init; }

    /// <summary>The grace period of a stop in seconds; null: ten.</summary>
    public int? StopTimeout { get; init; }

    /// <summary>The text of a seccomp profile, or <c>unconfined</c>; null: the built-in profile.</summary>
    public string? Seccomp { get; init; }

    /// <summary>Finds the problems of a value for <see cref="Seccomp"/>.</summary>
    public static IEnumerable<string> CheckSeccomp(string profile)
    {
        var problems = new List<Problem>();
        ContainerSecurityPlan.Build(new ContainerDefaults { Seccomp = profile }.ForStart(new()), problems);
        return problems.Select(problem => problem.Message);
    }

    /// <summary>Fills in the modes of namespaces, which the checks of a request depend on.</summary>
    internal HostConfig FillModes(HostConfig host) => host with
    {
        CgroupnsMode = string.IsNullOrEmpty(host.CgroupnsMode) ? CgroupnsMode : host.CgroupnsMode,
    };

    /// <summary>Adds the settings that are not recorded with a container, so that each start gets the present ones.</summary>
    internal HostConfig ForStart(HostConfig host) => host with
    {
        Init = host.Init ?? Init,
        ExtraHosts = HostGateways.Count == 0 ? host.ExtraHosts : HostsFile.WithGateways(host.ExtraHosts, HostGateways),
        SecurityOpt = Seccomp is null || host.Privileged || host.SecurityOpt.Any(ContainerSecurityPlan.IsAboutSeccomp)
            ? host.SecurityOpt
            : [.. host.SecurityOpt, $"seccomp={Seccomp}"],
    };

    /// <summary>Fills in the settings that are recorded with a new container.</summary>
    internal HostConfig Fill(HostConfig host) => host with
    {
        Dns = host.Dns.Count > 0 ? host.Dns : Dns,
        DnsOptions = host.DnsOptions.Count > 0 ? host.DnsOptions : DnsOptions,
        DnsSearch = host.DnsSearch.Count > 0 ? host.DnsSearch : DnsSearch,
        PidsLimit = host.PidsLimit > 0 ? host.PidsLimit : null, // stock clients send 0 for no limit
        SecurityOpt = NoNewPrivileges && !host.SecurityOpt.Any(ContainerSecurityPlan.IsAboutPrivileges)
            ? [.. host.SecurityOpt, ContainerSecurityPlan.NoNew]
            : host.SecurityOpt,
    };
}
