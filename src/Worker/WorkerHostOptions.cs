using System.Net;
using Orchestrator.Runtime;
using Orchestrator.Runtime.Plugins;
using Orchestrator.Shared.Model;
using Orchestrator.Shared.Model.Engine;
using Orchestrator.Worker.Engine;
using Orchestrator.Worker.Engine.Containers;
using Orchestrator.Worker.Engine.Containers.Plan;
using Orchestrator.Worker.Network;

namespace Orchestrator.Worker;

/// <summary>Options of a daemon's worker part.</summary>
public sealed record WorkerHostOptions
{
    /// <summary>The directory of state that survives a reboot, by default <c>/var/lib/orch</c>.</summary>
    public required string DataRoot { get; init; }

    /// <summary>The directory of state that ends with a reboot, by default <c>/run/orch</c>.</summary>
    public required string ExecRoot { get; init; }

    /// <summary>The cgroup below which this instance's own, <c>orch-INSTANCE</c>, is created; null: the root.</summary>
    public string? CgroupParent { get; init; }

    /// <summary>The program and leading arguments that start this binary's shim; the shim's own arguments follow them.</summary>
    public required IReadOnlyList<string> ShimCommand { get; init; }

    /// <summary>
    /// The network namespace that is used as the host's; null: the daemon's own. The shim must have been started in the same one.
    /// </summary>
    public string? HostNetnsPath { get; init; }

    /// <summary>The unix sockets of the Engine API. They must exist already, because containers may mount them.</summary>
    public IReadOnlyList<string> ApiSockets { get; init; } = [];

    /// <summary>The settings of the default network's bridge.</summary>
    public BridgeSettings DefaultBridge { get; init; } = new();

    /// <summary>The addresses of the default network; null: a free range of <see cref="AddressPools"/>.</summary>
    public Subnet? DefaultSubnet { get; init; }

    /// <summary>Whether the default network has IPv6 too.</summary>
    public bool DefaultHasIpv6 { get; init; }

    /// <summary>The IPv6 addresses of the default network; null: a free range.</summary>
    public Subnet? DefaultSubnet6 { get; init; }

    /// <summary>The gateways of the default network's containers, in its subnets; empty: the bridge.</summary>
    public IReadOnlyList<IPAddress> DefaultRouters { get; init; } = [];

    public RoutingSettings Routing { get; init; } = new();

    /// <summary>The MTU of the default network; null: the uplink's.</summary>
    public int? DefaultMtu { get; init; }

    /// <summary>The engine version that the node reports to the cluster.</summary>
    public required string EngineVersion { get; init; }

    /// <summary>Wraps the services that containers use. Tests use it to stop a host at a certain step.</summary>
    internal Func<ContainerServices, ContainerServices> Wrap { get; init; } = services => services;

    /// <summary>The directories in which plugins are found.</summary>
    internal PluginDiscovery Plugins { get; init; } = PluginDiscovery.DockerDefaults;

    /// <summary>The directories of CDI files, in ascending priority.</summary>
    public IReadOnlyList<string> CdiDirectories { get; init; } = [];

    /// <summary>The id ranges of containers (<c>--userns-remap</c>); null: containers use the host's ids.</summary>
    public UserRemap? Remap { get; init; }

    /// <summary>The log settings of containers that have none of their own.</summary>
    public LogConfig DefaultLog { get; init; } = new() { Type = LogPlan.Driver };

    /// <summary>Ulimits of containers that do not set their own.</summary>
    public IReadOnlyList<Ulimit> DefaultUlimits { get; init; } = [];

    /// <summary>Further settings of containers that do not have their own.</summary>
    public ContainerDefaults Defaults { get; init; } = new();

    /// <summary>The settings that <see cref="WorkerHost.Use"/> can change later.</summary>
    public EngineSettings Settings { get; init; } = new();

    /// <summary>The ranges from which networks of this host get their subnets; empty: Docker's.</summary>
    public IReadOnlyList<SubnetRange> AddressPools { get; init; } = [];

    public TimeProvider Time { get; init; } = TimeProvider.System;
}
